package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Topics, records and checks for tests that kill a whole cluster, and start it again from copies of its disks.
final class Restarts {
    static final int BROKERS = 3;
    static final int PARTITIONS = 3;
    /// For each partition, in each call of [#write].
    static final int RECORDS = 20;

    private static final Duration LEADER_MAX = Duration.ofSeconds(10);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

    private Restarts() {}

    /// Every durability, with and without a minimum of in-sync replicas that a single broker cannot reach.
    static List<NewTopic> topics() {
        var topics = new ArrayList<NewTopic>();
        for (var durability : List.of("fsync", "page-cache")) {
            for (var minInSync : List.of("1", "2")) {
                topics.add(new NewTopic(
                        durability + "-" + minInSync,
                        PARTITIONS,
                        BROKERS,
                        Map.of("durability", durability, "min.insync.replicas", minInSync)));
            }
        }
        return topics;
    }

    static void write(WeirlogClient client, Map<String, List<String>> written, String which) throws Exception {
        try (var producer = client.producer()) {
            for (var topic : topics()) {
                for (var partition = 0; partition < PARTITIONS; partition++) {
                    var values = written.computeIfAbsent(topic.name() + "-" + partition, _ -> new ArrayList<>());
                    for (var count = 0; count < RECORDS; count++) {
                        var value = which + " " + count;
                        producer.send(ProducerRecord.of(topic.name(), value).toPartition(partition))
                                .get(30, TimeUnit.SECONDS);
                        values.add(value);
                    }
                }
            }
        }
    }

    static Stream<PartitionDescription> partitions(WeirlogClient client) {
        return topics().stream().flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream());
    }

    /// The metadata may still name a leader that has died: only those that run count.
    static void assertAllLed(WeirlogClient client, Set<Integer> running, long startedNanos) {
        var unled = ledByNone(client, running::contains);
        while (!unled.isEmpty()) {
            assertTrue(System.nanoTime() - startedNanos < LEADER_MAX.toNanos(), "without a leader: " + unled);
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            unled = ledByNone(client, running::contains);
        }
    }

    static List<String> leaderless(WeirlogClient client) {
        return ledByNone(client, _ -> true);
    }

    private static List<String> ledByNone(WeirlogClient client, IntPredicate brokers) {
        try {
            return topics().stream()
                    .flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream()
                            .filter(partition -> partition.leader().stream()
                                    .noneMatch(leader ->
                                            brokers.test(leader.broker().value())))
                            .map(partition -> topic.name() + "-" + partition.partition()))
                    .toList();
        } catch (WeirlogException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /// What was acknowledged just before the end may not have been noted as committed. With fewer replicas than
    /// `min.insync.replicas` it is kept, and served once there are enough.
    ///
    /// @param running how many brokers there are; topics that need more are left out
    static void assertAllThere(WeirlogClient client, Map<String, List<String>> written, int running) {
        for (var topic : topics()) {
            if (Integer.parseInt(topic.configs().getOrDefault("min.insync.replicas", "1")) > running) {
                continue;
            }
            for (var partition = 0; partition < PARTITIONS; partition++) {
                var expected = written.getOrDefault(topic.name() + "-" + partition, List.of());
                var options = ConsumerOptions.builder().partition(topic.name(), partition, StartAt.earliest());
                try (var consumer = client.consumer(options.build())) {
                    assertEquals(
                            expected, NumberedTopics.read(consumer, expected.size()), topic.name() + "-" + partition);
                }
            }
        }
    }

    static void copy(Path from, Path to) throws InterruptedException {
        try (var copy = Run.of(new ProcessBuilder("cp", "-a", from.toString(), to.toString()))) {
            copy.success();
        }
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
