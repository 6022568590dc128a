package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Acks;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Records;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A leader dies with records that nobody else has, and stays away while keys are deleted, their tombstones are
/// compacted away, old segments are dropped and others lead. When it is back and leads again, nothing of that
/// returns.
@Timeout(600)
@Tag("side-by-side")
@Tag("long")
class LongAwayTest {
    private static final int NODES = 3;
    private static final int KEYS = 60;
    private static final int GHOSTS = 5;
    private static final int ELECTIONS = 4;
    private static final String COMPACTED = "state";
    private static final String RETAINED = "events";
    /// Two of them fill a segment.
    private static final String FILLER = "x".repeat(40_000);

    @TempDir
    private Path folder;

    private final Map<String, String> expected = new TreeMap<>();

    @Test
    void nothingDeletedAndNothingUncommittedComesBack() throws Exception {
        try (var servers = ServerProcesses.onLoopback(
                        folder, NODES, "log.cleaner.backoff.ms=100", "leader.imbalance.check.interval.seconds=3600");
                var client = servers.client(Duration.ofSeconds(20))) {
            servers.startAll();
            create(client);
            for (var key = 0; key < KEYS; key++) {
                write(client, "key-" + key, "old");
            }
            var away = leader(client, COMPACTED);
            writeWhatNobodyElseHas(servers, away);
            await("another leader", () -> leader(client, COMPACTED) != away);
            for (var key = 0; key < KEYS; key++) {
                write(client, "key-" + key, key % 2 == 0 ? null : "new");
            }
            for (var election = 0; election < ELECTIONS; election++) {
                forgetTombstones(client);
                lead(client, others(away)[election % 2], away);
            }
            var end = offset(client, StartAt.latest());
            client.admin().deleteRecords(Map.of(new PartitionRef(RETAINED, 0), end - 1));

            servers.start(away);
            await("all replicas to be in sync", () -> servers.areInSync(client, COMPACTED, RETAINED));
            lead(client, away, 0);
            var found = state(client);
            found.keySet().removeIf(key -> key.startsWith("filler"));
            assertEquals(expected, found);
            assertEquals(end - 1, offset(client, StartAt.earliest()));
            assertEquals(end, offset(client, StartAt.latest()));
            System.out.println(found.size() + " keys, as they should be, after " + ELECTIONS + " elections");
        }
    }

    private static void create(WeirlogClient client) {
        var segments = Map.of("segment.bytes", "65536");
        var compaction = new TreeMap<>(segments);
        compaction.putAll(
                Map.of("cleanup.policy", "compact", "delete.retention.ms", "100", "min.cleanable.dirty.ratio", "0.01"));
        var retention = new TreeMap<>(segments);
        retention.putAll(Map.of("retention.ms", "1000", "file.delete.delay.ms", "0"));
        client.admin().createTopic(new NewTopic(COMPACTED, 1, NODES, compaction));
        client.admin().createTopic(new NewTopic(RETAINED, 1, NODES, retention));
    }

    private void write(WeirlogClient client, String key, @Nullable String value) throws Exception {
        try (var producer = client.producer()) {
            producer.send(ProducerRecord.of(COMPACTED, bytes(key), value == null ? null : bytes(value)))
                    .get(30, TimeUnit.SECONDS);
        }
        if (value == null) {
            expected.remove(key);
        } else {
            expected.put(key, value);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// The others are dead while it writes, and it is killed before they are back. To stop them for a while would
    /// not do: what the system has received for them they would still take in.
    private static void writeWhatNobodyElseHas(ServerProcesses servers, int leader) throws Exception {
        servers.kill(others(leader));
        var options = ProducerOptions.builder().acks(Acks.LEADER).build();
        try (var client = WeirlogClient.builder()
                        .bootstrap(List.of(servers.address(leader)))
                        .build();
                var producer = client.producer(options)) {
            for (var ghost = 0; ghost < GHOSTS; ghost++) {
                producer.send(COMPACTED, "ghost-" + ghost, "uncommitted").get(30, TimeUnit.SECONDS);
            }
        }
        servers.run(leader).kill();
        servers.startEach(servers::launch, others(leader));
    }

    private static int[] others(int node) {
        return IntStream.rangeClosed(1, NODES).filter(other -> other != node).toArray();
    }

    /// Fills segments until the leader has none of the tombstones any more.
    private static void forgetTombstones(WeirlogClient client) throws Exception {
        await("the tombstones to go", () -> {
            fill(client);
            return Records.committed(client, COMPACTED).stream().noneMatch(record -> record.value() == null);
        });
    }

    private static void fill(WeirlogClient client) throws Exception {
        try (var producer = client.producer()) {
            for (var topic : List.of(COMPACTED, RETAINED)) {
                for (var count = 0; count < 2; count++) {
                    producer.send(topic, "filler-" + count, FILLER).get(30, TimeUnit.SECONDS);
                }
            }
        }
    }

    /// Drains the other brokers until `node` leads.
    ///
    /// @param gone that is not there to be drained, or 0
    private static void lead(WeirlogClient client, int node, int gone) throws Exception {
        var drained = client.admin().describeCluster().brokers().stream()
                .map(broker -> broker.id())
                .filter(id -> id.value() != node && id.value() != gone)
                .toList();
        drained.forEach(client.admin()::drainBroker);
        await("broker " + node + " to lead", () -> leader(client, COMPACTED) == node);
        drained.forEach(client.admin()::cancelDrain);
    }

    private static PartitionDescription partition(WeirlogClient client, String topic) {
        return client.admin().describeTopic(topic).partitions().getFirst();
    }

    /// 0 while there is none.
    private static int leader(WeirlogClient client, String topic) {
        try {
            return partition(client, topic)
                    .leader()
                    .map(leader -> leader.broker().value())
                    .orElse(0);
        } catch (WeirlogException e) {
            return 0;
        }
    }

    private static long offset(WeirlogClient client, StartAt position) {
        return client.admin()
                .listOffsets(RETAINED, position)
                .getFirst()
                .offset()
                .orElseThrow();
    }

    private static Map<String, String> state(WeirlogClient client) {
        var state = new TreeMap<String, String>();
        for (var record : Records.committed(client, COMPACTED)) {
            var key = record.keyText().orElseThrow();
            record.valueText().ifPresentOrElse(value -> state.put(key, value), () -> state.remove(key));
        }
        return state;
    }
}
