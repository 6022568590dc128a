package io.weirlog.server.http;

import com.google.gson.JsonObject;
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
import java.util.Objects;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// One search through partitions of a topic, from where they are to be read on: it ends when enough was found, when it
/// has taken its time, or at the end of all. Whoever wants more goes on from there.
final class RecordSearch {
    private static final int FETCH_BYTES = 1 << 20;
    private static final long SCANNED_BYTES_MAX = 32L << 20;
    private static final long NANOS_MAX = Duration.ofSeconds(2).toNanos();
    /// For records that are there and cannot be read yet, since their leader is new.
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Function<Duration, ConsumerServiceBlockingStub> consumer;
    private final String topic;
    private final Isolation isolation;
    private final Masks masks;
    private final RecordFilter filter;
    private final FoundRecords found;

    /// Of each partition, the first offset that was not searched yet.
    private final SortedMap<Integer, Long> positions;
    /// Partitions that may have more; those that had records last come last, so that each gets its turn.
    private final SequencedSet<Integer> unread;
    /// Partitions that cannot be read now, each with the reason.
    private final SortedMap<Integer, Problem> problems;

    private final Map<Integer, Long> scannedByPartition = new HashMap<>();
    private long scannedRecords;
    private long scannedBytes;

    /// @param consumer makes calls that may wait so long
    RecordSearch(
            Function<Duration, ConsumerServiceBlockingStub> consumer,
            SearchCalls.Scope scope,
            SearchCalls.Beginnings beginnings,
            RecordFilter filter,
            Masks masks,
            FoundRecords found) {
        this.consumer = consumer;
        this.topic = scope.topic();
        this.isolation = scope.isolation();
        this.positions = new TreeMap<>(beginnings.positions());
        this.unread = new LinkedHashSet<>(positions.keySet());
        this.problems = new TreeMap<>(beginnings.problems());
        this.filter = filter;
        this.masks = masks;
        this.found = found;
    }

    /// @param wait for a first record, if all partitions are at their ends
    RecordSearch run(Duration wait) throws HttpRefusal {
        long deadlineNanos = System.nanoTime() + NANOS_MAX;
        var waits = !wait.isZero();
        while (!found.isFull()
                && scannedBytes < SCANNED_BYTES_MAX
                && System.nanoTime() - deadlineNanos < 0
                && !unread.isEmpty()) {
            var moved = fetch(Duration.ZERO);
            if (waits && unread.isEmpty() && scannedRecords == 0) {
                waits = false;
                unread.addAll(positions.keySet());
                unread.removeAll(problems.keySet());
                fetch(wait);
            } else if (!moved) {
                fetch(PAUSE);
            }
        }
        if (scannedRecords == 0 && !problems.isEmpty() && problems.keySet().containsAll(positions.keySet())) {
            throw new HttpRefusal(Objects.requireNonNull(problems.get(problems.firstKey())));
        }
        return this;
    }

    /// @return whether the search has come any further
    private boolean fetch(Duration wait) {
        if (unread.isEmpty()) {
            return false;
        }
        var request = FetchRequest.newBuilder()
                .setIsolation(isolation)
                .setMinBytes(wait.isZero() ? 0 : 1)
                .setMaxBytes(FETCH_BYTES)
                .setMaxWait(RecordsJson.proto(wait));
        for (var partition : unread) {
            request.addPartitions(FetchPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setOffset(position(partition)));
        }
        var answers = consumer.apply(wait).fetch(request.build()).getPartitionsList();
        var anyRecords = answers.stream().anyMatch(one -> one.getRecords().getRecordsCount() > 0);
        var moved = false;
        for (var fetched : answers) {
            moved |= fetched.hasProblem() ? failed(fetched) : take(masks.of(fetched), anyRecords);
        }
        return moved;
    }

    private long position(int partition) {
        return positions.getOrDefault(partition, 0L);
    }

    /// What was deleted since is passed by.
    private boolean failed(FetchedPartition fetched) {
        var partition = fetched.getPartition();
        var problem = fetched.getProblem();
        if (problem.getReason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
            long start = Long.parseLong(problem.getMetadataOrDefault("log_start_offset", "0"));
            if (start > position(partition)) {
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
        for (var record : fetched.getRecords().getRecordsList()) {
            if (found.isFull()) {
                next = record.getOffset();
                break;
            }
            scannedRecords++;
            scannedByPartition.merge(partition, 1L, Long::sum);
            scannedBytes += record.getKey().size() + record.getValue().size();
            if (filter.takes(record)) {
                found.add(partition, record);
            }
        }
        var moved = next > position(partition);
        positions.put(partition, next);
        long end = isolation == Isolation.ISOLATION_READ_COMMITTED
                ? fetched.getLastStableOffset()
                : fetched.getHighWatermark();
        if (next >= end && (fetched.getHighWatermark() > 0 || !anyRecords)) {
            return unread.remove(partition);
        }
        if (moved) {
            unread.remove(partition);
            unread.add(partition);
        }
        return moved;
    }

    /// Whether every partition was read to its end, or has a problem.
    boolean isAtEnd() {
        return unread.isEmpty();
    }

    boolean hasScanned() {
        return scannedRecords > 0;
    }

    /// Whether a partition was readable and had fewer records than this.
    boolean hadFewer(int partition, long records) {
        return !problems.containsKey(partition) && scannedByPartition.getOrDefault(partition, 0L) < records;
    }

    /// @param leftOut partitions of the topic that are not searched
    JsonObject answer(int leftOut, boolean base64) {
        var json = new JsonObject();
        json.addProperty("topic", topic);
        json.add("records", found.json(base64));
        json.addProperty(
                "next",
                positions.entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + entry.getValue())
                        .collect(Collectors.joining(",")));
        json.addProperty("at_end", isAtEnd());
        json.addProperty("scanned_records", scannedRecords);
        if (leftOut > 0) {
            json.addProperty("left_out_partitions", leftOut);
        }
        if (!problems.isEmpty()) {
            var errors = new JsonObject();
            problems.forEach((partition, error) -> errors.add(partition.toString(), HttpErrors.error(error)));
            json.add("errors", errors);
        }
        return json;
    }
}
