package io.weirlog.server.http;

import io.weirlog.server.partition.RecordCodec;
import io.weirlog.v1.ConsumerServiceGrpc.ConsumerServiceBlockingStub;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Searches partitions of a topic forwards. It ends when it has used its time or its bytes, or when each partition has
/// reached its end or records that are too new for the result.
final class RecordSearch {
    private static final int FETCH_BYTES = JsonCalls.FETCH_BYTES_MAX;
    private static final int PARTITION_BYTES_MIN = 16 << 10;
    static final long SCANNED_BYTES_MAX = 32L << 20;
    static final long NANOS_MAX = Duration.ofSeconds(2).toNanos();
    /// The wait for records that exist but cannot be read yet, because their leader is new.
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Function<Duration, ConsumerServiceBlockingStub> consumer;
    private final String topic;
    private final Isolation isolation;
    private final RecordView view;
    private final RecordFilter filter;
    private final FoundRecords found;
    private final LongConsumer memory;
    private final long earlierDecodingNanos;

    /// The next offset to search in each partition.
    private final SortedMap<Integer, Long> positions;
    /// The partitions that may have more records. One that made progress moves to the end, so that none starves.
    private final SequencedSet<Integer> unread;
    /// Partitions that cannot be read now, each with the reason.
    private final SortedMap<Integer, Problem> problems;

    /// The offsets before which the search ends; empty: at the ends of the logs.
    private final Map<Integer, Long> ends;

    private final Map<Integer, Scanned> scannedByPartition = new HashMap<>();
    /// Whether a partition was left before its end, because the result has no room for its later records.
    private boolean cut;

    /// How many partitions a response has room for. A page costs it a whole batch, however little of it is wanted.
    private int partitionsMax = FETCH_BYTES / PARTITION_BYTES_MIN;

    private long deletedOffsets;
    private long scannedBytes;
    /// The part of `scannedBytes` that decoding has added.
    private long decodedBytes;

    /// The records of one partition that were looked at, and the time of the first.
    record Scanned(long records, long firstMillis) {}

    RecordSearch(
            SearchCalls.Scope scope, SearchCalls.Beginnings beginnings, Map<Integer, Long> ends, FoundRecords found) {
        this.consumer = scope.consumer();
        this.ends = ends;
        this.topic = scope.topic();
        this.isolation = scope.isolation();
        this.positions = new TreeMap<>(beginnings.positions());
        this.unread = new LinkedHashSet<>(positions.keySet());
        this.problems = new TreeMap<>(beginnings.problems());
        this.filter = scope.filter();
        this.view = scope.view();
        this.earlierDecodingNanos = view.decodingNanos();
        this.found = found;
        this.memory = scope.memory();
    }

    /// @param wait how long to wait for a first record if all partitions are at their ends
    RecordSearch run(Duration wait) {
        long deadlineNanos = System.nanoTime() + NANOS_MAX;
        var waits = !wait.isZero();
        while (scannedBytes < SCANNED_BYTES_MAX && System.nanoTime() - deadlineNanos < 0 && !unread.isEmpty()) {
            var moved = fetch(Duration.ZERO);
            if (waits && unread.isEmpty() && scannedByPartition.isEmpty()) {
                waits = false;
                unread.addAll(positions.keySet());
                unread.removeAll(problems.keySet());
                fetch(wait);
            } else if (!moved) {
                if (HttpCaller.current().hasLeft()) {
                    break; // The pause would not wait.
                }
                fetch(PAUSE);
            }
        }
        return this;
    }

    /// @return whether the search made progress
    private boolean fetch(Duration wait) {
        if (unread.isEmpty()) {
            return false;
        }
        var request = FetchRequest.newBuilder()
                .setIsolation(isolation)
                .setMinBytes(wait.isZero() ? 0 : 1)
                .setMaxBytes(FETCH_BYTES)
                .setMaxWait(RecordsJson.proto(wait));
        // One partition must not fill the response with records that lie past its end, or that older ones replace.
        int shares = Math.min(partitionsMax, unread.size());
        for (var partition : unread) {
            request.addPartitions(FetchPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setMaxBytes(FETCH_BYTES / shares)
                    .setMaxRecords(recordsMax(partition))
                    .setOffset(position(partition)));
        }
        var answers =
                ChargedResponses.fetch(consumer.apply(wait), request.build()).getPartitionsList();
        long served = answers.stream()
                .filter(one -> one.getRecords().getRecordsCount() > 0)
                .count();
        var moved = false;
        for (var fetched : answers) {
            var hasMoved = fetched.hasProblem() ? failed(fetched) : take(fetched, served > 0);
            if (!hasMoved && served > 0 && 2 * served < shares) {
                partitionsMax = (int) served;
            }
            moved |= hasMoved;
        }
        found.charge(memory);
        return moved;
    }

