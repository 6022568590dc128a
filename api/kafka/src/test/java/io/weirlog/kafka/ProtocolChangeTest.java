package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A group changes its protocol member by member, and back, while a producer writes. No partition has two owners, and
/// each record is read exactly once.
@Tag("slow")
@Timeout(240)
class ProtocolChangeTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 3;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Integer, Reader> readers = new TreeMap<>();
    private final Map<TopicPartition, Reader> owners = new ConcurrentHashMap<>();
    private final Set<String> read = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile boolean writing = true;

    @ParameterizedTest
    @CsvSource({"RangeAssignor, false", "CooperativeStickyAssignor, false", "RangeAssignor, true"})
    void groupConvertsBothWaysAcrossFailovers(String assignor, boolean isStatic, @TempDir Path folder)
            throws Exception {
        var classic = Map.<String, Object>of(
                "heartbeat.interval.ms",
                100,
                "partition.assignment.strategy",
                "org.apache.kafka.clients.consumer." + assignor);
        try (var cluster = new TestCluster(folder, 3, 3, KafkaSetup::in).startAll();
                var admin = Admins.of(cluster.node(1))) {
            cluster.node(1).client().admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 3, Map.of()));
            var written = threads.submit(() -> write(cluster.node(1)));
            try {
                ConsumerProtocolTest.configure(admin, TOPIC, Map.of("consumer.heartbeat.interval.ms", "200"));
                for (int number = 0; number < MEMBERS; number++) {
                    restart(cluster, number, isStatic, classic);
                }
                awaitProgress();
                for (var type : List.of(GroupType.CONSUMER, GroupType.CLASSIC)) {
                    for (int number = 0; number < MEMBERS; number++) {
                        restart(
                                cluster,
                                number,
                                isStatic,
                                type == GroupType.CLASSIC ? classic : Map.of("group.protocol", "consumer"));
                        // The coordinator stops while the group is mixed, and again as it becomes classic.
                        if (number == (type == GroupType.CONSUMER ? 1 : MEMBERS - 1)) {
                            restartCoordinator(cluster, admin);
                        }
                        awaitProgress();
                    }
                    await(() ->
                            describe(admin).type() == type && describe(admin).groupState() == GroupState.STABLE);
                }
                assertEquals(
                        assignor.startsWith("Range") ? "range" : "cooperative-sticky",
                        describe(admin).partitionAssignor());
                writing = false;
                int count = written.get();
                await(() -> read.size() == count);
                assertEquals(List.of(), List.copyOf(violations));
            } finally {
                writing = false;
                readers.values().forEach(reader -> reader.running = false);
                threads.close();
            }
        }
    }

    private static ConsumerGroupDescription describe(Admin admin) throws Exception {
        return admin.describeConsumerGroups(List.of(TOPIC))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }

    private static void restartCoordinator(TestCluster cluster, Admin admin) throws Exception {
        int coordinator = describe(admin).coordinator().id();
        cluster.stop(coordinator);
        await(() -> describe(admin).coordinator().id() != coordinator);
        cluster.start(coordinator);
    }

    private int write(TestNode node) throws Exception {
        int count = 0;
        try (var producer = KafkaClients.producer(node, Map.of("linger.ms", 10))) {
            for (; writing; count++) {
                producer.send(new ProducerRecord<>(TOPIC, count % PARTITIONS, null, Integer.toString(count)))
                        .get();
            }
        }
        return count;
    }

    private void restart(TestCluster cluster, int number, boolean isStatic, Map<String, Object> protocol)
            throws Exception {
        var former = readers.get(number);
        if (former != null) {
            former.running = false;
            former.closed.await();
        }
        var configs = new HashMap<>(protocol);
        configs.putAll(Map.of("group.id", TOPIC, "enable.auto.commit", false, "auto.offset.reset", "earliest"));
        if (isStatic) {
            configs.put("group.instance.id", "pod-" + number);
        }
        configs.put(
                "bootstrap.servers",
                Stream.of(1, 2, 3)
                        .map(id -> KafkaSide.of(cluster.node(id)).address())
                        .toList());
        var reader = new Reader(new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer()));
        readers.put(number, reader);
        threads.execute(reader);
    }

    /// Waits until each member has its share of the partitions, and the group has read more records.
    private void awaitProgress() {
        await(() -> !violations.isEmpty()
                || readers.values().stream()
                        .allMatch(reader -> Collections.frequency(owners.values(), reader) == PARTITIONS / MEMBERS));
        assertEquals(List.of(), List.copyOf(violations));
        int before = read.size();
        await(() -> read.size() >= before + 3 * PARTITIONS);
    }

    /// Commits only when it releases a partition, so a refused commit or a lost partition shows as duplicates.
    private final class Reader implements Runnable, ConsumerRebalanceListener {
        private final Consumer<String, String> consumer;
        private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        private final CountDownLatch closed = new CountDownLatch(1);
        private volatile boolean running = true;

        Reader(Consumer<String, String> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void run() {
            try (consumer) {
                consumer.subscribe(List.of(TOPIC), this);
                while (running) {
                    var records = consumer.poll(Duration.ofMillis(100));
                    for (var record : records) {
                        if (!read.add(record.value())) {
                            violations.add("read twice: " + record.value());
                        }
                    }
                    positions.putAll(records.nextOffsets());
                }
            } catch (RuntimeException e) {
                violations.add(e + ", caused by " + e.getCause());
            } finally {
                closed.countDown();
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            for (var partition : partitions) {
                if (owners.put(partition, this) != null) {
                    violations.add("two owners: " + partition);
                }
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (writing) {
                consumer.commitSync(Map.copyOf(positions));
            }
            for (var partition : partitions) {
                positions.remove(partition);
                owners.remove(partition, this);
            }
        }
    }
}
