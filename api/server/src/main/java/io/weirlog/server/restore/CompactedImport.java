package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.EmptyBatch;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.ObjectFooter;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.StartPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Copies one partition of a compacted topic from the store into its new log, at the same offsets. Batches without
/// records fill the gaps. Each attempt builds the same batches, so the leader recognises those that it has.
final class CompactedImport {
    private static final int IN_FLIGHT_MAX = 256;
    private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;
    private static final int DECOMPRESSED_BYTES_MAX = 256 << 20;

    private final ClusterCalls calls;
    private final TopicImage topic;
    private final int partition;
    private final Offset startOffset;
    private final Offset endOffset;

    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();

    /// Refusals may overtake earlier results, and only the first in the log's order names the cause.
    private final Map<Long, AppendResult> results = new HashMap<>();

    private long inFlightBytes;
    private long sentEnd;
    private long acknowledgedEnd;

    private record Sent(long end, int bytes) {}

    CompactedImport(ClusterCalls calls, TopicImage topic, int partition, Offset startOffset, Offset endOffset) {
        this.calls = calls;
        this.topic = topic;
        this.partition = partition;
        this.startOffset = startOffset;
        this.endOffset = endOffset;
    }

    /// @param progress receives the size of each batch
    void run(
            ObjectStore store,
            List<ArchivedObject> objects,
            Predicate<ObjectFooter.Block> isLost,
            LongConsumer progress) {
        acknowledgedEnd = logEnd();
        calls.retry(() -> copy(store, objects, isLost, progress), () -> acknowledgedEnd);
        if (startOffset.value() > 0
                && TopicConfigs.effective(topic.configs())
                        .list(TopicConfigs.CLEANUP_POLICY)
                        .contains("delete")) {
            var request = DeleteRecordsRequest.newBuilder();
            request.addPartitionsBuilder()
                    .setTopic(topic.name())
                    .setTopicId(Uuids.bytes(topic.id()))
                    .setPartition(partition)
                    .setOffset(startOffset.value());
            calls.call(
                    AdminServiceGrpc.getDeleteRecordsMethod(),
                    request.build(),
                    response -> Stream.of(response.getResults(0).getProblem()));
        }
    }

    private long logEnd() {
        var request = ListOffsetsRequest.newBuilder();
        request.addPartitionsBuilder()
                .setTopic(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartition(partition)
                .getPositionBuilder()
                .setLatest(StartPosition.Latest.getDefaultInstance());
        return calls.call(
                        ConsumerServiceGrpc.getListOffsetsMethod(),
                        request.build(),
                        response -> Stream.of(response.getOffsets(0).getProblem()))
                .getOffsets(0)
                .getOffset();
    }

    private long copy(
            ObjectStore store,
            List<ArchivedObject> objects,
            Predicate<ObjectFooter.Block> isLost,
            LongConsumer progress)
            throws IOException {
        inFlight.clear();
        results.clear();
        inFlightBytes = 0;
        sentEnd = acknowledgedEnd;
        try (var stream = new AppendStream(calls.services())) {
            ArchivedBatches.read(
                    store,
                    partition,
                    objects,
                    new Offset(Math.max(sentEnd, startOffset.value())),
                    new ArchivedBatches.Visitor() {
                        @Override
                        public boolean skips(ObjectFooter.Block block) {
                            return isLost.test(block);
                        }

                        @Override
                        public void visit(int number, RecordBatch batch, long start) throws MalformedBatchException {
                            if (batch.baseOffset() < sentEnd) {
                                throw RestoreProblems.refused(
                                        "the backup has changed since the restore began: delete the topic and restore it again");
                            }
                            fillGap(stream, batch.baseOffset());
                            send(stream, importable(batch, start));
                            progress.accept(batch.sizeBytes());
                        }
                    });
            fillGap(stream, endOffset.value());
            while (!inFlight.isEmpty()) {
                awaitFirst(stream);
            }
        }
        return acknowledgedEnd;
    }

    /// Removes the producer, the delete horizon, and the records before `start`. Tombstones get a new horizon later.
    static ByteBuffer importable(RecordBatch batch, long start) throws MalformedBatchException {
        var bytes = batch.slice();
        if (batch.hasDeleteHorizon() || batch.baseOffset() < start) {
            var records = RecordReader.open(batch, DECOMPRESSED_BYTES_MAX);
            var rewriter = new BatchRewriter();
            boolean more = records.next();
            // The first record's time takes the horizon's place as the base timestamp.
            rewriter.start(batch, OptionalLong.of(records.createTimestampMillis()));
            for (; more; more = records.next()) {
                if (records.offset() >= start) {
                    rewriter.keep(records);
                }
            }
            bytes = rewriter.finish(batch);
        }
        bytes.putShort(BatchFormat.ATTRIBUTES_AT, (short)
                (batch.attributes() & ~(BatchFormat.TRANSACTIONAL_BIT | BatchFormat.DELETE_HORIZON_BIT)));
        RecordBatch.stampProducer(
                bytes, 0, BatchFormat.NO_PRODUCER_ID, BatchFormat.NO_PRODUCER_EPOCH, BatchFormat.NO_SEQUENCE);
        return bytes;
    }

    private void fillGap(AppendStream stream, long end) {
        while (sentEnd < end) {
            send(stream, EmptyBatch.of(sentEnd, Math.min(end, sentEnd + EmptyBatch.OFFSETS_MAX), new LeaderEpoch(0)));
        }
    }

    private void send(AppendStream stream, ByteBuffer batch) {
        calls.checkCancelled();
        while (inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
            awaitFirst(stream);
        }
        var sent = new Sent(RecordBatch.of(batch).nextOffset(), batch.remaining());
        stream.send(ProduceAppend.newBuilder()
                .setCorrelationId(sent.end)
                .setTopic(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartition(partition)
                .setImported(true)
                .setExpectedBaseOffset(sentEnd)
                .setBatch(ByteString.copyFrom(batch))
                .build());
        inFlight.add(sent);
        inFlightBytes += sent.bytes;
        sentEnd = sent.end;
    }

    private void awaitFirst(AppendStream stream) {
        var first = inFlight.remove();
        var result = results.remove(first.end);
        while (result == null) {
            var next = stream.nextResult();
            results.put(next.getCorrelationId(), next);
            result = results.remove(first.end);
        }
        if (result.hasFailure()) {
            var problem = result.getFailure().getProblem();
            // After an election a batch may reach the leader before its predecessor.
            boolean repeatable = result.getFailure().getOutcome() == AppendOutcome.APPEND_OUTCOME_UNKNOWN
                    || problem.getReason() == ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET;
            throw new ProblemException(repeatable ? ServerProblems.retryable(problem) : problem);
        }
        inFlightBytes -= first.bytes;
        acknowledgedEnd = first.end;
    }
}
