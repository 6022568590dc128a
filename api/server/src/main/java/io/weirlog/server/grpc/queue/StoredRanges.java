package io.weirlog.server.grpc.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.log.LogSlice;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordReader;
import io.weirlog.server.network.SlicePayload;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ReceiptRange;
import io.weirlog.v1.WorkRange;
import io.weirlog.v1.WorkResponse;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Turns leased ranges into the stored batches of this broker's replicas, without rebuilding their records.
/// Thread-safe.
///
/// It serves only the common case. Missing, damaged and remote records are left to [JobDelivery], and so are compressed
/// ones, whose size in the worker's memory is unknown.
final class StoredRanges {
    /// Shorter ranges are cheaper as single jobs from the cache of records.
    private static final int JOBS_PER_RANGE_MIN = 16;
    /// Bounds the bytes sent for each byte of jobs, because the batches at a range's ends hold other records too.
    private static final int OVERHEAD_FACTOR_MAX = 3;
    /// The tags and lengths around one range and its batches.
    private static final int FRAMING_BYTES = 12;

    private final TopicLookup topics;
    private final PartitionReads reads;
    private final BufferSource buffers;

    StoredRanges(TopicLookup topics, PartitionReads reads, BufferSource buffers) {
        this.topics = topics;
        this.reads = reads;
        this.buffers = buffers;
    }

    static boolean areWorthwhile(List<LeasedRange> ranges) {
        return ranges.stream().mapToLong(LeasedRange::count).sum() >= (long) JOBS_PER_RANGE_MIN * ranges.size();
    }

    /// Blocks, and returns a response with all of the jobs, or empty. The caller closes the response.
    Optional<Framed<WorkResponse>> read(String queue, List<LeasedRange> ranges, long bytesMax, CallRights rights) {
        long jobBytes = ranges.stream().mapToLong(LeasedRange::bytes).sum();
        var reading = new Reading(queue, Math.min(bytesMax, OVERHEAD_FACTOR_MAX * jobBytes));
        var whole = false;
        try {
            whole = ranges.stream()
                    .allMatch(range -> topics.image()
                            .topic(range.partition().topicId())
                            .filter(topic ->
                                    rights.currentReadRefusal(topic.name()).isEmpty()
                                            && reading.add(range, topic.name()))
                            .isPresent());
            return whole ? Optional.of(new Framed<>(reading.response.build(), reading.payloads)) : Optional.empty();
        } finally {
            if (!whole) {
                reading.payloads.forEach(Payload::close);
            }
        }
    }

    private final class Reading {
        private final String queue;
        private final WorkResponse.Builder response = WorkResponse.newBuilder();
        private final List<Payload> payloads = new ArrayList<>();
        private long bytesLeft;

        Reading(String queue, long bytesMax) {
            this.queue = queue;
            this.bytesLeft = bytesMax;
        }

        boolean add(LeasedRange range, String topic) {
            long end = range.end().value();
            for (long next = range.start().value(); next < end; ) {
                int bytes = Math.clamp(range.bytes() / range.count() * (end - next), 1, Integer.MAX_VALUE);
                var read = new PartitionRead(
                        range.partition(), next, Optional.empty(), bytes, IsolationLevel.READ_UNCOMMITTED, true);
                if (!(reads.readNow(read).outcome() instanceof PartitionReadResult.Data found)) {
                    return false;
                }
                var slice = found.slice();
                payloads.add(new SlicePayload(slice));
                long to = Math.min(end, slice.nextOffset().value());
                var part = WorkRange.newBuilder()
                        .setReceipts(ReceiptRange.newBuilder()
                                .setFirst(range.receipt(queue, new Offset(next)).toBytes())
                                .setCount((int) (to - next)))
                        .setTopic(topic)
                        .setPartition(range.partition().partition())
                        .setBaseOffset(next)
                        .setAttempt(range.attempt())
                        .build();
                bytesLeft -= (long) FRAMING_BYTES + part.getSerializedSize() + slice.length();
                if (to <= next || bytesLeft < 0 || !hasAll(slice, next, to, range.epoch())) {
                    return false;
                }
                response.addRanges(part);
                next = to;
            }
            return true;
        }
    }

    /// Whether the slice has a sound record at each offset. Damage that only the worker found would cost the jobs an
    /// attempt. The epoch proves that these are the leased records, whichever replica has them (Q4).
    private boolean hasAll(LogSlice slice, long from, long to, LeaderEpoch epoch) {
        var memory = buffers.take(slice.length());
        try {
            slice.copyTo(memory.buffer());
            var batches = new CheckedBatches(
                    memory.buffer().flip(), from, slice.nextOffset().value());
            long next = from;
            while (next < to && batches.hasNext()) {
                var batch = batches.next();
                if (batch.leaderEpoch() != epoch.value()
                        || batch.isControl()
                        || !batch.compression().equals(Optional.of(Compression.NONE))) {
                    return false;
                }
                for (var reader = RecordReader.open(batch, slice.length()); reader.next(); ) {
                    next += reader.offset() == next ? 1 : 0;
                }
            }
            return next >= to;
        } catch (IOException | MalformedBatchException e) {
            // The caller falls back to reading single jobs, which hits the same error and reports it.
            return false;
        } finally {
            memory.release().run();
        }
    }
}
