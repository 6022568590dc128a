package io.weirlog.server.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Reads the records of leased ranges at any broker. Small ranges read ahead into a [RecordCache], one read at a time
/// for each partition; otherwise each job would unpack its whole batch. Thread-safe.
public final class LeasedRecords {
    private static final int AHEAD_BYTES_MIN = 16 << 10;
    private static final int AHEAD_BYTES_MAX = 256 << 10;
    /// A range of at least this size is read directly, without read-ahead.
    private static final int UNCACHED_BYTES = 64 << 10;
    private static final int READ_BYTES_MAX = 4 << 20;
    private static final long SHARED_READ_SECONDS_MAX = 5;

    private static final long RETRY_MILLIS = 20;
    private static final int RETRIES_MAX = 10;

    private final Source source;
    private final RecordCache cache;
    private final Map<TopicPartition, CompletableFuture<RecordChunk>> inFlight = new ConcurrentHashMap<>();

    /// The replicas of partitions.
    public interface Source {
        /// Blocks, and returns a chunk that begins at `from` and ends after it.
        ///
        /// @param epoch the replica must have reached this leader epoch
        /// @throws ProblemException if that cannot be read now
        RecordChunk read(TopicPartition partition, long from, LeaderEpoch epoch, int bytesMax, ArchiveWait wait);

        /// Blocks, and returns the offset up to which the chunk can have records of an earlier epoch.
        ///
        /// @throws ProblemException if that is not known now
        EpochEnd endOfEpoch(TopicPartition partition, LeaderEpoch epoch, RecordChunk chunk);

        boolean hasLeader(TopicPartition partition);
    }

    /// @param current the leader epoch of the replica that has answered
    public record EpochEnd(long offset, LeaderEpoch current) {}

    /// @param nextOffset where the read ended; earlier offsets of the range without a record are gone
    public record Read(List<ConsumedRecord> records, long nextOffset) {}

    public LeasedRecords(HeapAccount account, Source source, long cacheBytes, LongSupplier nanoTime) {
        this.source = source;
        this.cache = new RecordCache(account, cacheBytes, nanoTime);
    }

    /// Blocks, and reads the range from its start. The result ends early at `bytesMax` or before a failure.
    ///
    /// @param bytesMax is exceeded by the first record if necessary
    /// @throws ProblemException if the start cannot be read now
    public Read read(LeasedRange range, long bytesMax, ArchiveWait wait) {
        var records = new ArrayList<ConsumedRecord>(range.count());
        long next = range.start().value();
        long end = range.end().value();
        long bytes = 0;
        while (next < end) {
            RecordChunk chunk;
            try {
                long recordBytes = records.isEmpty() ? range.bytes() / range.count() : bytes / records.size();
                chunk = chunk(range, next, recordBytes, wait);
            } catch (ProblemException e) {
                if (next == range.start().value()) {
                    throw e;
                }
                break;
            }
            for (var record : chunk.records().subList(chunk.indexOf(next), chunk.indexOf(end))) {
                bytes += record.getSerializedSize();
                if (bytes > bytesMax && !records.isEmpty()) {
                    return new Read(records, record.getOffset());
                }
                records.add(record);
            }
            next = Math.min(end, chunk.end());
        }
        return new Read(records, next);
    }

    private RecordChunk chunk(LeasedRange range, long from, long recordBytes, ArchiveWait wait) {
        var partition = range.partition();
        long wantedBytes = (range.end().value() - from) * Math.max(1, recordBytes);
        // Try a shared read twice, because another worker's read may end before `from`.
        for (int round = 0; ; round++) {
            var cached = cache.find(partition, from, range.epoch());
            if (cached.isPresent()) {
                return cached.get();
            }
            // Retried jobs are scattered, so reading ahead would not help them.
            if (Math.max(wantedBytes, range.bytes()) >= UNCACHED_BYTES || range.attempt() > 1 || round == 2) {
                var found = fetch(range, from, (int) Math.min(READ_BYTES_MAX, wantedBytes + wantedBytes / 8), wait);
                // A truncation is never cached or shared, because an unclean election can bring the records back.
                return from < found.end()
                        ? found
                        : new RecordChunk(from, range.end().value(), List.of(), range.epoch());
            }
            var own = new CompletableFuture<RecordChunk>();
            var other = inFlight.putIfAbsent(partition, own);
            var chunk = other == null ? readAhead(range, from, recordBytes, own, wait) : await(other);
            if (chunk.start() <= from && from < chunk.end() && range.epoch().equals(chunk.epoch())) {
                return chunk;
            }
        }
    }

    private RecordChunk readAhead(
            LeasedRange range, long from, long recordBytes, CompletableFuture<RecordChunk> shared, ArchiveWait wait) {
        var partition = range.partition();
        try {
            int bytes = Math.clamp(cache.shareBytes(), AHEAD_BYTES_MIN, AHEAD_BYTES_MAX);
            // Workers arrive in any order, so also read the offsets just before this one: they will be requested soon.
            long cachedEnd = cache.end(partition).orElse(from);
            long start = cachedEnd < from && from - cachedEnd < bytes / 2 / Math.max(1, recordBytes) ? cachedEnd : from;
            var chunk = fetch(range, start, bytes, wait);
            if (start < from || chunk.end() > range.end().value()) {
                cache.add(partition, chunk);
            }
            inFlight.remove(partition);
            shared.complete(chunk);
            return chunk;
        } catch (RuntimeException | OutOfMemoryError e) {
            inFlight.remove(partition);
            shared.completeExceptionally(e);
            throw e;
        }
    }

    /// Waits briefly for a new leader to become ready. A failed read would pause the partition for much longer.
    private RecordChunk fetch(LeasedRange range, long from, int bytesMax, ArchiveWait wait) {
        for (int retries = 0; ; retries++) {
            try {
                return fetchOnce(range, from, bytesMax, wait);
            } catch (ProblemException e) {
                var reason = e.problem().getReason();
                boolean leaderChanges =
                        (reason == ErrorReason.ERROR_REASON_NO_LEADER || reason == ErrorReason.ERROR_REASON_NOT_LEADER)
                                && source.hasLeader(range.partition());
                if (!leaderChanges || retries == RETRIES_MAX || wait.millisLeft() <= RETRY_MILLIS) {
                    throw e;
                }
                Timers.completeOnTimeout(new CompletableFuture<Boolean>(), true, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }

    /// Returns a chunk that ends before the records of later epochs, and so may be empty. After an unclean election
    /// those may have the offsets of leased records, and may be aborted (Q4).
    private RecordChunk fetchOnce(LeasedRange range, long from, int bytesMax, ArchiveWait wait) {
        var chunk = source.read(range.partition(), from, range.epoch(), bytesMax, wait);
        if (chunk.epoch().equals(range.epoch())) {
            return chunk;
        }
        var epochEnd = source.endOfEpoch(range.partition(), range.epoch(), chunk);
        // The epoch may end later in another leader's log than in the one that the chunk came from.
        if (!epochEnd.current().equals(chunk.epoch())) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_NO_LEADER, "the partition's leader has changed during the read"));
        }
        long end = Math.clamp(epochEnd.offset(), from, chunk.end());
        return new RecordChunk(from, end, chunk.records().subList(0, chunk.indexOf(end)), range.epoch());
    }

    private static RecordChunk await(CompletableFuture<RecordChunk> shared) {
        try {
            return shared.copy()
                    .orTimeout(SHARED_READ_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ProblemException refused
                    ? refused
                    : new ProblemException(ServerProblems.storageFailed("a read of it has not succeeded in time"));
        }
    }
}
