package io.weirlog.server.grpc.consume;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogSlice;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.ColdReadException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.Backlog;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads this broker's partitions for gRPC clients. Translates the results of [PartitionReads] to protobuf, and decodes
/// batches into plain records.
public final class PartitionReader {
    static final int FAILURES_LOGGED_PER_MINUTE_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    private final TopicLookup topics;
    private final PartitionReads reads;
    private final Executor executor;
    private final ReadProblems problems;
    private final BatchUnpacker unpacker;
    private final WorkMemory work;
    /// Limits the log lines, because clients retry the read of a damaged batch endlessly.
    private final LogRateLimiter logLimiter =
            new LogRateLimiter(FAILURES_LOGGED_PER_MINUTE_MAX, java.time.Duration.ofMinutes(1));

    PartitionReader(
            HeapAccount account,
            TopicLookup topics,
            PartitionReads reads,
            Executor executor,
            int decompressedBytesMax) {
        this.executor = executor;
        this.topics = topics;
        this.reads = reads;
        this.problems = new ReadProblems(topics, reads);
        this.unpacker = new BatchUnpacker(account, decompressedBytesMax);
        this.work = account.work();
    }

    /// Lowers the limit of a response whose records are decoded. Several such responses are on the heap at once, and
    /// without a lease, so each gets only a part of the heap that the node's state leaves.
    long decodedBytesMax(long bytesMax) {
        return Math.min(bytesMax, work.roomBytes() / (work.isTight() ? 16 : 8));
    }

    /// The parameters of a read from one partition.
    ///
    /// @param lastEpoch the leader epoch of the record before `from`, as the client gives it
    /// @param fromFollower whether a follower may serve the read
    /// @param epochReadFrom see [PartitionRead]
    record Wanted(
            String topic,
            TopicPartition id,
            long from,
            OptionalInt lastEpoch,
            boolean fromFollower,
            IsolationLevel isolation,
            OptionalLong epochReadFrom) {
        Wanted(
                String topic,
                TopicPartition id,
                long from,
                OptionalInt lastEpoch,
                boolean fromFollower,
                IsolationLevel isolation) {
            this(topic, id, from, lastEpoch, fromFollower, isolation, OptionalLong.empty());
        }
    }

    /// The result of one read.
    sealed interface Outcome {
        /// @param found the records that were read; the receiver must close their slice
        record Data(PartitionReadResult.Data found) implements Outcome {}

        record Failed(Problem problem) implements Outcome {}
    }

    /// @return an already completed future if the read succeeds; a problem may arrive later, on any thread
    CompletableFuture<Outcome> read(Wanted wanted, int maxBytes) {
        if (wanted.lastEpoch().orElse(0) < 0) {
            return CompletableFuture.completedFuture(new Outcome.Failed(ServerProblems.invalidRequest(
                    "`last_leader_epoch` is negative: " + wanted.lastEpoch().orElseThrow())));
        }
        return reads.read(partitionRead(wanted, maxBytes)).thenApply(outcome -> switch (outcome) {
            case PartitionReadResult.Data data -> new Outcome.Data(data);
            case PartitionReadResult.Refused(var refusal) ->
                new Outcome.Failed(problems.of(wanted.topic(), wanted.id(), wanted.from(), refusal));
        });
    }

    /// See [PartitionReads#readAtEnd].
    Optional<PartitionReadResult.Data> readAtEnd(Wanted wanted) {
        return wanted.lastEpoch().orElse(0) < 0 ? Optional.empty() : reads.readAtEnd(partitionRead(wanted, 1));
    }

    private static PartitionRead partitionRead(Wanted wanted, int maxBytes) {
        var lastEpoch = wanted.lastEpoch().isPresent()
                ? Optional.of(new LeaderEpoch(wanted.lastEpoch().getAsInt()))
                : Optional.<LeaderEpoch>empty();
        return new PartitionRead(
                        wanted.id(), wanted.from(), lastEpoch, maxBytes, wanted.isolation(), wanted.fromFollower())
                .withEpochReadFrom(wanted.epochReadFrom());
    }

    /// Brings a cursor's next records into the page cache, on another thread.
    CompletableFuture<Void> prefetch(Cursor cursor, int maxBytes) {
        var read = new PartitionRead(
                cursor.id, cursor.position, Optional.empty(), maxBytes, cursor.isolation, cursor.fromFollower);
        return CompletableFuture.completedFuture(read).thenAcceptAsync(reads::prefetch, executor);
    }

    /// The epoch of the record before `offset`, for the reader's next read; empty if that is not known.
    OptionalInt epochBefore(TopicPartition id, long offset) {
        return reads.epochBefore(id, offset)
                .map(epoch -> OptionalInt.of(epoch.value()))
                .orElseGet(OptionalInt::empty);
    }

