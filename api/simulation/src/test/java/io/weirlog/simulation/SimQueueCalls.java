package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.simulation.JobHistory.Place;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The blocking calls of a queue's clients. Each goes to a random broker.
record SimQueueCalls(ClusterSim cluster, Random random) {
    static final long DEADLINE_MILLIS = 1_500;
    /// No fault excuses these answers to a valid request.
    private static final Set<Status.Code> WRONG = EnumSet.of(
            Status.Code.INVALID_ARGUMENT, Status.Code.UNIMPLEMENTED, Status.Code.UNKNOWN, Status.Code.ALREADY_EXISTS);

    <S extends AbstractStub<S>> S stub(Function<Channel, S> factory) {
        return factory.apply(SimChannel.toClientPort(cluster, cluster.anyNode(random)))
                .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
    }

    QueueServiceGrpc.QueueServiceBlockingStub queues() {
        return stub(QueueServiceGrpc::newBlockingStub);
    }

    /// A creation waits 2 s for a partition without a leader before it succeeds, and a partition may never get one.
    boolean create(CreateQueueRequest request) {
        return attempt(
                        1,
                        () -> queues().withDeadlineAfter(2_000 + DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                                .createQueue(request))
                .isPresent();
    }

    ByteString newRequestId() {
        var bytes = new byte[16];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    void pause(int millisMax) {
        cluster.clients.sleep(random.nextLong(millisMax * 1000L));
    }

    /// Repeats a call until it succeeds. If none does, its effect is unknown.
    <T> Optional<T> attempt(int timesMax, Supplier<T> call) {
        for (var i = 0; i < timesMax; i++) {
            try {
                return Optional.of(call.get());
            } catch (StatusRuntimeException e) {
                var code = e.getStatus().getCode();
                ClusterOracle.check(!WRONG.contains(code), "queue: a valid call ends with %s", e);
                pause(300);
            }
        }
        return Optional.empty();
    }

    /// A creation first asks the groups' coordinator whether a group has the queue's name.
    boolean canCreate(String queue) {
        return OffsetsTopic.in(MetadataImage.of(cluster.metadata.latest()))
                .map(topic -> OffsetsTopic.partitionOf(new GroupId(queue), topic))
                .filter(cluster::isLeftWithoutReplicas)
                .isEmpty();
    }

    int partitions(String topic) {
        return MetadataImage.of(cluster.metadata.latest())
                .topic(topic)
                .orElseThrow()
                .partitions()
                .size();
    }

    Optional<DescribeQueueResponse> describe() {
        var request = DescribeQueueRequest.newBuilder().setQueue(SimQueues.NAME).build();
        return attempt(1, () -> queues().describeQueue(request));
    }

    /// Returns the committed records of a topic in their order; empty while it fails or has an open transaction.
    Optional<Map<Place, ConsumedRecord>> read(String topic) {
        var records = new TreeMap<Place, ConsumedRecord>();
        return IntStream.range(0, partitions(topic)).allMatch(partition -> read(topic, partition, records))
                ? Optional.of(records)
                : Optional.empty();
    }

    private boolean read(String topic, int partition, Map<Place, ConsumedRecord> records) {
        var request = FetchRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        var position = request.addPartitionsBuilder().setTopic(topic).setPartition(partition);
        while (true) {
            var answer =
                    attempt(1, () -> stub(ConsumerServiceGrpc::newBlockingStub).fetch(request.build()));
            if (answer.isEmpty()) {
                return false;
            }
            var page = answer.get().getPartitions(0);
            var start = Long.parseLong(page.getProblem().getMetadataOrDefault("log_start_offset", "0"));
            if (start > position.getOffset()) {
                cluster.world.count("queue: records are deleted");
                position.setOffset(start);
            } else if (page.hasProblem() || page.getLastStableOffset() < page.getHighWatermark()) {
                return false;
            } else {
                page.getRecords()
                        .getRecordsList()
                        .forEach(record -> records.put(new Place(topic, partition, record.getOffset()), record));
                if (position.setOffset(page.getNextOffset()).getOffset() >= page.getHighWatermark()) {
                    return true;
                }
            }
        }
    }
}
