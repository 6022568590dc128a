package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.Record;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.partition.PartitionView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All that the leaders of one partition have had below their high watermarks. Compaction and deletions remove nothing
/// from this model. Only a loss does.
final class WatchedLog {
    private static final int BYTES_MAX = 1 << 20;

    final WatchedTopic topic;
    final int partition;
    /// The committed records that the partition has ever had, also the lost ones.
    final Set<Record> ever = new HashSet<>();

    final NavigableMap<Long, Entry> committed = new TreeMap<>();
    long start;
    long end;
    /// The end when the topic last became a copy.
    long copiedFrom;
    /// The latest start of any replica while the topic was no copy. Retention can take a follower ahead of its leader.
    long ownStart;
    /// The start when a forced promotion opened the topic. After a planned one, no start is too late.
    long openedStart = Long.MAX_VALUE;
    /// When a leader last began without some committed offsets; 0 if none has.
    long lostMillis;

    /// The transaction of each committed record that has one, by its offset.
    final NavigableMap<Long, Transaction> transactions = new TreeMap<>();
    /// What the markers of promotions have aborted, by the markers' offsets.
    final NavigableMap<Long, Abort> aborts = new TreeMap<>();

    private final TopicPartition id;
    /// The records of the open transactions, by their producers.
    private final Map<Long, List<Record>> open = new TreeMap<>();

    /// The records whose commit marker a leader has had above its high watermark.
    private final Set<Record> decided = new HashSet<>();

    private @Nullable SimLife leader;
    private int epoch = -1;
    /// The leader's log end at the last search for such markers; -1 if [#open] may have changed since.
    private long searchedEnd = -1;

    /// @param millis when the high watermark passed the record or its transaction's marker
    /// @param isTransactional whether a transaction of this site has written it
    record Entry(Record record, long millis, boolean isTransactional) {
        long offset() {
            return record.offset();
        }

        String key() {
            return text(record.key());
        }

        String value() {
            return text(record.value());
        }

        boolean isTombstone() {
            return record.value() == null;
        }

        @Override
        public String toString() {
            return "%s=%s at offset %d".formatted(key(), isTombstone() ? "(none)" : value(), offset());
        }

