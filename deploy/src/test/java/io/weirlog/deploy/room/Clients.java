package io.weirlog.deploy.room;

import static io.weirlog.deploy.room.Refusal.orAnswer;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.Duration;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Takes the steps of each [Filling] at one node, and remembers what the node has acknowledged.
final class Clients implements AutoCloseable {
    static final int WIDE_PARTITIONS = 250;
    static final String WIDE = "wide";

    private static final String SEGMENTED = "segmented";
    private static final String STEADY = "steady";
    private static final int SEGMENT_BYTES = 4096;
    /// The records survive a kill without syncs, because the machine goes on.
    private static final Map<String, String> UNSYNCED = Map.of("durability", "page-cache");

    private static final List<String> NUMERIC_CONFIGS = List.of(
            "retention.ms",
            "retention.bytes",
            "segment.ms",
            "segment.bytes",
            "max.message.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "index.interval.bytes");

    final Written written = new Written();

    private final SmallNode node;
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final Map<Filling, Set<String>> names = new ConcurrentHashMap<>();
    private final Queue<Long> producers = new ConcurrentLinkedQueue<>();
    private final Queue<ManagedChannel> connections = new ConcurrentLinkedQueue<>();
    /// These stay open, because a full node would refuse new ones.
    private final Queue<KafkaSocket> sockets = new ConcurrentLinkedQueue<>();

    private ManagedChannel channel;
    private final long steadyProducer;
    private int steadySequence;

    /// Creates the topics, and the producer and the group that must go on when the node is full.
    Clients(SmallNode node) throws IOException {
        this.node = node;
        channel = node.channel();
        openSockets();
        createTopic(STEADY, 1, Map.of());
        createTopic(WIDE, WIDE_PARTITIONS, UNSYNCED);
        createTopic(
                SEGMENTED, WIDE_PARTITIONS, Map.of("durability", "page-cache", "segment.bytes", "" + SEGMENT_BYTES));
        written.append(socket(), WIDE, WIDE_PARTITIONS, Written.NO_PRODUCER, 0, Long.BYTES);
        written.append(socket(), SEGMENTED, WIDE_PARTITIONS, Written.NO_PRODUCER, 0, Long.BYTES);
        steadyProducer = newProducer(channel);
        goOn();
    }

    private void openSockets() throws IOException {
        for (int i = 0; i < Filling.PRODUCERS.threads; i++) {
            sockets.add(node.kafka());
        }
    }

    KafkaSocket socket() {
        return sockets.element();
    }

    List<KafkaSocket> sockets() {
        return List.copyOf(sockets);
    }

    Channel channel() {
        return channel;
    }

    /// Replaces the connections that the node's restart has broken.
    void reconnect() throws IOException {
        close();
        channel = node.channel();
        openSockets();
    }

    /// The first producer appends, and the first group commits.
    void goOn() throws IOException {
        written.append(socket(), STEADY, 1, steadyProducer, steadySequence++, Long.BYTES);
        commit(STEADY, STEADY, 1, steadySequence);
    }

    /// Takes steps until they add about so many bytes, or the node refuses one.
    Optional<Refusal> add(Filling filling, long bytes) throws Exception {
        var left = new AtomicInteger(filling.stepsFor(bytes));
        var refusal = new ConcurrentLinkedQueue<Refusal>();
        var workers = new ArrayList<Callable<Boolean>>();
        for (int i = 0; i < filling.threads; i++) {
            var socket = sockets().get(i % sockets.size());
            workers.add(() -> {
                try {
                    while (left.getAndDecrement() > 0) {
                        step(filling, socket);
                    }
                } catch (Refusal e) {
                    refusal.add(e);
                } finally {
                    left.set(0);
                }
                return true;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var worker : threads.invokeAll(workers)) {
                var _ = worker.get();
            }
        }
        return Optional.ofNullable(refusal.peek());
    }

    private Set<String> names(Filling filling) {
        return names.computeIfAbsent(filling, _ -> ConcurrentHashMap.newKeySet());
    }

    private void step(Filling filling, KafkaSocket socket) throws IOException {
        var name = "n" + lastNumber.incrementAndGet();
        var added = switch (filling) {
            case PARTITIONS -> {
                createTopic(name, filling.unitsPerStep, UNSYNCED);
                written.append(socket, name, filling.unitsPerStep, Written.NO_PRODUCER, 0, Long.BYTES);
                yield name;
            }
            case TOPICS -> createTopics(socket, name);
            case PRODUCERS -> {
                long producer = newProducer(channel);
                written.append(socket, WIDE, WIDE_PARTITIONS, producer, 0, Long.BYTES);
                producers.add(producer);
                yield WIDE;
            }
            case SEGMENTS -> {
                written.append(socket, SEGMENTED, WIDE_PARTITIONS, Written.NO_PRODUCER, 0, SEGMENT_BYTES / 2);
                yield SEGMENTED;
            }
            case OFFSETS -> commit(name, WIDE, WIDE_PARTITIONS, 1);
            case TRANSACTIONAL_IDS -> initTransactions(name + "ж".repeat(990));
            case QUEUES -> createQueue(name);
            case SCHEMAS -> register(name);
            case CONNECTIONS -> {
                var connection = node.channel();
                connections.add(connection);
                var _ = newProducer(connection);
                yield name;
            }
            case FETCH_SESSIONS -> {
                var all = IntStream.range(0, WIDE_PARTITIONS).boxed().collect(Collectors.toSet());
                var fetch = Written.fetch(WIDE, all, new long[WIDE_PARTITIONS]);
                var _ = socket.ask(fetch.setSessionEpoch(0).setMaxBytes(1), 12, FetchResponseData.class);
                yield name;
            }
        };
        names(filling).add(added);
    }

    void createTopic(String name, int partitions, Map<String, String> configs) {
        var request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .putAllConfigs(configs);
        var _ = orAnswer(() -> AdminServiceGrpc.newBlockingStub(channel).createTopic(request.build()));
    }

    /// Returns the name of the last topic.
    private static String createTopics(KafkaSocket socket, String prefix) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs((int) SmallNode.PATIENCE.toMillis());
        var name = "";
        for (int i = 0; i < Filling.TOPICS.unitsPerStep; i++) {
            name = prefix + "-" + i + "x".repeat(200);
            var topic = new CreateTopicsRequestData.CreatableTopic()
                    .setName(name)
                    .setNumPartitions(1)
                    .setReplicationFactor((short) 1);
            for (var key : NUMERIC_CONFIGS) {
                topic.configs()
                        .add(new CreateTopicsRequestData.CreatableTopicConfig()
                                .setName(key)
                                .setValue("" + (50_000_000 + i)));
            }
            request.topics().add(topic);
        }
        for (var result : socket.ask(request, 4, CreateTopicsResponseData.class).topics()) {
            if (result.errorCode() != Errors.NONE.code()) {
                assertInstanceOf(
                        RetriableException.class,
                        Errors.forCode(result.errorCode()).exception(),
                        result::toString);
                throw new Refusal(result.errorMessage());
            }
        }
        return name;
    }

    private static long newProducer(Channel channel) {
        return orAnswer(() -> ProducerServiceGrpc.newBlockingStub(channel)
                        .initProducer(InitProducerRequest.getDefaultInstance()))
                .getProducerId();
    }

    private String commit(String group, String topic, int partitions, long offset) {
        var request = CommitOffsetsRequest.newBuilder().setGroupId(group);
        for (int partition = 0; partition < partitions; partition++) {
            request.addOffsets(OffsetCommit.newBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setNextOffset(offset));
        }
        return orAnswer(() -> {
            for (var result : GroupsServiceGrpc.newBlockingStub(channel)
                    .commitOffsets(request.build())
                    .getResultsList()) {
                if (result.hasProblem()) {
                    throw Problems.toStatus(result.getProblem());
                }
            }
            return group;
        });
    }

    /// On a full node a new id replaces one that has been idle for its timeout, or for 15 minutes.
    private String initTransactions(String id) {
        var request = InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeout(Duration.newBuilder().setSeconds(15 * 60));
        var _ = orAnswer(() -> TransactionServiceGrpc.newBlockingStub(channel).initTransactions(request.build()));
        return id;
    }

    private String createQueue(String queue) {
        var request = CreateQueueRequest.newBuilder()
                .setQueue(queue)
                .addTopics(QueueTopic.newBuilder().setTopic(WIDE));
        // A dead topic would fill the heap with partitions too, and outlast its queue.
        request.getSettingsBuilder().setDeadTopic("");
        var _ = orAnswer(() -> QueueServiceGrpc.newBlockingStub(channel).createQueue(request.build()));
        return queue;
    }

    private String register(String subject) {
        var text = """
                {"type":"record","name":"%s","doc":"%s","fields":[]}""".formatted(subject, "x".repeat(Filling.SCHEMAS.roughUnitBytes));
        var request = RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(SchemaDefinition.newBuilder()
                        .setType(SchemaType.SCHEMA_TYPE_AVRO)
                        .setText(text));
        var _ = orAnswer(() -> SchemaServiceGrpc.newBlockingStub(channel).registerSchema(request.build()));
        return subject;
    }

    /// Checks all records, and that each acknowledged topic, group, id, queue and subject exists.
    void assertStored(WeirlogClient client) throws IOException {
        written.assertStored(socket());
        awaitAll(
                Filling.TOPICS,
                () -> client.admin().listTopics().stream()
                        .map(TopicListing::name)
                        .toList());
        awaitAll(
                Filling.OFFSETS,
                () -> client.groups().list().groups().stream()
                        .map(group -> group.group())
                        .toList());
        awaitAll(
                Filling.QUEUES,
                () -> client.queues().list().queues().stream()
                        .map(queue -> queue.queue())
                        .toList());
        awaitAll(Filling.SCHEMAS, () -> client.schemas().subjects("", false));
        for (var id : some(Filling.TRANSACTIONAL_IDS, 100)) {
            var _ = client.transactions().describe(id);
        }
        for (var group : some(Filling.OFFSETS, 20)) {
            assertEquals(WIDE_PARTITIONS, client.groups().committed(group).size());
        }
        assertEquals(
                List.of((long) steadySequence),
                client.groups().committed(STEADY).values().stream()
                        .map(position -> position.nextOffset())
                        .toList());
    }

    /// Checks that the node still recognises a retry of the producers that have been idle longest.
    void assertProducersAreKnown() throws IOException {
        for (long producer : producers.stream().limit(Filling.PRODUCERS.threads).toList()) {
            written.repeatLast(socket(), WIDE, WIDE_PARTITIONS, producer);
        }
        written.assertStored(socket());
    }

    private void awaitAll(Filling filling, Supplier<Collection<String>> listing) {
        await(
                () -> "all " + filling + " are listed",
                SmallNode.PATIENCE,
                () -> names(filling).isEmpty() || new HashSet<>(listing.get()).containsAll(names(filling)));
    }

    private List<String> some(Filling filling, int count) {
        return names(filling).stream().limit(count).toList();
    }

    /// Deletes about so many bytes of what the filling has made, as an operator does.
    void delete(Filling filling, long bytes, WeirlogClient operator) {
        var doomed = filling == Filling.TOPICS
                ? operator.admin().listTopics().stream()
                        .map(TopicListing::name)
                        .filter(name -> name.endsWith("x"))
                        .limit(bytes / filling.roughUnitBytes)
                        .toList()
                : some(filling, filling.stepsFor(bytes));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var part : doomed.stream().gather(Gatherers.windowFixed(32)).toList()) {
                part.stream()
                        .map(name -> CompletableFuture.runAsync(() -> delete(filling, name, operator), threads))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }

    private void delete(Filling filling, String name, WeirlogClient operator) {
        names(filling).remove(name);
        switch (filling) {
            case PARTITIONS, TOPICS, PRODUCERS, SEGMENTS -> {
                operator.admin().deleteTopic(name);
                written.topics().remove(name);
            }
            case OFFSETS -> operator.groups().delete(name);
            case TRANSACTIONAL_IDS -> operator.transactions().delete(name);
            case QUEUES -> operator.queues().delete(name);
            case SCHEMAS -> {
                var _ = operator.schemas().delete(name, OptionalInt.empty(), false);
                var _ = operator.schemas().delete(name, OptionalInt.empty(), true);
            }
            case CONNECTIONS, FETCH_SESSIONS -> {}
        }
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        connections.forEach(ManagedChannel::shutdownNow);
        connections.clear();
        for (var socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }
}
