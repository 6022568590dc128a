package io.weirlog.deploy.installed;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.fixture.PageCommand;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster's first year. An administrator has only the tarball, and types the commands of `docs/guides/setup.md`
/// while
/// a team's program writes. The fifth machine gives no root.
@Tag("long")
@Timeout(1_500)
@Needs({Tool.SYSTEMD, Tool.CURL})
class SetupPageTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/guides/setup.md");
    private static final int COMMANDS_MAX = 12;
    private static final int MACHINES = 5;
    private static final int HANDSHAKE_MILLIS = 30_000;
    private static final String CHECK = "weirlog cluster health --production";

    private final SystemdHosts hosts;
    private final TeamLoad load;
    private final Path authorities;

    SetupPageTest(@TempDir Path folder) throws IOException, InterruptedException {
        hosts = new SystemdHosts(folder, MACHINES);
        load = new TeamLoad(folder.resolve("team-ca.crt"));
        authorities = hosts.desk().resolve("cluster/ca.crt");
    }

    @Test
    void noWriteFailsThroughTheFirstYear() throws Exception {
        try (hosts;
                load) {
            for (var id = 1; id <= MACHINES; id++) {
                hosts.powerOn(id);
            }
            setUp();
            refuseOtherBundles();
            renew();
            replaceALostController();
            shutItOut();
            hosts.run("rm -r cluster");
            type("A lost folder");
            addANodeWithoutRoot();

            load.finish();
            load.assertStored(hosts.run("weirlog consume orders --timeout 1s >records 2>notes && cat records"));
            assertControllersAre(1, 2, 4);
            assertEquals("ready for production", hosts.run(untilSuccess(CHECK)).getLast());
            assertOnlyTheNodesReadTheirSecrets();
        }
    }

    private void setUp() throws Exception {
        var commands = blocksOf("Three nodes").stream().flatMap(List::stream).toList();
        int count = commands.stream().mapToInt(SetupPageTest::commandsIn).sum();
        assertTrue(count <= COMMANDS_MAX, count + " commands");
        assertEquals(CHECK, commands.getLast());
        for (var command : commands) {
            // The page says that its last two commands can come too early.
            hosts.run(commands.indexOf(command) < commands.size() - 2 ? command : untilSuccess(command));
        }
        hosts.run("echo " + TeamLoad.PASSWORD + " >password && weirlog user add shop --password-file password");
        hosts.run("weirlog acl add shop --write orders");
        load.trust(authorities);
        load.awaitProgress();
    }

    /// Returns the commands of each block in a section. The page names the tarball for x86-64.
    private static List<List<String>> blocksOf(String heading) throws IOException {
        var blocks = PageCommand.allOf(PAGE).stream()
                .filter(block -> block.section().equals(PageCommand.anchor(heading)))
                .map(block -> block.text().replace("x86_64", "$(uname -m)"))
                .map(text -> text.lines().toList())
                .toList();
        assertFalse(blocks.isEmpty(), heading);
        return blocks;
    }

    /// A loop counts once for each machine.
    private static int commandsIn(String line) {
        return line.startsWith("for ")
                ? line.replaceAll("^for n in ([^;]+); do [^;&|]+; done$", "$1").split(" ").length
                : 1;
    }

    private static String untilSuccess(String command) {
        return "until " + command + " >out 2>&1; do tail -n 3 out; sleep 2; done; cat out";
    }

    private void type(String heading) throws Exception {
        type(heading, UnaryOperator.identity());
    }

    /// The page asks for new copies of `ca.crt` only between its blocks.
    private void type(String heading, UnaryOperator<String> change) throws Exception {
        for (var block : blocksOf(heading)) {
            for (var command : block) {
                hosts.run(change.apply(command));
            }
            load.awaitProgress();
            load.trust(authorities);
            load.awaitProgress();
        }
    }

    private void refuseOtherBundles() throws Exception {
        hosts.run("weirlog cluster init node-1=a node-2=b node-3=c --out other");
        hosts.run("ssh node-1 touch before");
        for (var bundle : List.of("cluster/node-2.bundle", "other/node-1.bundle")) {
            try (var install = hosts.start("ssh node-1 sudo " + hosts.release() + "/install - < " + bundle)) {
                assertEquals(1, install.exitCode(), install::output);
                assertTrue(install.output().contains(" belongs to node 1 of cluster cluster-"), install::output);
            }
        }
        assertEquals(List.of(), hosts.run("ssh node-1 sudo find /etc /opt /usr/local -cnewer before"));
    }

    private void renew() throws Exception {
        var processes = "for n in node-1 node-2 node-3; do ssh $n sudo systemctl show -p MainPID weirlog; done";
        var before = hosts.run(processes);
        var former = presentedBy(1);
        type("Renewing certificates");
        assertNotEquals(former, issuedTo(1));
        for (int node : List.of(1, 2, 3)) {
            await("node " + node + " presents its new certificate", () -> {
                return presentedBy(node).equals(issuedTo(node));
            });
        }
        assertEquals(before, hosts.run(processes), "no node was started again");
    }

    private void replaceALostController() throws Exception {
        hosts.powerOff(3);
        hosts.network().unplug(3);
        type("Replacing a lost node");
        assertControllersAre(1, 2, 4);
    }

    private void assertControllersAre(int... ids) throws InterruptedException {
        var rows = hosts.run("weirlog controller list").stream()
                .filter(row -> row.matches(" *\\d+ .*"))
                .toList();
        assertEquals(ids.length, rows.size(), rows::toString);
        for (var i = 0; i < ids.length; i++) {
            assertTrue(rows.get(i).matches(" *" + ids[i] + " .* (active|voter) .*"), rows::toString);
        }
    }

    /// The lost machine's secrets open the port for nodes and the HTTP port before the steps, and neither afterwards.
    private void shutItOut() throws Exception {
        var secrets = hosts.file(3, "/etc/weirlog/secrets");
        var curl = "curl -sS --cacert cluster/ca.crt -o /dev/null ";
        var asNode =
                curl + "--http2 --cert %s/tls.certificate --key %<s/tls.key https://node-1:7172/".formatted(secrets);
        var asAdministrator = curl + "--fail -H \"Authorization: Bearer $(cat " + secrets
                + "/auth.admin.token.file)\" https://node-1:7180/v1/topics";
        hosts.run(asNode);
        hosts.run(asAdministrator);
        type("Shutting out a removed node");
        hosts.run(curl + "--http2 --cert cluster/node-2.crt --key cluster/node-2.key https://node-1:7172/");
        hosts.run("if " + asNode + "; then exit 1; fi");
        hosts.run("if " + asAdministrator + "; then exit 1; fi");
    }

    private void addANodeWithoutRoot() throws Exception {
        // The nodes share a file system as their archive, so ann needs the id of the others' service.
        hosts.runOn(
                5,
                "sudo sed -i s/2000/%d/g /etc/passwd /etc/group && chown ann:ann ."
                        .formatted(SystemdHosts.SERVICE_USER));
        type("Adding a node", command -> command.replace("node-5 sudo ", "node-5 "));
        hosts.run("ssh node-5 ls 'weirlog/data/partitions/orders-*'");
    }

    private Certificate issuedTo(int node) throws Exception {
        var file = hosts.desk().resolve("cluster/node-" + node + ".crt");
        return Pem.certificates(file, Files.readAllBytes(file)).getFirst();
    }

    private Certificate presentedBy(int node) throws Exception {
        var keys = TlsKeys.open(TlsFiles.trusting(authorities));
        var context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {keys.trustManager()}, null);
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket(SystemdHosts.name(node), 7180)) {
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private void assertOnlyTheNodesReadTheirSecrets() throws IOException, InterruptedException {
        var token =
                Files.readString(hosts.desk().resolve("cluster/admin-token")).strip();
        var holders = "grep -rlsF " + token + " %s | xargs stat -c '%%a %%U %%n'";
        assertEquals(
                List.of("600 weirlog /etc/weirlog/secrets/auth.admin.token.file"),
                hosts.runOn(1, "sudo " + holders.formatted("/etc /run/log")));
        assertEquals(
                List.of("600 ann weirlog/secrets/auth.admin.token.file"), hosts.runOn(5, holders.formatted("weirlog")));
        // The runbooks' commands log in on a node with this file.
        hosts.runOn(1, "sudo weirlog cluster health --connection /etc/weirlog/admin.env");
    }
}