        private static String text(byte @Nullable [] bytes) {
            return bytes == null ? "" : new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /// Names a transaction within its site. A copied one has no number.
    record Transaction(long producerId, int number, boolean isCopied) {}

    record Abort(long producerId, long firstOffset, List<Entry> committed, List<Record> open) {}

    WatchedLog(WatchedTopic topic, int partition) {
        this.topic = topic;
        this.partition = partition;
        this.id = new TopicPartition(topic.id, partition);
    }

    boolean has(Entry entry) {
        var own = committed.get(entry.offset());
        return own != null && own.record().equals(entry.record());
    }

    /// Whether the log has the record in a transaction that has not ended there.
    boolean hasOpen(Entry entry) {
        return open.values().stream().anyMatch(records -> records.contains(entry.record()));
    }

    /// Whether a reader of committed records may have got the record.
    boolean hasOffered(Record record) {
        return ever.contains(record) || decided.contains(record);
    }

    /// Whether this log has lost the record, or has another one at its offset.
    boolean contradicts(Entry entry) {
        return !has(entry) && (ever.contains(entry.record()) || committed.containsKey(entry.offset()));
    }

    /// Returns the first record of this copy that its source contradicts. The copy no longer has what it deleted while
    /// it was the primary's log, and the other site never gets those records back if its failback has cut them.
    Optional<Entry> forkedFrom(WatchedLog source) {
        return committed.tailMap(Math.min(start, ownStart)).values().stream()
                .filter(source::contradicts)
                .findFirst();
    }

    /// Whether compaction may have removed the record.
    boolean isCompactable(Entry entry) {
        return topic.wasCompacted
                && (entry.isTombstone()
                        || committed.tailMap(entry.offset(), false).values().stream()
                                .anyMatch(later -> later.key().equals(entry.key())));
    }

    /// Returns the keys that have a value, with their latest records.
    Map<String, Record> table() {
        var table = new TreeMap<String, Record>();
        committed.values().forEach(entry -> table.put(entry.key(), entry.record()));
        table.values().removeIf(record -> record.value() == null);
        return table;
    }

    /// Catches up with a broker, after each of its events.
    void look(SimLife life) {
        var replica = life.view(id).orElse(null);
        if (replica instanceof PartitionView.Open opened && !topic.isCopy()) {
            ownStart = Math.max(ownStart, opened.start().value());
        }
        if (!(replica instanceof PartitionView.Leading view) || topic.site.rehearsals.isStale(id, view)) {
            return;
        }
        var watermark = view.highWatermark().value();
        if (view.epoch().value() < epoch && topic.isFrail()) {
            // A replaced leader that does not know it yet still commits alone, and the mirror may read from it.
            ever.addAll(read(life, view, watermark));
            return;
        }
        if (view.epoch().value() > epoch || (view.epoch().value() == epoch && !life.equals(leader))) {
            epoch = view.epoch().value();
            leader = life;
            searchedEnd = -1;
            cutTo(commonEnd(life, view));
        }
        if (watermark > end) {
            var from = Math.max(end, view.start().value());
            end = watermark;
            searchedEnd = -1;
            life.forEachBatch(view.log(), from, watermark, batch -> add(batch, from));
        }
        findDecided(life, view);
        if (view.start().value() > start) {
            var former = start;
            start = view.start().value();
            topic.site.listener.startMoved(this, former);
        }
    }

    /// A leader offers a transaction's records as soon as it has appended the marker, because the coordinator's
    /// decision is final by then. Only a producer's first marker ends its open transaction.
    private void findDecided(SimLife life, PartitionView.Leading view) {
        var logEnd = view.log().logEndOffset().value();
        if (open.isEmpty()
                || logEnd <= end
                || logEnd == searchedEnd
                || view.epoch().value() != epoch) {
            return;
        }
        searchedEnd = logEnd;
        var ended = new HashSet<Long>();
        life.forEachBatch(view.log(), Math.max(end, view.start().value()), logEnd, batch -> {
            if (batch.isControl() && ended.add(batch.producerId()) && commits(batch)) {
                decided.addAll(open.getOrDefault(batch.producerId(), List.of()));
            }
        });
    }

    private long commonEnd(SimLife life, PartitionView.Leading view) {
        var limit = Math.min(end, view.log().logEndOffset().value());
        return !topic.isFrail()
                ? limit
                : read(life, view, limit).stream()
                        .filter(record -> !has(new Entry(record, 0, false)))
                        .mapToLong(Record::offset)
                        .findFirst()
                        .orElse(limit);
    }

    private void cutTo(long offset) {
        if (offset < end) {
            check(
                    topic.isFrail() || topic.mayBeCut,
                    "Y7: %s has lost the offsets from %s to before %s",
                    this,
                    offset,
                    end);
            topic.site.world.count(topic.mayBeCut ? "mirror: tail cut" : "mirror: committed records lost");
            topic.site.world.say(() -> this + " loses the offsets from " + offset);
            for (var abort : aborts.tailMap(offset).values()) {
                abort.committed().forEach(entry -> committed.put(entry.offset(), entry));
                open.computeIfAbsent(abort.producerId(), _ -> new ArrayList<>()).addAll(abort.open());
            }
            aborts.tailMap(offset).clear();
            transactions.tailMap(offset).clear();
            committed.tailMap(offset).clear();
            open.values().forEach(records -> records.removeIf(record -> record.offset() >= offset));
            end = offset;
            lostMillis = topic.mayBeCut && !topic.isFrail() ? lostMillis : topic.site.nowMillis();
        }
    }

    private void add(RecordBatch batch, long from) {
        if (batch.isControl()) {
            var ended = open.remove(batch.producerId());
            if (ended != null && commits(batch)) {
                var transaction = new Transaction(
                        batch.producerId(), marker(batch).coordinatorEpoch(), CopiedMarker.isCopied(batch));
                ended.forEach(record -> transactions.put(record.offset(), transaction));
                ended.forEach(record -> commit(record, !transaction.isCopied()));
            }
            CopiedMarker.in(batch)
                    .ifPresent(marker -> marker.firstOffset()
                            .ifPresent(first -> abort(batch, first, ended == null ? List.of() : ended)));
            return;
        }
        for (var record : records(batch)) {
            if (record.offset() < from || record.offset() >= end) {
                continue;
            }
            if (batch.isTransactional()) {
                open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).add(record);
            } else {
                commit(record, false);
            }
        }
    }

    private void abort(RecordBatch marker, long first, List<Record> ended) {
        var entries = committed.tailMap(first).values().stream()
                .filter(entry -> Optional.ofNullable(transactions.get(entry.offset()))
                        .filter(transaction -> transaction.producerId() == marker.producerId())
                        .isPresent())
                .toList();
        entries.forEach(entry -> committed.remove(entry.offset()));
        aborts.put(marker.baseOffset(), new Abort(marker.producerId(), first, entries, ended));
        topic.site.listener.aborted(this, entries);
    }

    private void commit(Record record, boolean isTransactional) {
        var entry = new Entry(record, topic.site.nowMillis(), isTransactional);
        committed.put(record.offset(), entry);
        if (ever.add(record)) {
            topic.site.committed(this, entry);
        }
    }

    private static List<Record> read(SimLife life, PartitionView.Leading view, long upTo) {
        var records = new ArrayList<Record>();
        life.forEachBatch(view.log(), view.start().value(), upTo, batch -> records.addAll(records(batch)));
        records.removeIf(record -> record.offset() >= upTo);
        return records;
    }

    private static List<Record> records(RecordBatch batch) {
        try {
            return RecordReader.readAll(batch, BYTES_MAX);
        } catch (MalformedBatchException e) {
            throw new ClusterOracle.Violation("a log has a batch that cannot be read: " + e.getMessage());
        }
    }

    private static boolean commits(RecordBatch batch) {
        return marker(batch).outcome() == TransactionMarker.Outcome.COMMIT;
    }

    private static TransactionMarker marker(RecordBatch batch) {
        try {
            return TransactionMarker.decode(batch).orElseThrow();
        } catch (MalformedBatchException e) {
            throw new ClusterOracle.Violation("a log has a marker that cannot be read: " + e.getMessage());
        }
    }

    @Override
    public String toString() {
        return topic.name + "/" + partition + " in " + topic.site;
    }
}
