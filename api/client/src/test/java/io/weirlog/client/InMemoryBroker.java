package io.weirlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.weirlog.common.TopicId;
import io.weirlog.record.Record;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// A broker of one node in memory that speaks the contract over loopback, with switches to make it fail. Everything is
/// guarded by its lock.
final class InMemoryBroker implements AutoCloseable {
    static final String CLUSTER_ID = "test-cluster";
    static final int REQUEST_BYTES_MAX = 8 * 1024 * 1024;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, TestTopic> topics = new TreeMap<>();
    private final Map<String, Integer> creations = new HashMap<>();
    private final Deque<Reaction> reactions = new ArrayDeque<>();
    private final Deque<Problem> deletionProblems = new ArrayDeque<>();
    private final Deque<Problem> initRefusals = new ArrayDeque<>();
    private final Deque<Problem> assignRefusals = new ArrayDeque<>();
    private final List<Runnable> held = new ArrayList<>();
    private final List<TestConsumeStream> consumeStreams = new ArrayList<>();
    private final List<TestProduceStream> produceStreams = new ArrayList<>();
    private final TestTransactions transactions = new TestTransactions();
    private final Server server;
    private final int port;
    private final AtomicInteger connectionsAccepted = new AtomicInteger();
    private final Set<SocketAddress> callers = ConcurrentHashMap.newKeySet();
    private int appendsSeen;
    private int consumeStreamsSeen;
    private int produceStreamsSeen;
    private int describesSeen;
    private int laggingAnswers;
    private int maxInFlightAppends = 100;
    private long metadataIndex = 1;
    private long producerIds = 1_000;
    private String leaderAddress = "";
    private String clusterId = CLUSTER_ID;
    private int requestBytesMax = REQUEST_BYTES_MAX;
    private final Map<String, Leader> leadersElsewhere = new HashMap<>();
    private Function<List<Record>, Optional<Problem>> check = records -> Optional.empty();
    private volatile Optional<Problem> refusalOfAll = Optional.empty();
    private boolean mute;
    private boolean holdsAssignments;
    private int namedAppends;
    private int problemsTold;
    private Optional<Problem> hiddenStarts = Optional.empty();
    private Duration heartbeatInterval = Duration.ZERO;

    record TestTopic(UUID id, List<TestLog> partitions, Map<String, String> configs) {}

