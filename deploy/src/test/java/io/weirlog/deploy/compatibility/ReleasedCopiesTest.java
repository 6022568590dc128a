package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Today's `migrate` continues the copies of 0.3.0: on its broker, and before and after the feature level is raised.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
class ReleasedCopiesTest {
    private static final List<String> TODAY = List.of();

    private final int kafkaPort = FreePorts.next();
    private final int sourcePort = FreePorts.next();
    private final int targetPort = FreePorts.next();
    private final int raftPort = FreePorts.next();

    @TempDir
    private Path folder;

    private static Run weirlog(List<String> version, String line, String... more) {
        var builder = Run.weirlogBuilder(line.split(" ", -1));
        builder.command().addAll(List.of(more));
        builder.command().addAll(0, version);
        return Run.of(builder);
    }

    private Run server(List<String> version, int port, String settings) {
        return weirlog(
                version,
                "server -c client.host=127.0.0.1 -c http.port=off -c internal.port=0 -c client.port=" + port + " "
                        + settings,
                "-c",
                "data.dir=" + folder.resolve("node-" + port));
    }

    private static WeirlogClient client(Run server, int port) throws InterruptedException {
        server.awaitReady();
        return WeirlogClient.connect("127.0.0.1:" + port);
    }

    private String migrate(List<String> version, int code, String options) throws InterruptedException {
        try (var run = weirlog(
                version, "migrate --from 127.0.0.1:" + kafkaPort + " -b 127.0.0.1:" + targetPort + " " + options)) {
            assertEquals(code, run.exitCode(120), run::output);
            return run.output();
        }
    }

    private static void write(WeirlogClient client, String topic) {
        try (var producer = client.producer()) {
            producer.send(ProducerRecord.of(topic, "value")).join();
        }
    }

    @Test
    void copiesWithoutProofsAreFinished() throws Exception {
        var released = Released.V0_3_0.prefix();
        var begun = List.of("old", "three", "four");
        try (var source = server(TODAY, sourcePort, "-c raft.port=0 -c kafka.port=" + kafkaPort);
                var original = client(source, sourcePort)) {
            for (var topic : List.of("old", "three", "four", "done")) {
                original.admin().createTopic(new NewTopic(topic, 1, 1, Map.of()));
                write(original, topic);
            }
            try (var target = server(released, targetPort, "-c raft.port=" + raftPort);
                    var _ = client(target, targetPort)) {
                migrate(released, 0, "--topic old|three|four -c segment.ms=7777777 -c durability=page-cache");
                migrate(released, 0, "--topic done --finish --no-compare");
                for (var topic : begun) {
                    write(original, topic);
                    original.admin().alterTopic(topic, Map.of("retention.ms", "-1"), Set.of());
                }
                migrate(TODAY, 0, "--topic old --finish");
            }
            try (var target = server(TODAY, targetPort, "-c raft.port=" + raftPort);
                    var copy = client(target, targetPort)) {
                assertEquals(3, copy.admin().describeCluster().featureLevel());
                migrate(TODAY, 0, "--topic three --finish");
                assertThrows(
                        WeirlogException.class,
                        () -> copy.admin().alterTopic("four", Map.of("migration", "{}"), Set.of()));
                copy.admin().upgradeCluster(OptionalInt.empty(), false);
                migrate(TODAY, 0, "--finish");
                begun.forEach(topic -> assertFinished(copy, topic));
                write(original, "done");
                var output = migrate(TODAY, 1, "--finish");
                assertTrue(output.contains("topic done: it was written to in Kafka after the move"), output);
            }
        }
    }

    private static void assertFinished(WeirlogClient client, String name) {
        var topic = client.admin().describeTopic(name);
        var configs = topic.configs().stream().collect(Collectors.toMap(TopicConfig::key, TopicConfig::value));
        Map.of("importing", "false", "retention.ms", "-1", "segment.ms", "7777777", "durability", "page-cache")
                .forEach((key, value) -> assertEquals(value, configs.get(key), name + " " + key));
        assertEquals(name.equals("four"), configs.containsKey("migration"));
        assertEquals(OptionalLong.of(2), topic.partitions().getFirst().highWatermark());
    }
}