    /// Returns how many of a partition's records the search can use, and one more that shows where it continues.
    private int recordsMax(int partition) {
        long offsets = ends.getOrDefault(partition, Long.MAX_VALUE) - position(partition);
        return Math.clamp(filter.takesAll() ? Math.min(offsets, found.room()) : offsets, 0, Integer.MAX_VALUE - 1) + 1;
    }

    private long position(int partition) {
        return positions.getOrDefault(partition, 0L);
    }

    /// Skips to the log start if the records were deleted meanwhile. Any other error ends the partition's search.
    private boolean failed(FetchedPartition fetched) {
        var partition = fetched.getPartition();
        var problem = fetched.getProblem();
        if (problem.getReason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
            long start = Long.parseLong(problem.getMetadataOrDefault("log_start_offset", "0"));
            if (start > position(partition)) {
                deletedOffsets += start - position(partition);
                positions.put(partition, start);
                return true;
            }
        }
        problems.put(partition, problem);
        unread.remove(partition);
        return true;
    }

    /// @param anyRecords whether the answer has records of any partition: these may have left no room for others, which
    ///     then look like empty ones
    private boolean take(FetchedPartition fetched, boolean anyRecords) {
        var partition = fetched.getPartition();
        long next = fetched.getNextOffset();
        long limit = ends.getOrDefault(partition, Long.MAX_VALUE);
        for (var stored : fetched.getRecords().getRecordsList()) {
            long millis = RecordCodec.millis(stored.getTimestamp());
            if (!found.keepsNewest() && found.excludes(partition, millis)) {
                cut = true;
                positions.put(partition, stored.getOffset());
                return unread.remove(partition);
            }
            if (stored.getOffset() >= limit || hasDecodedEnough()) {
                next = stored.getOffset();
                break;
            }
            scannedBytes += stored.getSerializedSize();
            var scanned = scannedByPartition.merge(
                    partition,
                    new Scanned(1, millis),
                    (before, _) -> new Scanned(before.records + 1, before.firstMillis));
            var shown = view.of(stored);
            decodedBytes += shown.decodedBytes();
            scannedBytes += shown.decodedBytes();
            if (filter.takes(shown)) {
                found.add(new FoundRecords.Found(partition, shown, scanned.records - 1));
                if (shown.decodedBytes() > 0) {
                    found.charge(memory);
                }
            }
        }
        var moved = next > position(partition);
        positions.put(partition, next);
        long end = isolation == Isolation.ISOLATION_READ_COMMITTED
                ? fetched.getLastStableOffset()
                : fetched.getHighWatermark();
        if (next >= limit || (next >= end && (fetched.getHighWatermark() > 0 || !anyRecords))) {
            return unread.remove(partition);
        }
        if (moved) {
            unread.remove(partition);
            unread.add(partition);
        }
        return moved;
    }

    /// A few bytes may become much JSON, so the size of a fetch does not bound the work on its records.
    private boolean hasDecodedEnough() {
        return decodedBytes >= SCANNED_BYTES_MAX || view.decodingNanos() - earlierDecodingNanos >= NANOS_MAX;
    }

    /// Returns whether a partition was read to its end.
    boolean hasFinished(int partition) {
        return !unread.contains(partition) && !problems.containsKey(partition);
    }

    Optional<Scanned> scanned(int partition) {
        return Optional.ofNullable(scannedByPartition.get(partition));
    }

    long scannedBytes() {
        return scannedBytes;
    }

    /// Returns whether no partition was left for lack of time.
    boolean isComplete() {
        return unread.isEmpty();
    }

    SortedMap<Integer, Problem> problems() {
        return problems;
    }

    /// Returns the result of a search for the oldest records. Those from a dropped one on belong to the next search.
    SearchResult result() {
        var next = new TreeMap<>(positions);
        long scanned = 0;
        for (var each : scannedByPartition.entrySet()) {
            var dropped = found.dropped(each.getKey());
            dropped.ifPresent(one -> next.put(each.getKey(), one.offset()));
            scanned += dropped.map(FoundRecords.Dropped::rank).orElse(each.getValue().records);
        }
        var atEnd = isComplete() && !cut && next.equals(positions);
        return new SearchResult(found, next, atEnd, scanned, deletedOffsets, problems);
    }
}