    /// Returns the first offset in `[from, end)` that has the epoch of the last one. Epochs only grow, so it bisects.
    long firstInLastEpoch(TopicPartition id, long from, long end) {
        var epoch = epochBefore(id, end);
        long low = from;
        long high = end - 1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (epochBefore(id, middle + 1).equals(epoch)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// Returns how many offsets a reader is behind, as far as this broker knows.
    long lag(Cursor cursor) {
        var known =
                Math.max(cursor.highWatermark, reads.highWatermark(cursor.id).orElse(0));
        return cursor.unresolvedStart == null ? Math.max(0, known - cursor.position) - skipped(cursor, known) : 0;
    }

    /// Returns the offsets from the cursor up to `end` that failovers have skipped. A short range needs no lookup.
    long skipped(Cursor cursor, long end) {
        return OffsetGaps.mayInclude(end - cursor.position)
                ? PartitionGaps.of(topics.image(), cursor.id).skipped(cursor.position, end)
                : 0;
    }

    /// Looks up the time of each cursor's next record: at once if the page cache has them all, else on another thread.
    CompletableFuture<List<OptionalLong>> nextTimesMillis(List<Cursor> cursors) {
        var places = cursors.stream()
                .map(cursor -> Map.entry(cursor.id, cursor.position))
                .toList();
        try {
            return CompletableFuture.completedFuture(CachedReads.only(() -> timesMillis(places)));
        } catch (ColdReadException e) {
            return CompletableFuture.completedFuture(places).thenApplyAsync(this::timesMillis, executor);
        }
    }

    private List<OptionalLong> timesMillis(List<Map.Entry<TopicPartition, Long>> places) {
        return places.stream()
                .map(place -> reads.backlog(place.getKey(), place.getValue(), false)
                        .map(Backlog::firstMillis)
                        .orElseGet(OptionalLong::empty))
                .toList();
    }

    /// Reports damage in a slice that is sent encoded. A client that finds damage cannot report it, but reads there
    /// again. So the first read after a start or a seek is validated, and the repair need not wait for the
    /// scrubber.
    ///
    /// @return a problem if the first batch is damaged; the client may have sound batches before later damage
    Optional<Problem> validate(TopicPartition id, LogSlice slice, long firstOffset) {
        var endOffset = slice.nextOffset().value();
        var memory = DecodeBuffers.takeFixed(slice.length());
        OptionalInt damaged;
        try {
            var bytes = memory.nioBuffer(0, slice.length());
            var problem = copy(id, slice, bytes);
            if (problem.isPresent()) {
                return problem;
            }
            damaged = firstDamaged(bytes, firstOffset, endOffset);
        } finally {
            memory.release();
        }
        if (damaged.isPresent()) {
            reads.report(id, OffsetRange.of(firstOffset, Math.max(endOffset, firstOffset + 1)), Optional.empty());
        }
        return damaged.equals(OptionalInt.of(0)) ? Optional.of(problems.damaged(id)) : Optional.empty();
    }

    /// Fills an empty buffer with the slice and flips it, unless the read fails.
    Optional<Problem> copy(TopicPartition id, LogSlice slice, ByteBuffer target) {
        try {
            slice.copyTo(target);
            target.flip();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(problems.of(id, reads.refusal(id, e)));
        }
    }

    /// Returns the index of the first corrupt batch, if any.
    private static OptionalInt firstDamaged(ByteBuffer bytes, long firstOffset, long endOffset) {
        var batches = new CheckedBatches(bytes, firstOffset, endOffset);
        for (var position = 0; batches.hasNext(); position++) {
            try {
                var _ = batches.next();
            } catch (MalformedBatchException e) {
                return OptionalInt.of(position);
            }
        }
        return OptionalInt.empty();
    }

    /// How far the records were decoded, or the problem that prevented it.
    sealed interface Decoded {
        record Records(BatchDecoder.Progress progress) implements Decoded {}

        record Failed(Problem problem) implements Decoded {}
    }

    /// Adds the records of a slice from `firstOffset` on to the sink, as far as there is room.
    Decoded decode(
            TopicPartition id,
            LogSlice slice,
            AbortedBatches aborted,
            long firstOffset,
            BatchDecoder.Room room,
            RecordSink sink) {
        var memory = DecodeBuffers.takeFixed(slice.length());
        try {
            var bytes = memory.nioBuffer(0, slice.length());
            long endOffset = slice.nextOffset().value();
            var source = new BatchDecoder.Source(id, bytes, Optional.of(slice), aborted, firstOffset, endOffset);
            return decode(source, room, sink);
        } catch (UncheckedIOException e) {
            return new Decoded.Failed(problems.of(id, reads.refusal(id, Objects.requireNonNull(e.getCause()))));
        } finally {
            memory.release();
        }
    }

    Decoded decode(BatchDecoder.Source source, BatchDecoder.Room room, RecordSink sink) {
        var id = source.partition();
        long firstOffset = source.firstOffset();
        long endOffset = source.endOffset();
        try {
            return unpacker.decode(source, room, sink)
                    .<Decoded>map(Decoded.Records::new)
                    .orElseGet(
                            () -> new Decoded.Failed(ServerProblems.overloaded("memory for records to be unpacked")));
        } catch (MalformedBatchException e) {
            reads.report(id, OffsetRange.of(firstOffset, Math.max(endOffset, firstOffset + 1)), topics.leader(id));
            logLimiter
                    .take(System.nanoTime())
                    .ifPresent(leftOut -> LOG.error(
                            "a batch of {} at or after offset {} cannot be decoded; {} more such reads were not logged",
                            id,
                            firstOffset,
                            leftOut,
                            e));
            source.load(0, source.batches().limit());
            // An intact batch that cannot be decoded fails on every replica, so a repair would not help.
            return new Decoded.Failed(
                    firstDamaged(source.batches(), firstOffset, endOffset).isPresent()
                            ? problems.damaged(id)
                            : ServerProblems.logCorrupt("a batch at or after offset " + firstOffset
                                    + " cannot be decoded: " + e.getMessage()));
        }
    }

    long nowMillis() {
        return reads.nowMillis();
    }
}
