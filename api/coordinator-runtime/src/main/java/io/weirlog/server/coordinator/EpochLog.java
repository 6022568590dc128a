package io.weirlog.server.coordinator;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.log.PartitionLog;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// A coordinator's access to its partition's log during one leader epoch. The coordinator reads the log once to its
/// end, and is then its only writer. Used only in the coordinator's turns.
final class EpochLog {
    private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;
    private static final long APPEND_WAIT_MILLIS_MAX = 10_000;
    /// Longer than replicas take to acknowledge an append, unless one of them has stopped.
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /// Short enough to notice a stopped replica before the members that wait for it are overdue.
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// Records that wait for a shared append are flushed at this count or size, so a short turn can encode them.
    private static final int GATHERED_RECORDS_MAX = 2_000;

    private static final long GATHERED_BYTES_MAX = 256 << 10;

    private final Leadership leadership;
    private final PartitionLog log;
    private final CoordinatorPartitions partitions;

    private final Executor turns;
    private final Executor commits;
    private final Listener listener;
    /// The records that have not been handed to the partition yet.
    private final List<List<KeyedRecord>> gathered = new ArrayList<>();
    private long gatheredBytes;
    private Offset end;
    /// One past the last record that was handed to the partition.
    private Offset written;
    private Offset highWatermark = Offset.ZERO;
    private boolean isWatching;
    /// When the high watermark last advanced, or when it fell behind the log end.
    private long waitingSinceNanos;

    /// Called in the coordinator's turns.
    interface Listener {
        /// All records before `highWatermark` are committed in this epoch.
        void committed(Offset highWatermark);

        /// The log may no longer match the records that this coordinator appended.
        void lost(String why);
    }

    /// @param log the partition's log, valid while `leadership` lasts
    /// @param turns runs tasks sequentially until the coordinator ends
    /// @param commits as `turns`, for the tasks that report a commit
    EpochLog(
            Leadership leadership,
            PartitionLog log,
            Coordinators.Dependencies dependencies,
            Executor turns,
            Executor commits,
            Listener listener) {
        this.leadership = leadership;
        this.log = log;
        this.partitions = dependencies.partitions();
        this.turns = turns;
        this.commits = commits;
        this.listener = listener;
        this.end = log.logEndOffset();
        this.written = end;
        this.waitingSinceNanos = System.nanoTime();
    }

    /// One past the last record that was read or appended.
    Offset end() {
        return end;
    }

    /// Replays the records that are already in the log.
    ///
    /// @return false if the replayed state must be discarded, see [RecordBatches#read]
    boolean read(RecordBatches.Replay replay) throws IOException, MalformedBatchException {
        return RecordBatches.read(log, end, DECOMPRESSED_BYTES_MAX, replay);
    }

    /// Notifies the listener of each advance of the high watermark until it reaches the log end. This includes the
    /// replayed records, because answers depend on them too.
    void watch() {
        if (!isWatching && written.isAfter(highWatermark)) {
            isWatching = true;
            partitions.watch(leadership.partition(), highWatermark, () -> commits.execute(this::woken));
        }
    }

    /// Whether records wait for replicas, and nothing has been committed for a while.
    boolean isStalled() {
        return isWatching && System.nanoTime() - waitingSinceNanos >= STALL_NANOS;
    }

    /// As [#isStalled], but after a shorter time.
    boolean isLate() {
        return isWatching && System.nanoTime() - waitingSinceNanos >= LATE_NANOS;
    }

    long uncommittedRecords() {
        return end.value() - highWatermark.value();
    }

    private void woken() {
        switch (partitions.view(leadership.partition()).orElseGet(PartitionView.Closed::new)) {
            case PartitionView.Leading leading
            when leading.epoch().equals(leadership.epoch()) && leading.log() == log -> {
                isWatching = false;
                if (leading.highWatermark().isAfter(highWatermark)) {
                    highWatermark = leading.highWatermark();
                    waitingSinceNanos = System.nanoTime();
                }
                if (!written.isAfter(highWatermark)) {
                    flush();
                }
                listener.committed(highWatermark);
                watch();
            }
            case PartitionView.Leading _,
                    PartitionView.Following _,
                    PartitionView.Opening _,
                    PartitionView.Failed _,
                    PartitionView.Closed _ -> listener.lost("it no longer leads the partition");
        }
    }

    /// Appends the records of each part together, one part after the other.
    ///
    /// Appends do not wait for replicas, because they would then be refused while too few are in sync, or time out
    /// while one is slow. The high watermark shows which records are committed.
    ///
    /// @param shares whether the records wait while an earlier append is not committed, see
    ///     [CoordinatorKind#sharesAppends]
    void append(List<List<KeyedRecord>> parts, boolean shares) {
        gathered.addAll(parts);
        for (var part : parts) {
            end = new Offset(end.value() + part.size());
            gatheredBytes += RecordBatches.bytes(part);
        }
        if (!shares
                || !isWatching
                || end.value() - written.value() >= GATHERED_RECORDS_MAX
                || gatheredBytes >= GATHERED_BYTES_MAX) {
            flush();
        }
    }

    private void flush() {
        if (gathered.isEmpty()) {
            return;
        }
        if (!isWatching) {
            waitingSinceNanos = System.nanoTime();
        }
        var batches = RecordBatches.encode(gathered, partitions.wallMillis());
        gathered.clear();
        gatheredBytes = 0;
        batches.forEach(this::append);
        watch();
    }

    private void append(RecordBatches.Encoded encoded) {
        var expected = written;
        written = new Offset(written.value() + encoded.records());
        partitions.append(
                leadership.partition(),
                new AppendCommand(
                        Payload.of(encoded.batch()),
                        encoded.records(),
                        Acks.NONE,
                        Optional.of(expected),
                        Optional.of(leadership.epoch()),
                        false,
                        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(APPEND_WAIT_MILLIS_MAX),
                        this::appended,
                        Optional.empty(),
                        false,
                        Optional::empty));
    }

    /// Runs on any thread. A success needs no turn.
    private void appended(AppendResult result) {
        switch (result) {
            case AppendResult.Appended _ -> {}
            case AppendResult.Repeated _ -> lose("an append without a producer was taken for a duplicate");
            case AppendResult.NotAppended(var refusal) -> lose("an append was refused: " + refusal);
            case AppendResult.Unknown(var cause, var message) ->
                lose("an append has an unknown result: " + cause + ", " + message);
        }
    }

    private void lose(String why) {
        turns.execute(() -> listener.lost(why));
    }
}
