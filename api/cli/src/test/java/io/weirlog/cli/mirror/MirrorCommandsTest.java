package io.weirlog.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.CommandProcess;
import io.weirlog.cli.Console;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The source demands a login, and the target does not.
@Tag("slow")
class MirrorCommandsTest {
    @TempDir
    Path folder;

    private TestNode source;
    private TestNode target;
    private Path sourceEnv;
    private String atSource;
    private String atTarget;

    @BeforeEach
    void start() throws Exception {
        source = NodeSetup.secured(Files.createDirectory(folder.resolve("a")), "on")
                .start();
        target = NodeSetup.in(folder.resolve("b")).start();
        sourceEnv = Files.writeString(
                folder.resolve("a.env"),
                "WEIRLOG_BOOTSTRAP_SERVER=%s\nWEIRLOG_TOKEN=%s\n"
                        .formatted(source.clientAddress(), NodeSetup.ADMIN_TOKEN));
        atSource = " --connection " + sourceEnv;
        atTarget = " -b " + target.clientAddress();
        source.create("orders", 1);
        source.write("orders", 0, 0, 2);
    }

    @AfterEach
    void stop() {
        target.close();
        source.close();
    }

    @Test
    void aPlannedSwitchFromTheCommandLine() throws Exception {
        assertEquals(new Console(0, "role: primary\n", ""), mirror("status" + atTarget));
        assertFails(1, "nothing was demoted", mirror("demote" + atTarget));
        var log = folder.resolve("log");
        var run = start(log, "run --from-env " + sourceEnv + " --interval 200ms --metrics-port 0" + atTarget);
        try {
            Await.await(() -> read(log), () -> read(log).contains("the target is a primary"));
            assertEquals(List.of(), topics(target));
            assertTrue(metrics(log).contains("weirlog_mirror_standby 0"));

            mirror("demote --yes" + atTarget).succeeded();
            Await.await(() -> read(log), () -> mirror("status" + atTarget).code() == 0);
            var status = JsonParser.parseString(
                            mirror("status -o json" + atTarget).out())
                    .getAsJsonObject();
            assertEquals("standby", status.get("role").getAsString());
            assertTrue(status.get("recovery_point").getAsString().startsWith("20"));
            assertEquals(
                    "[{\"name\":\"orders\",\"state\":\"following\",\"reason\":\"\",\"missed_offsets\":0}]",
                    status.get("topics").toString());
            Await.await(() -> metrics(log).contains("weirlog_mirror_topics{state=\"following\"} 1"));
            assertFails(1, "the recovery point is", mirror("status --max-lag 1ms" + atTarget));
            assertFails(2, "exclude each other", mirror("promote --rehearse --force" + atTarget));
            assertTrue(mirror("promote --rehearse --yes" + atTarget)
                    .succeeded()
                    .out()
                    .contains("began a rehearsal in"));
            assertTrue(mirror("status" + atTarget).out().startsWith("role: rehearsing"));
            try (var client = WeirlogClient.builder()
                            .bootstrap(target.clientAddress())
                            .rehearsal(true)
                            .build();
                    var producer = client.producer()) {
                producer.send(ProducerRecord.of("orders", "key", "rehearsed")).join();
            }
            var rehearsing = Files.writeString(
                    folder.resolve("b.env"),
                    "WEIRLOG_BOOTSTRAP_SERVER=%s\nWEIRLOG_REHEARSAL=true\n".formatted(target.clientAddress()));
            var unconfirmed = "topic delete-records orders --before 1 --connection " + rehearsing;
            assertFails(1, "keeps all records until the cluster's rehearsal", Console.run(unconfirmed.split(" ")));
            assertTrue(mirror("demote --yes" + atTarget).succeeded().out().contains("ended the rehearsal in"));

            // The mirror needs a moment for its first checkpoint after the rehearsal.
            Await.await(() -> {
                var early = mirror("promote --yes --timeout 2s" + atTarget);
                assertEquals(1, early.code(), early::toString);
                return early.err().contains("waiting for the source's demotion");
            });

            assertTrue(Console.runWithInput("y\n", ("mirror demote" + atSource).split(" ", -1))
                    .succeeded()
                    .out()
                    .contains("Closes 1 topic to writers: orders."));
            var promoted = JsonParser.parseString(
                    mirror("promote --yes -o json" + atTarget).succeeded().out());
            assertEquals("primary", promoted.getAsJsonObject().get("role").getAsString());
            target.write("orders", 0, 2, 3);
            assertEquals(List.of("0", "1", "2"), target.values("orders", 0));
            assertEquals(
                    "nothing to do: the cluster's role is primary\n",
                    mirror("promote" + atTarget).succeeded().out());

            run.destroy();
            assertTrue(run.waitFor(Duration.ofSeconds(30)));
            assertTrue(read(log).strip().endsWith("Z stopped"), read(log));
        } finally {
            run.destroyForcibly();
        }
    }

