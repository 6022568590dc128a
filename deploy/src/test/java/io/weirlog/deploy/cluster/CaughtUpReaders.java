package io.weirlog.deploy.cluster;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Run;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Resume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One reader of each kind, all of one topic from its beginning, each always at its end. They go on after a refusal
/// as the contract says, and note it.
final class CaughtUpReaders implements AutoCloseable {
    private static final long CREDIT_RECORDS = 10_000;
    private static final long CREDIT_BYTES = 64L << 20;
    private static final Duration POLL = Duration.ofMillis(200);
    /// A busy machine may take its time: how fast commits are is not what these readers watch.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private final String topic;
    private final List<PartitionRef> partitions;
    private final List<Sightings> all = new ArrayList<>();
    private final LoadThreads threads = new LoadThreads();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    CaughtUpReaders(String topic, int partitions) {
        this.topic = topic;
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(partition -> new PartitionRef(topic, partition))
                .toList();
    }

    List<Sightings> all() {
        threads.assertNoFailure();
        return List.copyOf(all);
    }

    private Sightings sightings(String reader) {
        var sightings = new Sightings(reader);
        all.add(sightings);
        return sightings;
    }

    private ConsumerServiceGrpc.ConsumerServiceStub stub(String address) {
        var channel = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
        channels.add(channel);
        return ConsumerServiceGrpc.newStub(channel);
    }

    /// A Consume stream over which everything comes: what that broker leads, and through it what others lead.
    ///
    /// @param rack empty, or the broker's own: then it answers as a follower, too
    void stream(String name, String address, String rack) {
        var stream = new Stream(sightings(name));
        stream.begin(stub(address), rack);
    }

    private final class Stream implements StreamObserver<ConsumeResponse> {
        private final Sightings sightings;
        private final Map<Integer, PartitionRef> assigned = new HashMap<>();
        /// Requests are sent from the network's thread once the stream has begun.
        private final CompletableFuture<StreamObserver<ConsumeRequest>> begun = new CompletableFuture<>();

        Stream(Sightings sightings) {
            this.sightings = sightings;
        }

        void begin(ConsumerServiceGrpc.ConsumerServiceStub stub, String rack) {
            var requests = stub.consume(this);
            requests.onNext(ConsumeRequest.newBuilder()
                    .setInitial(ConsumeInitial.newBuilder()
                            .setRack(rack)
                            .setCredit(Credit.newBuilder()
                                    .setRecords(CREDIT_RECORDS)
                                    .setBytes(CREDIT_BYTES))
                            .setPartitions(ExplicitPartitions.newBuilder()
                                    .addPartitions(
                                            ExplicitPartition.newBuilder().setTopic(topic))))
                    .build());
            begun.complete(requests);
        }

        @Override
        public void onNext(ConsumeResponse response) {
            switch (response.getResponseCase()) {
                case ASSIGNED ->
                    response.getAssigned()
                            .getPartitionsList()
                            .forEach(each -> assigned.put(
                                    each.getAssignment(), new PartitionRef(each.getTopic(), each.getPartition())));
                case BATCH -> {
                    var batch = response.getBatch();
                    var partition = assigned.get(batch.getAssignment());
                    if (partition != null) {
                        saw(sightings, partition, batch.getRecords().getRecordsList());
                    }
                    send(ConsumeRequest.newBuilder()
                            .setCredit(Credit.newBuilder()
                                    .setRecords(batch.getRecordCount())
                                    .setBytes(batch.getRecords().getSerializedSize()))
                            .build());
                }
                case PROBLEM -> {
                    sightings.refused(text(response.getProblem().getProblem()));
                    send(ConsumeRequest.newBuilder()
                            .setResume(Resume.newBuilder()
                                    .addAssignments(response.getProblem().getAssignment()))
                            .build());
                }
                default -> {}
            }
        }

        private void send(ConsumeRequest request) {
            begun.join().onNext(request);
        }

        @Override
        public void onError(Throwable failure) {
            if (threads.goesOn()) {
                sightings.refused(failure.toString());
            }
        }

        @Override
        public void onCompleted() {
            if (threads.goesOn()) {
                sightings.refused("the stream was completed");
            }
        }
    }