    private InMemoryBroker(int port, Optional<TestLogins> logins, List<ServerInterceptor> doors) throws IOException {
        var services = new TestServices(this);
        var builder = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .maxInboundMessageSize(REQUEST_BYTES_MAX)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        connectionsAccepted.incrementAndGet();
                        return attributes;
                    }
                })
                .addService(services.producer())
                .addService(services.consumer())
                .addService(new TestAdmin(this))
                .addService(new TestCluster(this))
                .addService(transactions)
                .addService(ServerServiceDefinition.builder("grpc.health.v1.Health")
                        .addMethod(ClusterGuard.HEALTH_CHECK, ServerCalls.asyncUnaryCall((request, answer) -> {
                            answer.onNext(request);
                            answer.onCompleted();
                        }))
                        .build());
        logins.ifPresent(door -> builder.addService(door).intercept(door));
        doors.forEach(builder::intercept);
        server = builder.intercept(new Gate()).build().start();
        this.port = server.getPort();
    }

    private final class Gate implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            var method = call.getMethodDescriptor();
            if (!Connection.isWatch(method) && !TestLogins.isOpen(method)) {
                callers.add(Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
            }
            var named = Optional.ofNullable(
                    headers.get(Metadata.Key.of("weirlog-cluster-id", Metadata.ASCII_STRING_MARSHALLER)));
            var refusal = named.filter(id -> !id.equals(clusterId()))
                    .map(id -> Problems.problem(
                            Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_CLUSTER_MISMATCH, "not " + id))
                    .or(() -> refusalOfAll)
                    .map(Problems::toStatus);
            if (refusal.isEmpty()) {
                return next.startCall(call, headers);
            }
            call.close(refusal.get().getStatus(), refusal.get().getTrailers());
            return new ServerCall.Listener<>() {};
        }
    }

    /// Every new call gets this problem; with none, calls are served again.
    void refuseAll(Optional<Problem> problem) {
        refusalOfAll = problem;
    }

    /// A broker on a free port.
    static InMemoryBroker start() {
        return start(0);
    }

    static InMemoryBroker start(int port) {
        return start(port, Optional.empty(), List.of());
    }

    /// One that serves only who has logged in.
    static InMemoryBroker start(TestLogins logins) {
        return start(0, Optional.of(logins), List.of());
    }

    /// Starts one whose calls pass this interceptor.
    static InMemoryBroker behind(ServerInterceptor door) {
        return start(0, Optional.empty(), List.of(door));
    }

    private static InMemoryBroker start(int port, Optional<TestLogins> logins, List<ServerInterceptor> doors) {
        try {
            return new InMemoryBroker(port, logins, doors);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    int port() {
        return port;
    }

    TestTransactions transactions() {
        return transactions;
    }

    /// Counts the connections that have carried a program's calls. A slow machine may cause more, for watches.
    int connectionsSeen() {
        return callers.size();
    }

    int connectionsAccepted() {
        return connectionsAccepted.get();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    /// Where clients are told that the leader is.
    String leaderAddress() {
        return leaderAddress.isEmpty() ? address() : leaderAddress;
    }

    /// Says from now on that another broker leads all of a topic.
    synchronized void leader(String topic, String address, int epoch) {
        leadersElsewhere.put(
                topic,
                Leader.newBuilder()
                        .setBrokerId(2)
                        .setLeaderEpoch(epoch)
                        .setAddress(address)
                        .build());
    }

    /// Leads the topic itself from now on.
    synchronized void lead(String topic) {
        leadersElsewhere.remove(topic);
    }

    static Problem ledBy(Leader leader) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_NOT_LEADER,
                "another one leads it",
                Map.of("leader_address", leader.getAddress()));
    }

    synchronized Optional<Leader> leaderElsewhere(String topic) {
        return Optional.ofNullable(leadersElsewhere.get(topic));
    }

    /// Says from now on that it is of another cluster.
    synchronized void clusterId(String id) {
        clusterId = id;
    }

    String clusterId() {
        return clusterId;
    }

    synchronized void leaderAddress(String address) {
        leaderAddress = address;
    }

    synchronized TestTopic createTopic(String name, int partitions) {
        return createTopic(name, partitions, Map.of());
    }

    synchronized TestTopic createTopic(String name, int partitions, Map<String, String> configs) {
        var logs = new ArrayList<TestLog>();
        for (var i = 0; i < partitions; i++) {
            logs.add(new TestLog());
        }
        var topic = new TestTopic(nextTopicId(name), logs, configs);
        topics.put(name, topic);
        metadataIndex++;
        return topic;
    }

    /// Of brokers that are to be one cluster all have the same id for a topic; one created again gets another.
    private UUID nextTopicId(String name) {
        return UUID.nameUUIDFromBytes((name + " " + creations.merge(name, 1, Integer::sum)).getBytes(UTF_8));
    }

    /// Takes all records out of a topic, which stays the same.
    synchronized void emptyTopic(String name) {
        topic(name).partitions().replaceAll(log -> new TestLog());
    }

    /// Adds empty partitions to a topic.
    synchronized void addPartitions(String name, int partitions) {
        for (var i = 0; i < partitions; i++) {
            topic(name).partitions().add(new TestLog());
        }
        metadataIndex++;
    }

    synchronized void deleteTopic(String name) {
        topics.remove(name);
        metadataIndex++;
    }

    Map<String, TestTopic> topics() {
        return topics;
    }

    long metadataIndex() {
        return metadataIndex;
    }

    /// The topic; without it, the problem is thrown as a status.
    TestTopic topic(String name) {
        return Optional.ofNullable(topics.get(name)).orElseThrow(() -> Problems.toStatus(unknownTopic(name)));
    }

    /// The log; without it, the problem is thrown as a status.
    TestLog log(String topic, int partition) {
        var found = topic(topic);
        if (partition < 0 || partition >= found.partitions().size()) {
            throw Problems.toStatus(Problems.problem(
                    Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_PARTITION, "no partition " + partition));
        }
        return found.partitions().get(partition);
    }

    boolean isAnother(String topic, ByteString id) {
        var there = topics.get(topic);
        return there != null
                && !ByteString.copyFrom(new TopicId(there.id()).toBytes()).equals(id);
    }

    static Problem anotherTopic(String topic) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH,
                "another topic of that name",
                Map.of("topic", topic));
    }

    static Problem unknownTopic(String topic) {
        return Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "no topic " + topic,
                Map.of("topic", topic));
    }

    synchronized List<Record> records(String topic, int partition) {
        return log(topic, partition).records();
    }

    synchronized List<String> values(String topic, int partition) {
        return records(topic, partition).stream()
                .map(record -> new String(Objects.requireNonNull(record.value()), UTF_8))
                .toList();
    }

    synchronized int batchCount(String topic, int partition) {
        return log(topic, partition).batchCount();
    }

    synchronized void deleteBefore(String topic, int partition, long offset) {
        log(topic, partition).deleteBefore(offset);
    }

    /// The next appends meet these reactions, in order; those after are accepted.
    synchronized void react(Reaction... next) {
        reactions.addAll(List.of(next));
    }

    /// The next producers that ask who they are get these problems, in order.
    synchronized void refuseProducers(Problem... problems) {
        initRefusals.addAll(List.of(problems));
    }

    Optional<Problem> nextInitRefusal() {
        return Optional.ofNullable(initRefusals.poll());
    }

    /// The next consumers that want more partitions are ended with these problems, in order.
    synchronized void refuseAssigns(Problem... problems) {
        assignRefusals.addAll(List.of(problems));
    }

    Optional<Problem> nextAssignRefusal() {
        return Optional.ofNullable(assignRefusals.poll());
    }

    long nextProducerId() {
        return producerIds++;
    }

    /// The partition knows its producers no more.
    synchronized void forgetProducers(String topic, int partition) {
        log(topic, partition).producers().forget();
    }

    /// The epoch of the producer of each batch in a partition.
    synchronized List<Integer> producerEpochs(String topic, int partition) {
        return log(topic, partition).producerEpochs();
    }

    /// Asked of each batch that would be accepted: why it is not, if so.
    synchronized void check(Function<List<Record>, Optional<Problem>> records) {
        check = records;
    }

    Optional<Problem> refusal(ByteBuffer batch) {
        return check.apply(TestLog.records(batch));
    }

    Reaction nextReaction() {
        appendsSeen++;
        var next = reactions.poll();
        return next == null ? new Reaction.Accept() : next;
    }

    void hold(Runnable what) {
        held.add(what);
    }

    synchronized int heldCount() {
        return held.size();
    }

    /// Goes on with everything held, in order.
    synchronized void release() {
        var all = List.copyOf(held);
        held.clear();
        all.forEach(Runnable::run);
    }

    synchronized int appendsSeen() {
        return appendsSeen;
    }

    synchronized int consumeStreamsSeen() {
        return consumeStreamsSeen;
    }

    synchronized int produceStreams() {
        return produceStreams.size();
    }

    synchronized int produceStreamsSeen() {
        return produceStreamsSeen;
    }

    synchronized int describesSeen() {
        return describesSeen;
    }

    void describeSeen() {
        describesSeen++;
    }

    /// What streams are told that begin from now on.
    synchronized void requestBytesMax(int bytes) {
        requestBytesMax = bytes;
    }

    int requestBytesMax() {
        return requestBytesMax;
    }

    synchronized void maxInFlightAppends(int appends) {
        maxInFlightAppends = appends;
    }

    int maxInFlightAppends() {
        return maxInFlightAppends;
    }

    void opened(TestConsumeStream stream) {
        consumeStreams.add(stream);
        consumeStreamsSeen++;
    }

    void closed(TestConsumeStream stream) {
        consumeStreams.remove(stream);
    }

    void opened(TestProduceStream stream) {
        produceStreams.add(stream);
        produceStreamsSeen++;
    }

    void closed(TestProduceStream stream) {
        produceStreams.remove(stream);
    }

    /// Something was appended: readers may go on.
    void appended() {
        List.copyOf(consumeStreams).forEach(TestConsumeStream::pump);
    }

    synchronized void breakConsumers() {
        breakConsumers(Status.UNAVAILABLE.withDescription("cut"));
    }

    /// Ends every `Consume` stream without a word of the contract's.
    synchronized void breakConsumers(Status status) {
        List.copyOf(consumeStreams).forEach(stream -> stream.breakOff(status));
    }

    synchronized void drainConsumers() {
        List.copyOf(consumeStreams).forEach(TestConsumeStream::drain);
    }

    /// Tells every consumer of trouble with its first partition, which then stands still until it is resumed.
    synchronized void troubleConsumers(Problem problem) {
        consumeStreams().stream().filter(TestConsumeStream::isAssigned).forEach(stream -> stream.stick(0, problem));
    }

    synchronized TestConsumeStream.Sent sentTo(TestConsumeStream stream) {
        return stream.sent();
    }

    /// Flips a bit in the last byte of a batch.
    synchronized void damage(String topic, int partition, int batchIndex) {
        log(topic, partition).damage(batchIndex);
    }

    /// New streams are not answered.
    synchronized void mute(boolean muted) {
        mute = muted;
    }

    /// New consumers hear only upon [#release] what their partitions are called.
    synchronized void holdAssignments(boolean held) {
        holdsAssignments = held;
    }

    boolean holdsAssignments() {
        return holdsAssignments;
    }

    boolean isMute() {
        return mute;
    }

    /// What consumers are told; no heartbeat is ever sent.
    synchronized void heartbeatInterval(Duration interval) {
        heartbeatInterval = interval;
    }

    Duration heartbeatInterval() {
        return heartbeatInterval;
    }

    /// New consumers are told this problem instead of where they begin.
    synchronized void hideStarts(Problem problem) {
        hiddenStarts = Optional.of(problem);
    }

    synchronized void showStarts() {
        hiddenStarts = Optional.empty();
    }

    /// The next deletions of records are answered with these problems, in order.
    synchronized void refuseDeletions(Problem... problems) {
        deletionProblems.addAll(List.of(problems));
    }

    Optional<Problem> nextDeletionProblem() {
        return Optional.ofNullable(deletionProblems.poll());
    }

    Optional<Problem> hiddenStarts() {
        return hiddenStarts;
    }

    /// How many problems of partitions consumers were told.
    synchronized int problemsTold() {
        return problemsTold;
    }

    void problemTold() {
        problemsTold++;
    }

    /// How many appends on streams carried the name of their topic.
    synchronized int namedAppends() {
        return namedAppends;
    }

    void appendNamed() {
        namedAppends++;
    }

    /// The next answers about the cluster are as old as the cluster.
    synchronized void lagMetadata(int answers) {
        laggingAnswers = answers;
    }

    boolean nextAnswerLags() {
        return laggingAnswers-- > 0;
    }

    synchronized void drainProducers() {
        List.copyOf(produceStreams).forEach(TestProduceStream::drain);
    }

    synchronized List<TestConsumeStream> consumeStreams() {
        return List.copyOf(consumeStreams);
    }

    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