    @Test
    void badInputIsRefusedBeforeAnythingIsWritten() throws Exception {
        var run = "run --metrics-port 0 --from-env " + sourceEnv;
        assertFails(2, "name the source cluster", mirror("run" + atTarget));
        assertFails(2, "--from: ", mirror("run --from a:b" + atTarget));
        assertFails(2, "--from-tls-certificate and --from-tls-key", mirror(run + " --from-tls-key key"));
        assertFails(2, "no such file", mirror(run + " --from-token-file " + folder.resolve("none")));
        assertFails(2, "--skip-topic", mirror(run + " --skip-topic ("));
        assertFails(2, "at least 1, not 0; --interval must be", mirror(run + " -r 0 --interval 1ms"));
        assertFails(2, "importing: a mirror sets this config itself", mirror(run + " -c importing=false"));
        assertFails(2, "retention.ms", mirror(run + " -c retention.ms=soon"));
        assertFails(2, "--timeout must be", mirror("demote --timeout 0s"));
        assertFails(1, "the same cluster", mirror(run + atSource));

        target.create("own", 1);
        mirror("demote --yes" + atTarget).succeeded();
        assertFails(1, "the target has topics that are not the source's, such as own", mirror(run + atTarget));
        assertFails(1, "promote --force", mirror("promote --yes" + atTarget));

        var password = Files.writeString(folder.resolve("password"), "a long password\n");
        Console.run(("user add guest --password-file " + password + atSource).split(" ", -1))
                .succeeded();
        var guest = " --from-login guest --from-login-password-file " + password;
        assertFails(1, "the source: 'guest' has no right to", mirror(run + guest + " --skip-topic own" + atTarget));

        assertEquals(List.of("own", "weirlog-mirror"), topics(target));
        assertEquals(List.of("orders"), topics(source));
        assertTrue(mirror("status" + atTarget).out().startsWith("role: demoted"));
    }

    /// The token of the variable would open the source, but it belongs to the target.
    @Test
    void theTargetsLoginNeverReachesTheSource() throws Exception {
        mirror("demote --yes" + atTarget).succeeded();
        var log = folder.resolve("log");
        var run = start(log, "run --from " + source.clientAddress() + " --metrics-port 0" + atTarget);
        try {
            Await.await(() -> read(log), () -> read(log).matches("(?s).*source.*log(ged)? ?in.*"));
            assertFalse(topics(target).contains("orders"));
        } finally {
            run.destroyForcibly();
        }
    }

    private static Process start(Path log, String line) throws IOException {
        var command = new ArrayList<>(CommandProcess.java());
        command.addAll(List.of(("mirror " + line).split(" ", -1)));
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (!line.contains("--from-env")) {
            builder.environment().put("WEIRLOG_TOKEN", NodeSetup.ADMIN_TOKEN);
        }
        return builder.start();
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String metrics(Path log) throws IOException {
        var url = Pattern.compile("http://\\S+")
                .matcher(read(log))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        try (var page = URI.create(url).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> topics(TestNode node) {
        return node.client().admin().listTopics().stream()
                .map(TopicListing::name)
                .filter(name -> !name.startsWith("__"))
                .toList();
    }

    private static Console mirror(String line) {
        return Console.run(("mirror " + line).split(" ", -1));
    }

    private static void assertFails(int code, String expected, Console done) {
        assertEquals(code, done.code(), done::toString);
        assertTrue(done.err().contains(expected), done::toString);
    }
}