    /// Fetches, one after the other, each of all partitions.
    void fetches(String name, String address, String rack) {
        var sightings = sightings(name);
        var stub = ConsumerServiceGrpc.newBlockingStub(stub(address).getChannel());
        threads.start(name, () -> {
            while (threads.goesOn()) {
                var request = FetchRequest.newBuilder()
                        .setRack(rack)
                        .setMinBytes(1)
                        .setMaxWait(com.google.protobuf.Duration.newBuilder().setNanos((int) POLL.toNanos()));
                partitions.forEach(partition -> request.addPartitions(FetchPartition.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition.partition())
                        .setOffset(sightings.next(partition))));
                try {
                    stub.withDeadlineAfter(30, TimeUnit.SECONDS)
                            .fetch(request.build())
                            .getPartitionsList()
                            .forEach(fetched -> {
                                saw(
                                        sightings,
                                        new PartitionRef(topic, fetched.getPartition()),
                                        fetched.getRecords().getRecordsList());
                                if (fetched.hasProblem() && !isPassing(fetched.getProblem())) {
                                    sightings.refused(text(fetched.getProblem()));
                                }
                            });
                } catch (RuntimeException e) {
                    if (threads.goesOn()) {
                        sightings.refused(e.toString());
                    }
                }
            }
        });
    }

    /// Whether the contract says to ask again.
    private static boolean isPassing(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_NO_LEADER
                || problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER;
    }

    private static String text(Problem problem) {
        return problem.getReason() + ", " + problem.getMessage();
    }

    private static void saw(Sightings sightings, PartitionRef partition, List<ConsumedRecord> records) {
        records.forEach(record ->
                sightings.saw(partition, record.getOffset(), record.getValue().toStringUtf8()));
    }

    void consumer(String name, List<String> addresses) {
        var sightings = sightings(name);
        threads.start(name, () -> {
            try (var client = connect(addresses);
                    var consumer = client.consumer(
                            ConsumerOptions.builder().topic(topic).build())) {
                while (threads.goesOn()) {
                    poll(consumer, sightings);
                }
            }
        });
    }

    /// The only member of a group: it commits after each poll. Nobody takes its partitions, and no broker stops: it
    /// keeps them.
    void group(String group, StartAt start, List<String> addresses) throws InterruptedException {
        group(group, start, WeirlogClient.builder().bootstrap(addresses));
    }

    void group(String group, StartAt start, WeirlogClient.Builder builder) throws InterruptedException {
        var name = "group from " + group;
        var sightings = sightings(name);
        var assigned = new CountDownLatch(1);
        threads.start(name, () -> {
            var options = GroupOptions.builder(group)
                    .topic(topic)
                    .start(start)
                    .manualCommits()
                    .listener(new Losses(sightings));
            try (var client = builder.requestTimeout(REQUEST_TIMEOUT).build();
                    var consumer = client.groupConsumer(options.build())) {
                while (threads.goesOn()) {
                    if (poll(consumer, sightings)) {
                        commit(consumer, sightings);
                    }
                    if (partitions.stream()
                            .allMatch(partition -> consumer.position(partition).isPresent())) {
                        assigned.countDown();
                    }
                }
            }
        });
        if (!assigned.await(60, TimeUnit.SECONDS)) {
            throw new AssertionError(name + " gets no partitions");
        }
    }

    private final class Losses implements RebalanceListener {
        private final Sightings sightings;

        Losses(Sightings sightings) {
            this.sightings = sightings;
        }

        @Override
        public void onRevoked(GroupConsumer consumer, Set<PartitionRef> lost) {
            onLost(consumer, lost);
        }

        @Override
        public void onLost(GroupConsumer consumer, Set<PartitionRef> lost) {
            if (threads.goesOn()) {
                sightings.refused("it lost " + lost.size() + " partitions");
            }
        }
    }

    /// `weirlog consume --follow`.
    void command(String name, List<String> addresses) {
        var sightings = sightings(name);
        var builder = Run.weirlogBuilder("consume", topic, "--follow", "--print", "partition,offset,value")
                .redirectErrorStream(true);
        builder.command().addAll(List.of("--bootstrap-server", String.join(",", addresses)));
        try {
            var process = builder.start();
            processes.add(process);
            threads.start(name, () -> follow(process, sightings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void follow(Process process, Sightings sightings) {
        try (var output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(line -> printed(sightings, line));
        } catch (IOException | UncheckedIOException e) {
            if (threads.goesOn()) {
                sightings.refused(e.toString());
            }
        }
    }

    private void printed(Sightings sightings, String line) {
        var fields = line.split("\t", 3);
        if (fields.length == 3) {
            sightings.saw(new PartitionRef(topic, Integer.parseInt(fields[0])), Long.parseLong(fields[1]), fields[2]);
        } else if (threads.goesOn()) {
            sightings.refused(line);
        }
    }

    private static void commit(GroupConsumer consumer, Sightings sightings) {
        try {
            consumer.commit(sightings.positions().entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, each -> GroupPosition.of(each.getValue()))));
        } catch (WeirlogException e) {
            sightings.refused("commit: " + e);
        }
    }

    private boolean poll(Consumer consumer, Sightings sightings) {
        try {
            var records = consumer.poll(POLL);
            records.forEach(record -> sightings.saw(
                    record.partitionRef(), record.offset(), record.valueText().orElse("")));
            return !records.isEmpty();
        } catch (WeirlogException e) {
            sightings.refused(e.toString());
            return false;
        }
    }

    private static WeirlogClient connect(List<String> addresses) {
        return WeirlogClient.builder()
                .bootstrap(addresses)
                .requestTimeout(REQUEST_TIMEOUT)
                .build();
    }

    @Override
    public void close() {
        threads.close();
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(Process::destroy);
    }
}
