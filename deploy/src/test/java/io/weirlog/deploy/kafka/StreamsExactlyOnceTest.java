package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three instances of a program over Kafka Streams with `processing.guarantee=exactly_once_v2` count words,
/// while they and the brokers suffer [HostFaults]. Each word counts once: its committed counts are 1, 2, 3 …
/// and none is there twice.
@Tag("side-by-side")
@Needs({Tool.KAFKA_JARS, Tool.NETWORK_NAMESPACES})
@Tag("long")
class StreamsExactlyOnceTest {
    private static final String GROUP = "counting";
    private static final List<String> TOPICS = List.of(
            "words",
            "counts",
            GROUP + "-by-word-repartition",
            GROUP + "-counts-changelog",
            "__offsets",
            "__transactions");
    private static final int PARTITIONS = 6;
    private static final int WORDS = 60;
    /// Streams takes long to recover from a timeout, so a normal run has short faults.
    private static final int FAULT_SECONDS_MAX = HostFaults.SECONDS > 0 ? HostFaults.LONG_FAULT_SECONDS : 3;

    private final Map<String, List<Long>> counts = new TreeMap<>();
    private long counted;

    @TempDir
    private Path folder;

    @Test
    void eachWordCountsOnce() throws Exception {
        try (var hosts = Namespaces.create(HostFaults.HOSTS);
                var nodes = KafkaNodes.start(folder, hosts::address, hosts::prefix)) {
            nodes.create("words", PARTITIONS);
            nodes.create("counts", PARTITIONS);
            try (var members = Members.start(host -> instance(nodes, hosts.prefix(host)));
                    var words =
                            SteadyProducer.start(nodes.bootstrap(), "words", PARTITIONS, StreamsExactlyOnceTest::word);
                    var reader = new CommittedReader(nodes.bootstrap(), "counts", PARTITIONS, record -> {
                        counts.computeIfAbsent(record.key(), _ -> new ArrayList<>())
                                .add(Long.valueOf(record.value()));
                        counted++;
                    })) {
                awaitCounted(reader, nodes, members, 1);
                new HostFaults(hosts, nodes, members)
                        .run(TOPICS, FAULT_SECONDS_MAX, () -> awaitCounted(reader, nodes, members, words.sent()));
                var sent = words.finish();
                awaitCounted(reader, nodes, members, sent);
                reader.readToEnds();
                assertEquals(expected(sent), counts, () -> nodes.state(GROUP) + members.output());
                System.out.println(sent + " words, each counted once\n" + members.output());
            }
        }
    }

    private static String word(long number) {
        return "word " + number % WORDS;
    }

    private static Map<String, List<Long>> expected(long words) {
        var expected = new TreeMap<String, List<Long>>();
        for (var first = 0L; first < Math.min(WORDS, words); first++) {
            var count = (words - first + WORDS - 1) / WORDS;
            expected.put(word(first), LongStream.rangeClosed(1, count).boxed().toList());
        }
        return expected;
    }

    /// A new folder gives it new transactional ids, so only a timeout ends the transactions of a killed
    /// instance.
    private Run instance(KafkaNodes nodes, List<String> host) throws IOException {
        var state = Files.createTempDirectory(folder, "state-").toString();
        return Programs.javaOn(
                host, Programs.CURRENT, "Counts.java", nodes.bootstrap(), "words", "counts", state, "exactly_once_v2");
    }

    private void awaitCounted(CommittedReader reader, KafkaNodes nodes, Members members, long words) {
        reader.readUntil(
                () -> String.join(
                        "\n",
                        "only " + counted + " of " + words + " words are counted, up to " + reader,
                        nodes.state(GROUP),
                        members.output()),
                () -> {
                    members.assertAlive();
                    return counted >= words;
                });
    }
}
