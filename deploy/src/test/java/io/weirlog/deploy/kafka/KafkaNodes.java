package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Three real nodes, each with an address of its own on loopback and a port for Kafka's clients.
final class KafkaNodes implements AutoCloseable {
    static final int COUNT = 3;
    private static final int PORT = 9092;
    private static final String GROUPS = "__offsets";

    final ServerProcesses processes;
    /// A client of Weirlog's own protocol.
    final WeirlogClient client;
    /// One of Kafka's.
    final Admin admin;

    private final IntFunction<String> hosts;

    private KafkaNodes(IntFunction<String> hosts, ServerProcesses processes) {
        this.hosts = hosts;
        this.processes = processes;
        this.client = processes.client();
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
    }

    static KafkaNodes start(Path folder) throws InterruptedException {
        var network = "127.76." + Networks.claim();
        return start(folder, id -> network + "." + id, _ -> List.of());
    }

    /// @param hosts the address of each node, from 1 on
    /// @param prefixes what runs a command on the node's host
    static KafkaNodes start(Path folder, IntFunction<String> hosts, IntFunction<List<String>> prefixes)
            throws InterruptedException {
        var settings = List.of("http.port=off", "kafka.port=" + PORT);
        var processes = new ServerProcesses(folder, COUNT, hosts, prefixes, settings);
        try {
            processes.startAll();
        } catch (InterruptedException | RuntimeException | Error e) {
            processes.close();
            throw e;
        }
        return new KafkaNodes(hosts, processes);
    }

    /// For `bootstrap.servers`.
    String bootstrap() {
        return IntStream.rangeClosed(1, COUNT)
                .mapToObj(id -> hosts.apply(id) + ":" + PORT)
                .collect(Collectors.joining(","));
    }

    /// With a replica on each node, two of which must have a record before it is acknowledged.
    void create(String topic, int partitions) {
        client.admin().createTopic(new NewTopic(topic, partitions, COUNT, Map.of("min.insync.replicas", "2")));
    }

    ConsumerGroupDescription group(String name) throws ExecutionException, InterruptedException {
        var described = admin.describeConsumerGroups(List.of(name)).all().get();
        return Objects.requireNonNull(described.get(name));
    }

    int leader(String topic, int partition) throws ExecutionException, InterruptedException {
        var described = admin.describeTopics(List.of(topic)).allTopicNames().get();
        var partitions = Objects.requireNonNull(described.get(topic)).partitions();
        return partitions.get(partition).leader().id();
    }

    /// The sum of the group's offsets in the partitions of a topic.
    long committed(String group, String topic) throws ExecutionException, InterruptedException {
        var offsets = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
        return offsets.get().entrySet().stream()
                .filter(offset -> offset.getKey().topic().equals(topic))
                .mapToLong(offset -> offset.getValue().offset())
                .sum();
    }

    /// The sum of the offsets at which the partitions of a topic end for such a reader.
    long ends(String topic, int partitions, IsolationLevel isolation) throws ExecutionException, InterruptedException {
        var asked = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest()));
        return admin.listOffsets(asked, new ListOffsetsOptions(isolation)).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    /// Checks that the committed records of a topic are the numbers below `count`: each once, and ascending in
    /// each partition.
    ///
    /// @param output that of the writing program, for a failure
    void assertEachOnce(String topic, int partitions, long count, Supplier<String> output) {
        try (var numbers = new CommittedNumbers(bootstrap(), topic, partitions, 1)) {
            numbers.assertEachOnce(count, output);
        }
    }

    /// What to look at where a group that works in transactions does not go on.
    String state(String group) {
        var found = new ArrayList<String>();
        found.add(outcome(admin.describeConsumerGroups(List.of(group)).all()));
        found.add(outcome(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
        found.add(outcome(admin.listTransactions().all()));
        found.add(processes.output());
        return String.join("\n", found);
    }

    private static String outcome(KafkaFuture<?> asked) {
        try {
            return String.valueOf(asked.get(20, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            return e.toString();
        }
    }

    /// Waits until a node may fail without harm to this topic or to any group.
    void awaitInSync(String topic) throws InterruptedException {
        awaitInSync(List.of(topic, GROUPS));
    }

    void awaitInSync(Collection<String> topics) throws InterruptedException {
        await(() -> "all replicas in sync of " + topics, () -> {
            try {
                return admin.describeTopics(topics).allTopicNames().get().values().stream()
                        .flatMap(one -> one.partitions().stream())
                        .map(partition -> partition.isr())
                        .map(Collection::size)
                        .allMatch(size -> size == COUNT);
            } catch (ExecutionException e) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        admin.close();
        client.close();
        processes.close();
    }
}
