package io.weirlog.deploy.room;

import static io.weirlog.fixture.Await.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SchemaType;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;

/// The team `shop`, which takes the steps of each [Way] and never gives anything back. Thread-safe.
final class GreedyTeam implements AutoCloseable {
    private static final String WIDE = "shop-wide";
    private static final int WIDE_PARTITIONS = 100;
    private static final String SEGMENTED = "shop-segmented";
    private static final int SEGMENTED_PARTITIONS = 40;
    private static final String LARGE = "shop-large";

    private final SmallNode node;
    private final String programToken;
    private final String personToken;
    private final ManagedChannel connection;
    private final Channel channel;
    private final Written written = new Written();
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final Queue<KafkaSocket> idleSockets = new ConcurrentLinkedQueue<>();
    private final Queue<KafkaSocket> sockets = new ConcurrentLinkedQueue<>();

    GreedyTeam(SmallNode node, String programToken, String personToken) {
        this.node = node;
        this.programToken = programToken;
        this.personToken = personToken;
        var login = new Metadata();
        login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + programToken);
        connection = node.channel();
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(login));
        create(topic(WIDE, WIDE_PARTITIONS));
        create(topic(SEGMENTED, SEGMENTED_PARTITIONS).putConfigs("segment.ms", "1"));
        create(topic(LARGE, 1));
    }

    /// Takes one step, and returns the message of its refusal. It repeats a step for which the node is not ready.
    Optional<String> attempt(Way way) throws IOException {
        var refusal = new AtomicReference<>(Optional.<String>empty());
        await(() -> way + " gets an answer; it got " + refusal.get(), SmallNode.PATIENCE, () -> {
            try {
                step(way, "shop-" + lastNumber.incrementAndGet());
                refusal.set(Optional.empty());
            } catch (Refusal | EOFException | SocketException e) {
                refusal.set(Optional.of(Objects.toString(e.getMessage(), "the node closes the connection")));
            } catch (StatusRuntimeException e) {
                var problem = Problems.fromThrowable(e);
                refusal.set(Optional.of(problem.getMessage()));
                return !problem.hasRetryDelay() || Refusal.isOfRoom(problem);
            }
            return true;
        });
        return refusal.get();
    }

    private void step(Way way, String name) throws IOException {
        var longName = name + "x".repeat(230);
        switch (way) {
            case REFUSED_TOPICS ->
                create(CreateTopicRequest.newBuilder()
                        .setName(WIDE)
                        .addReplicas(Replicas.newBuilder().addAllBrokerIds(List.of(1_000, lastNumber.get() + 1_000))));
            case DELETED_TOPICS -> createAndDelete(longName);
            case SEGMENTS -> write(SEGMENTED, SEGMENTED_PARTITIONS, Written.NO_PRODUCER);
            case DELAYED_JOBS -> putDelayed();
            case DELETED_SCHEMAS -> registerAndDelete(name);
            case PRODUCERS -> write(WIDE, WIDE_PARTITIONS, newProducer());
            case PRODUCER_SNAPSHOTS -> {
                var alter = AlterTopicRequest.newBuilder().setName(WIDE).putAllSetConfigs(Map.of("segment.ms", "1"));
                var _ = AdminServiceGrpc.newBlockingStub(channel).alterTopic(alter.build());
                write(WIDE, WIDE_PARTITIONS, Written.NO_PRODUCER);
            }
            case RECORDS -> append(LARGE, 500_000);
            case SCHEMAS -> register(name, 100_000);
            case SUBJECT_SETTINGS -> setLevel(longName);
            case OFFSETS -> commit(name);
            case TRANSACTIONAL_IDS -> initTransactions(name + "ж".repeat(980));
            case QUEUES -> createQueue(name);
            case TOPICS -> create(topic(longName, 1));
            case STREAMS -> openStream();
            case WAITING_FETCHES -> beginFetch();
            case PROGRAM_CONNECTIONS -> logIn(programToken);
            case PERSON_CONNECTIONS -> logIn(personToken);
        }
    }

    /// The records survive a kill without syncs, because the machine goes on.
    private static CreateTopicRequest.Builder topic(String name, int partitions) {
        return CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .putConfigs("durability", "page-cache");
    }

    private void create(CreateTopicRequest.Builder request) {
        var _ = AdminServiceGrpc.newBlockingStub(channel).createTopic(request.build());
    }

    private void createAndDelete(String name) {
        create(topic(name, 1)
                .setLenientConfigs(true)
                .putConfigs("leader.replication.throttled.replicas", "0:1,".repeat(1_900) + "0:1"));
        try {
            append(name, 1);
        } finally {
            var _ = AdminServiceGrpc.newBlockingStub(channel)
                    .deleteTopic(DeleteTopicRequest.newBuilder().setName(name).build());
        }
    }

    private void append(String topic, int bytes) {
        var request = AppendRequest.newBuilder().setTopic(topic).setFailIfAnyFails(true);
        request.getRecordsBuilder().addRecordsBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
        var _ = ProducerServiceGrpc.newBlockingStub(channel).append(request.build());
    }

    private void write(String topic, int partitions, long producer) throws IOException {
        var idle = idleSockets.poll();
        var socket = idle == null ? logIn(programToken) : idle;
        try {
            written.append(socket, topic, partitions, producer, 0, Long.BYTES);
        } finally {
            idleSockets.add(socket);
        }
    }

    private long newProducer() {
        return ProducerServiceGrpc.newBlockingStub(channel)
                .initProducer(InitProducerRequest.getDefaultInstance())
                .getProducerId();
    }

    private void putDelayed() {
        var request = PutRequest.newBuilder()
                .setTopic(LARGE)
                .setDelay(Duration.newBuilder().setSeconds(7 * 86_400));
        for (int i = 0; i < 100; i++) {
            request.addRecordsBuilder().setValue(ByteString.copyFrom(new byte[100]));
        }
        var _ = QueueServiceGrpc.newBlockingStub(channel).put(request.build());
    }

    private void register(String subject, int bytes) {
        var request = RegisterSchemaRequest.newBuilder().setSubject(subject);
        request.getSchemaBuilder().setType(SchemaType.SCHEMA_TYPE_AVRO).setText(schema(subject + "x".repeat(bytes)));
        var _ = SchemaServiceGrpc.newBlockingStub(channel).registerSchema(request.build());
    }

    static String schema(String doc) {
        return """
                {"type":"record","name":"R","doc":"%s","fields":[]}""".formatted(doc);
    }

    private void registerAndDelete(String subject) {
        register(subject, 0);
        var request = DeleteSchemasRequest.newBuilder().setSubject(subject).setWholeSubject(true);
        var _ = SchemaServiceGrpc.newBlockingStub(channel).deleteSchemas(request.build());
        var _ = SchemaServiceGrpc.newBlockingStub(channel)
                .deleteSchemas(request.setPermanent(true).build());
    }

    private void setLevel(String subject) {
        var request = AlterSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setLevel(CompatibilityLevel.COMPATIBILITY_LEVEL_FULL);
        var _ = SchemaServiceGrpc.newBlockingStub(channel).alterSchemaSettings(request.build());
    }

    private void commit(String group) {
        var request = CommitOffsetsRequest.newBuilder().setGroupId(group);
        for (int partition = 0; partition < 20; partition++) {
            request.addOffsetsBuilder().setTopic(WIDE).setPartition(partition).setNote("n".repeat(4_096));
        }
        for (var result : GroupsServiceGrpc.newBlockingStub(channel)
                .commitOffsets(request.build())
                .getResultsList()) {
            if (result.hasProblem()) {
                throw Problems.toStatus(result.getProblem());
            }
        }
    }

    private void initTransactions(String id) {
        var request = InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTimeout(Duration.newBuilder().setSeconds(15 * 60));
        var _ = TransactionServiceGrpc.newBlockingStub(channel).initTransactions(request.build());
    }

    private void createQueue(String queue) {
        var request = CreateQueueRequest.newBuilder().setQueue(queue);
        request.addTopicsBuilder().setTopic(WIDE);
        request.getSettingsBuilder().setDeadTopic("");
        var _ = QueueServiceGrpc.newBlockingStub(channel).createQueue(request.build());
    }

    private void openStream() {
        var answer = new CompletableFuture<Optional<Throwable>>();
        var request = ConsumeRequest.newBuilder();
        var initial = request.getInitialBuilder();
        initial.getPartitionsBuilder().addPartitionsBuilder().setTopic(WIDE);
        initial.getStartBuilder().getLatestBuilder();
        initial.getCreditBuilder().setRecords(1).setBytes(1);
        ConsumerServiceGrpc.newStub(channel)
                .consume(new StreamObserver<>() {
                    @Override
                    public void onNext(ConsumeResponse response) {
                        if (response.hasAssigned()) {
                            answer.complete(Optional.empty());
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.complete(Optional.of(failure));
                    }

                    @Override
                    public void onCompleted() {
                        onError(new AssertionError("the stream has ended"));
                    }
                })
                .onNext(request.build());
        answer.join().ifPresent(failure -> {
            throw Problems.toStatus(Problems.fromThrowable(failure));
        });
    }

    /// Nothing tells that a fetch waits. The next call of the connection shows that the node has read it.
    private void beginFetch() {
        var request = FetchRequest.newBuilder()
                .setMinBytes(Integer.MAX_VALUE)
                .setMaxWait(Duration.newBuilder().setSeconds(10));
        for (int partition = 0; partition < WIDE_PARTITIONS; partition++) {
            request.addPartitionsBuilder().setTopic(SEGMENTED).setMaxBytes(1);
        }
        var _ = ConsumerServiceGrpc.newFutureStub(channel).fetch(request.build());
        var _ = newProducer();
    }

    private KafkaSocket logIn(String token) throws IOException {
        var socket = node.kafka();
        var _ = socket.ask(
                new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1, SaslHandshakeResponseData.class);
        var message = ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(StandardCharsets.UTF_8);
        var answer = socket.ask(
                new SaslAuthenticateRequestData().setAuthBytes(message), 1, SaslAuthenticateResponseData.class);
        if (answer.errorCode() != 0) {
            socket.close();
            throw new Refusal(answer.errorMessage());
        }
        sockets.add(socket);
        return socket;
    }

    /// Checks over a new connection that the topics hold exactly the acknowledged records.
    void assertStored() throws IOException {
        written.assertStored(logIn(programToken));
    }

    @Override
    public void close() throws IOException {
        connection.shutdownNow();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
