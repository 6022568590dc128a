package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.proxy.Proxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console of a node with `auth.mode=on`, in a browser.
@Timeout(300)
@Needs(Tool.BROWSER)
@Tag("side-by-side")
@Tag("long")
class SecuredConsoleTest {
    private static final String ADMIN_TOKEN = "0123456789abcdef0123456789abcdef";

    @TempDir
    private Path folder;

    /// How the super user's commands reach the node.
    private final List<String> connection = new ArrayList<>(List.of("--token", ADMIN_TOKEN));

    private Run start(String... settings) throws IOException {
        var token = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        var arguments = new ArrayList<>(
                List.of("dev", "--data-dir", folder.resolve("data").toString(), "--port", "0"));
        Stream.concat(Stream.of("auth.mode=on", "auth.admin.token.file=" + token), Stream.of(settings))
                .forEach(setting -> arguments.addAll(List.of("-c", setting)));
        return Run.weirlog(arguments.toArray(String[]::new));
    }

    private static String printed(Run node, String prefix) throws InterruptedException {
        return node.line(line -> line.startsWith(prefix)).substring(prefix.length());
    }

    private void admin(String input, String command) {
        var arguments = Stream.concat(Stream.of(command.split(" ", -1)), connection.stream());
        Command.runWithInput(input, arguments.toArray(String[]::new)).success();
    }

    /// Returns the last line that the script prints.
    private String browse(String script, String address, String argument) throws Exception {
        var pictures = folder.resolve("pictures").toString();
        var command = String.join(" ", "node", script, address, pictures, argument);
        try (var browser = Run.shell(command, Repository.ROOT.resolve("deploy/console"))) {
            return browser.success(200).getLast();
        }
    }

    private Run startWithTls(String... settings) throws IOException {
        Command.run("tls", "init", folder.toString(), "--node", "localhost," + Proxy.NAME)
                .success();
        var tls = Stream.of(
                "tls.mode=on",
                "http.tls=true",
                "tls.ca=" + folder.resolve("ca.crt"),
                "tls.certificate=" + folder.resolve("localhost.crt"),
                "tls.key=" + folder.resolve("localhost.key"));
        return start(Stream.concat(tls, Stream.of(settings)).toArray(String[]::new));
    }

    /// The script gets the proxy's certificate as its third argument.
    private String browseBehindNginx(String script, Run node, String argument) throws Exception {
        var console = URI.create(printed(node, "console "));
        try (var nginx = Proxy.nginx(folder.resolve("nginx"), folder.resolve("ca.crt"), console)) {
            return browse(script, nginx.console().toString(), nginx.certificate() + " " + argument);
        }
    }

    @Test
    @Needs({Tool.BROWSER, Tool.NGINX})
    void theFirstFiveMinutesWorkBehindNginxForAUserWithOneRole() throws Exception {
        try (var node = startWithTls()) {
            var authority = folder.resolve("ca.crt").toString();
            connection.addAll(List.of("-b", printed(node, "ready "), "--tls-ca", authority));
            admin("two books and a lamp\n", "user add ann --password-file -");
            admin("", "role create shop");
            admin(
                    "",
                    "acl add --role shop --operation create:topic:orders --write orders --read orders --group shipping");
            admin("", "role grant shop ann");
            assertEquals("the first five minutes work over HTTPS", browseBehindNginx("secured.js", node, ""));
        }
    }

    @Test
    @Needs({Tool.BROWSER, Tool.NGINX})
    void anAdministratorSetsUpATeamWhoseMemberWorks() throws Exception {
        try (var node = startWithTls("schemas.port=0", "metrics.group.lag.interval=2s")) {
            assertEquals("a team is set up and works", browseBehindNginx("team.js", node, ADMIN_TOKEN));
        }
        ConsolePictures.assertTaken(folder.resolve("pictures"), ConsolePictures.OF_THE_TEAM);
    }

    @Test
    void noPasswordIsAskedForWithoutTlsAndNoChangeIsOfferedToReaders() throws Exception {
        try (var node = start("http.records.enable=false", "http.records.read=true")) {
            connection.addAll(List.of("-b", printed(node, "ready ")));
            admin("", "topic create orders");
            admin("hello\n", "produce orders");
            admin("", "queue create orders");
            assertEquals(
                    "nothing is offered that does not work",
                    browse("plain.js", printed(node, "console "), ADMIN_TOKEN));
        }
    }
}
