package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.QueueServiceGrpc;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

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
                ClusterOracle.check(!WRONG.contains(e.getStatus().getCode()), "queue: a valid call ends with %s", e);
                pause(300);
            }
        }
        return Optional.empty();
    }

    /// Returns the committed records of a topic's only partition; empty while it fails or has an open transaction.
    Optional<List<ConsumedRecord>> read(String topic) {
        var records = new ArrayList<ConsumedRecord>();
        var request = FetchRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        var position = request.addPartitionsBuilder().setTopic(topic);
        while (true) {
            var page = attempt(
                            1,
                            () -> stub(ConsumerServiceGrpc::newBlockingStub)
                                    .fetch(request.build())
                                    .getPartitions(0))
                    .filter(read -> !read.hasProblem() && read.getLastStableOffset() == read.getHighWatermark());
            if (page.isEmpty()) {
                return Optional.empty();
            }
            records.addAll(page.get().getRecords().getRecordsList());
            position.setOffset(page.get().getNextOffset());
            if (position.getOffset() >= page.get().getHighWatermark()) {
                return Optional.of(records);
            }
        }
    }
}
