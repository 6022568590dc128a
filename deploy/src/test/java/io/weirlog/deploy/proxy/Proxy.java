package io.weirlog.deploy.proxy;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// nginx or HAProxy with the configuration of `docs/guides/proxies.md`, in which only addresses and paths are replaced.
public final class Proxy implements AutoCloseable {
    /// The name that the proxies demand of a node's certificate. Nobody resolves it.
    public static final String NAME = "weirlog.example.org";

    /// This port replaces 443, which needs root.
    private static final int CONSOLE_PORT = 7443;

    private static final Pattern NODE = Pattern.compile("node-(\\d)\\.example\\.org:(\\d+)");

    /// The machine's own `nginx.conf` has this role, but it writes outside the test's folder. The timeouts replace
    /// defaults of a minute, so a stream breaks at once unless the manual overrides them.
    private static final String NGINX_MAIN = """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                scgi_temp_path scgi;
                uwsgi_temp_path uwsgi;
                client_body_timeout 1ms;
                grpc_read_timeout 1ms;
                grpc_send_timeout 1ms;
                include weirlog.conf;
            }
            """;

    private final Path folder;
    private final String host;
    private final Run run;

    /// The nodes behind a proxy.
    ///
    /// @param addresses gives the address for a node's id and the port that the manual names
    record Nodes(Path authority, BiFunction<Integer, Integer, String> addresses) {}

    private Proxy(Path folder, String host, String command) throws IOException {
        this.folder = folder;
        this.host = host;
        this.run = Run.shell("PATH=$PATH:/usr/sbin; exec " + command, folder);
        try {
            await(() -> "the proxy listens: " + run.output(), this::listens);
        } catch (IOException | AssertionError e) {
            run.close();
            throw e;
        }
    }

    /// Starts nginx before the console of one node, whose certificate must have [#NAME].
    public static Proxy nginx(Path folder, Path authority, URI console) throws IOException {
        return nginx(
                folder, "127.72." + Networks.claim() + ".1", new Nodes(authority, (_, _) -> console.getAuthority()));
    }

    static Proxy nginx(Path folder, String host, Nodes nodes) throws IOException {
        configure(folder, "nginx", host, nodes);
        Files.writeString(folder.resolve("nginx.conf"), NGINX_MAIN);
        return new Proxy(folder, host, "nginx -e stderr -p \"$PWD\" -c nginx.conf");
    }

    static Proxy haproxy(Path folder, String host, Nodes nodes) throws IOException {
        configure(folder, "haproxy", host, nodes);
        return new Proxy(folder, host, "haproxy -db -n 400 -f weirlog.conf");
    }

    /// Writes the page's blocks of this language, and a certificate of an authority that the nodes do not know.
    private static void configure(Path folder, String language, String host, Nodes nodes) throws IOException {
        Command.run("tls", "init", folder.toString(), "--node", "proxy," + host).success();
        var pem = Files.writeString(
                folder.resolve("proxy.pem"),
                Files.readString(folder.resolve("proxy.crt")) + Files.readString(folder.resolve("proxy.key")));
        var manual = Pattern.compile("(?ms)^```" + language + "\n(.*?)^```")
                .matcher(Files.readString(Repository.ROOT.resolve("docs/guides/proxies.md")))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining("\n"));
        var text = NODE.matcher(manual)
                .replaceAll(
                        node -> nodes.addresses().apply(Integer.valueOf(node.group(1)), Integer.valueOf(node.group(2))))
                .replace("*:443", "*:" + CONSOLE_PORT)
                .replace("*:", host + ":")
                .replace("/etc/weirlog/proxy.pem", pem.toString())
                .replace("/etc/weirlog/ca.crt", nodes.authority().toString());
        var elsewhere = Pattern.compile("(?m)^ *(listen|bind|server( [\\w-]+)?) (?!127\\.)\\S*[:\\d]\\d|/etc/")
                .matcher(text);
        assertFalse(elsewhere.find(), () -> "an address or a path was not replaced: " + elsewhere.group());
        Files.writeString(folder.resolve("weirlog.conf"), text);
    }

    private boolean listens() throws IOException {
        assertTrue(run.isAlive(), run::output);
        try (var _ = new Socket(InetAddress.ofLiteral(host), CONSOLE_PORT)) {
            return true;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    public URI console() {
        return URI.create("https://" + host + ":" + CONSOLE_PORT + "/");
    }

    public Path certificate() {
        return folder.resolve("proxy.crt");
    }

    Path authority() {
        return folder.resolve("ca.crt");
    }

    String address(int port) {
        return host + ":" + port;
    }

    /// Prints the proxy's log, which explains a failed test.
    @Override
    public void close() {
        System.out.println(folder.getFileName() + ":\n" + run.output());
        run.close();
    }
}
