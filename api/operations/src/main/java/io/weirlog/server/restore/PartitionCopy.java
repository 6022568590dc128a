package io.weirlog.server.restore;

import io.weirlog.log.ContiguousBatches;
import io.weirlog.log.ImportableBatch;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.trash.RoomCredit;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.wire.ImportStream;
import io.weirlog.wire.ImportWindow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/// Copies one partition from the archive or the trash into its new log, at the same offsets. Each attempt gets the same
/// batches from [ContiguousBatches], so the leader recognises those that it has.
final class PartitionCopy {
    private static final int IN_FLIGHT_MAX = 256;
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    private final ClusterCalls calls;
    private final TopicImage topic;
    private final int partition;
    private final LongUnaryOperator room;

    /// Each attempt begins with an empty window, because it reads the unacknowledged batches from the source again.
    private ImportWindow window = windowAt(0);

    @FunctionalInterface
    interface Source {
        /// Supplies the batches from an offset on, in order.
        void read(long from, Batches batches) throws IOException;
    }

    @FunctionalInterface
    interface Batches {
        /// Takes a batch, without its records before `start`.
        void accept(RecordBatch batch, long start) throws IOException, MalformedBatchException;
    }

    PartitionCopy(ClusterCalls calls, TopicImage topic, int partition) {
        this(calls, topic, partition, _ -> Long.MAX_VALUE);
    }

    /// @param room see [RoomCredit]
    PartitionCopy(ClusterCalls calls, TopicImage topic, int partition, LongUnaryOperator room) {
        this.room = room;
        this.calls = calls;
        this.topic = topic;
        this.partition = partition;
    }

    /// Continues the log up to `end`.
    void run(long end, Source source) {
        calls.retry(() -> copy(end, source), () -> window.acknowledgedEnd());
    }

    /// Moves the start of a log that is still empty. One with batches stays as it is: the source may have lost those.
    void beginAt(long start) {
        if (start > 0 && logEnd() == 0) {
            run(start, (_, _) -> {});
            deleteBefore(start);
        }
    }

    void deleteBefore(long start) {
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder()
                .setTopic(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartition(partition)
                .setOffset(start);
        calls.call(
                AdminServiceGrpc.getDeleteRecordsMethod(),
                request.build(),
                response -> Stream.of(response.getResults(0).getProblem()));
    }

    long logEnd() {
        var request = ListOffsetsRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED);
        request.addPartitions(Positions.query(topic.name(), Uuids.bytes(topic.id()), partition, Positions.LATEST));
        return calls.offset(request).getOffset();
    }

    private long copy(long end, Source source) throws IOException {
        // The log may have more than was acknowledged, and the trash may have freed those records.
        window = windowAt(Math.max(window.acknowledgedEnd(), logEnd()));
        try (var stream = new ImportStream(
                calls.services(),
                ProduceInitial.newBuilder().setClientId("restore").build())) {
            var credit = new RoomCredit(bytes -> {
                // The room must count all earlier batches, and only committed ones free a segment.
                drain(stream);
                return room.applyAsLong(bytes);
            });
            var batches = new ContiguousBatches(window.position(), ImportableBatch.unpacking(calls.work()), batch -> {
                credit.take(batch.remaining());
                send(stream, batch);
            });
            source.read(window.position(), (batch, start) -> {
                if (batch.baseOffset() < batches.end()) {
                    throw RestoreProblems.refused(
                            "the backup has changed since the restore began: delete the topic and restore it again");
                }
                // The source's bytes are valid only during this call, and would keep their whole block in memory.
                batches.add(
                        RecordBatch.of(ByteBuffer.allocate(batch.sizeBytes())
                                .put(batch.slice())
                                .flip()),
                        start);
            });
            batches.finish(end);
            drain(stream);
        }
        return window.acknowledgedEnd();
    }

    private void drain(ImportStream stream) {
        while (!window.isEmpty()) {
            awaitResult(stream);
        }
    }

    private void send(ImportStream stream, ByteBuffer batch) {
        calls.checkCancelled();
        while (!window.hasRoom(batch.remaining())) {
            awaitResult(stream);
        }
        stream.send(
                window.add(batch)
                        .request()
                        .setTopic(topic.name())
                        .setTopicId(Uuids.bytes(topic.id()))
                        .setPartition(partition)
                        .build(),
                batch);
    }

    private void awaitResult(ImportStream stream) {
        ProblemException.throwIfPresent(window.answered(nextResult(stream))
                .map(failed -> failed.needsResend() ? ServerProblems.retryable(failed.problem()) : failed.problem()));
    }

    private static AppendResult nextResult(ImportStream stream) {
        try {
            while (true) {
                switch (stream.take(TimeUnit.SECONDS.toNanos(ClusterCalls.ATTEMPT_SECONDS))
                        .orElseThrow(PartitionCopy::unanswered)) {
                    case ImportStream.Answered(var result) -> {
                        return result;
                    }
                    case ImportStream.Ended(var failure) -> throw failure;
                    case ImportStream.Opened _, ImportStream.Draining _ -> {}
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unanswered();
        }
    }

    private static ProblemException unanswered() {
        return new ProblemException(
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, "an append got no answer"));
    }

    private static ImportWindow windowAt(long position) {
        return new ImportWindow(position, IN_FLIGHT_MAX, IN_FLIGHT_BYTES_MAX);
    }
}
