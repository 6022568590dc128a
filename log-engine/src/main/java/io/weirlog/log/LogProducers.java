package io.weirlog.log;

import io.weirlog.common.Invariant;
import io.weirlog.log.SequenceCheckResult.Accepted;
import io.weirlog.record.RecordBatch;
import io.weirlog.wire.MirrorMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Keeps a log's producer table in step with the log, and restores it (P2). Owner thread only, unless noted.
///
/// The table always reflects the log end. The table at an offset is restored by loading the newest snapshot up to that
/// offset and replaying the batches after it.
final class LogProducers {
    /// A smaller snapshot takes one block of the disk, like each other file of a segment.
    private static final int SMALL_SNAPSHOT_BYTES = 4096;

    private final LogContext context;
    private final ProducerSnapshots snapshots;
    private final TransactionChecksums checksums;
    private final LogCharge charge;
    private ProducerTable table;

    /// See [ProducerTable#copiedEnd]. It is set before the batch is published.
    private volatile long copiedEnd;

    /// See [PartitionLog#settleBefore].
    private volatile long settledOffset;
    /// Whether the files still have producers that the table has forgotten.
    private boolean hasForgotten;
    /// The users who have lost producers that may still retry to a lack of heap, each with one such id.
    private final Map<String, Long> lost = new TreeMap<>();
    /// The first check for idle producers after the latest loss.
    private OptionalLong lacksSinceMillis = OptionalLong.empty();

    /// A part of the log to be read: a segment's first bytes, and the offset at which they end.
    record Part(Segment segment, int endPosition, long endOffset) {}

    LogProducers(LogContext context, ProducerSnapshots snapshots, TransactionChecksums checksums, ProducerTable table) {
        this.context = context;
        this.snapshots = snapshots;
        this.checksums = checksums;
        this.table = table;
        this.charge = new LogCharge(context.room(), context.identity().topic());
        tableReplaced();
    }

    private void tableReplaced() {
        settledOffset = 0;
        copiedEnd = table.copiedEnd();
        for (var idle : IdleTimes.read(context)) {
            if (idle.minutes() == IdleTimes.LOST) {
                lost.put(ProducerIdLayout.userOf(idle.producerId()), idle.producerId());
            } else {
                table.restore(idle);
            }
        }
        charge.follow(table);
        chargeReplayed();
    }

    LogCharge charge() {
        return charge;
    }

    /// Charges the table after batches that this log could not refuse. Its growth is undone if the heap is running out.
    private void chargeReplayed() {
        table.cacheHistory();
        long grownBytes = table.activeBytes() - charge.activeBytes();
        var hasCacheGrown = table.idleBytes() > charge.idleBytes();
        chargeTable();
        if (hasCacheGrown) {
            forgetCached();
        }
        long excessBytes = grownBytes > 0 ? context.room().excessBytes() : 0;
        if (excessBytes > 0) {
            forgetOldest(Math.min(grownBytes, excessBytes), false);
        }
    }

    private void chargeTable() {
        charge.producers(table.activeBytes(), table.idleBytes());
    }

    /// Forgets as many idle producers as the node has no room for.
    void forgetCached() {
        long bytes = context.room().producers().surplusIdleBytes();
        if (bytes > 0 && table.idleBytes() > 0) {
            int before = table.size();
            table.forgetCached(bytes);
            shrunkFrom(before);
        }
    }

    /// Returns the holder with the most active producers in this log.
    Optional<String> largestHolder() {
        return table.active().largestUser().map(charge::holderOf);
    }

    /// Makes the active producers smaller by `bytes`, at the cost of the users who have the most.
    void forgetOldest(long bytes, boolean onlyReplayed) {
        int before = table.size();
        long target = table.activeBytes() - bytes;
        for (long last = Long.MAX_VALUE; table.activeBytes() > target && table.activeBytes() < last; ) {
            last = table.activeBytes();
            var user = table.active().largestUser().orElse("");
            table.forgetOldest(user, last - target, onlyReplayed).ifPresent(id -> noteLoss(user, id));
        }
        shrunkFrom(before);
    }

    /// The note precedes any snapshot that lacks the producer, or a start would take its retry for a new batch.
    private void noteLoss(String user, long producerId) {
        lacksSinceMillis = OptionalLong.empty();
        if (lost.putIfAbsent(user, producerId) == null) {
            storeIdleTimes();
        }
    }

    /// Returns the limit that keeps a leader from making a batch's producer active, if there is one. A transaction's
    /// retry is always recognised, because a producer with an open transaction is never forgotten.
    Optional<String> limit(RecordBatch batch, ProducerAdmission admission) {
        var user = ProducerIdLayout.userOf(batch.producerId());
        var holder = charge.holderOf(user);
        if (lost.containsKey(user) && !batch.isTransactional() && admission.isOfNewProducer(batch)) {
            return Optional.of("a full heap has cost user '" + holder + "' some that may still retry, so this"
                    + " partition takes no unknown one for 15 minutes: reuse producers, or raise the heap (-Xmx)");
        }
        int more = admission.activated() + 1;
        long share = table.active().shareOf(user) + (batch.isTransactional() ? ProducerTable.TRANSACTIONAL_RESERVE : 0);
        return table.active().heldBy(user) + more > share
                ? Optional.of("user '" + holder + "' has filled their share of this partition, which is " + share
                        + " within 15 minutes: reuse producers")
                : context.room().producers().limit(holder, more, batch.baseSequence() != 0);
    }

    private void shrunkFrom(int producers) {
        hasForgotten |= table.size() < producers;
        chargeTable();
    }

    /// Whether a log that has grown by these bytes since its last copy of the producers should write another.
    boolean isWorthSnapshot(long grownBytes) {
        return table.snapshotBytes() <= Math.max(grownBytes, SMALL_SNAPSHOT_BYTES);
    }

    /// Keeps the next start from taking idle producers for active ones, or lost ones for new ones.
    void storeIdleTimes() {
        if (context.room().producers().storesIdleTimes()) {
            var entries = new ArrayList<>(table.idleTimes());
            lost.values().forEach(id -> entries.add(new IdleTimes.Entry(id, 0, IdleTimes.LOST)));
            IdleTimes.write(context, unsynced(), entries);
        }
    }

    /// Notes that recovery has left out forgotten producers, and has deleted the snapshot that lacked them.
    void markForgotten() {
        hasForgotten = true;
    }

    /// Writes a snapshot at the log end if producers were forgotten, so that no start brings them back.
    void storeForgotten(LogView view) throws IOException {
        if (hasForgotten) {
            snapshots.overwrite(view.logEndOffset(), table, view.active().baseOffset() == view.logEndOffset());
            hasForgotten = false;
            snapshots.prune(view);
        }
    }

    TransactionChecksums checksums() {
        return checksums;
    }

    ProducerAdmission admission(long endOffset) {
        return table.admission(endOffset);
    }

    /// P1: a batch that contradicts the table is never appended. The leader decides about unknown producers.
    void requireAccepted(RecordBatch batch) {
        var verdict = table.check(batch);
        Invariant.check(
                verdict instanceof Accepted || verdict instanceof SequenceCheckResult.UnknownProducer,
                "P1: a batch of producer %s was to be appended that is %s",
                batch.producerId(),
                verdict);
    }

    /// See [ProducerTable#take].
    Optional<AbortedTransaction> take(RecordBatch batch) {
        var aborted = table.take(batch);
        if (table.copiedEnd() != copiedEnd) {
            copiedEnd = table.copiedEnd();
        }
        return aborted;
    }

    /// Any thread may call it.
    void settleBefore(long offset) {
        settledOffset = offset;
    }

    /// See [PartitionLog#settledEnd]. Any thread may call it, after it has taken its view of the log.
    long settledEnd() {
        long settled = settledOffset;
        boolean mayBePromoted = context.config()
                .mirror()
                .filter(state -> state != MirrorMark.State.DEMOTED)
                .isPresent();
        return mayBePromoted && copiedEnd > settled ? settled : Long.MAX_VALUE;
    }

    /// See [ProducerTable#aborts].
    boolean aborts(RecordBatch batch) {
        return table.aborts(batch);
    }

    OptionalLong firstOpenTransaction() {
        return table.firstOpenTransaction();
    }

    /// Returns the start of the oldest transaction that was open at a segment's base, if that has a snapshot.
    OptionalLong firstOpenTransactionAt(long base) throws IOException {
        return snapshots.newest(base, base).stream()
                .flatMap(found -> found.entries().stream())
                .flatMapToLong(entry -> entry.transactionStart().stream())
                .min();
    }

    List<ProducerTable.Entry> entries() {
        return table.entries();
    }

    /// Bounds and charges the table after an append, even one that has failed halfway.
    ///
    /// @param isCopied whether the batches came from a leader
    void appended(boolean isCopied) {
        table.forgetSurplus();
        if (isCopied) {
            chargeReplayed();
        } else {
            chargeTable();
        }
    }

    /// Returns whether the idle times should be stored again.
    boolean forgetIdle(long nowMillis) {
        int before = table.size();
        long period = table.idleClockMillis() / LogRoom.IDLE_MILLIS;
        table.forgetIdle(nowMillis, context.config().producerExpirationMillis());
        shrunkFrom(before);
        if (!lost.isEmpty()) {
            lacksSinceMillis = OptionalLong.of(lacksSinceMillis.orElse(nowMillis));
            if (nowMillis - lacksSinceMillis.getAsLong() >= LogRoom.IDLE_MILLIS) {
                lost.clear();
                return true;
            }
        }
        return table.idleClockMillis() / LogRoom.IDLE_MILLIS > period;
    }

    /// Writes a snapshot of the table at the log end. The next sync makes it durable, and stores the checksums of the
    /// transaction indexes.
    void snapshot(LogView view) throws IOException {
        // An empty log without producers needs no snapshot.
        if (view.sizeBytes() > 0 || !table.isEmpty()) {
            snapshots.writeUnsynced(view.logEndOffset(), table);
        }
        checksums.storeLater(view);
    }

    /// Must be called before a segment becomes obsolete, because its batches then rebuild no snapshot (P2).
    void syncSnapshots() throws IOException {
        snapshots.sync();
    }

    /// The snapshot files that the next sync must cover. Any thread may use them.
    UnsyncedFiles unsynced() {
        return snapshots.unsynced();
    }

    void prune(LogView view) throws IOException {
        snapshots.prune(view);
    }

    /// Deletes the snapshots before the offset, after their segments were deleted.
    void removeBefore(long offset) throws IOException {
        snapshots.removeBefore(offset);
    }

    /// Restores the table at the offset where the log is about to be truncated, and deletes later snapshots. The
    /// deletion is as durable as the truncation: a crash in between causes a scan, which uses no snapshot beyond
    /// its start.
    void restoreAt(LogView view, long end) throws IOException {
        snapshots.removeAfter(end);
        table = tableAt(view, end);
        tableReplaced();
    }

    /// Durably replaces the table with another replica's producers.
    void replace(long end, List<ProducerTable.Entry> entries) throws IOException {
        table = ProducerTable.of(entries);
        tableReplaced();
        snapshots.replace(end, table);
    }

    ProducerTable tableAt(LogView view, long end) throws IOException {
        var parts = new ArrayList<Part>();
        for (var i = 0; i < view.segmentCount() && view.segment(i).baseOffset() < end; i++) {
            parts.add(new Part(view.segment(i), view.endPosition(i), view.endOffset(i)));
        }
        var base = parts.isEmpty() ? end : parts.getFirst().segment().baseOffset();
        return tableAt(snapshots, parts, base, end);
    }

    /// Writes the snapshots at both ends of a segment that is about to precede the log. The earlier one is derived
    /// from the later one, so that a replay from there forgets no producer (P2).
    ///
    /// @param spanning the aborted transactions that are open at `base`
    void snapshotFront(LogView view, long base, List<AbortedTransaction> spanning) throws IOException {
        var end = view.segment(0).baseOffset();
        var later = tableAt(view, end);
        var earlier = new TreeMap<Long, ProducerTable.Entry>();
        for (var producer : later.entries()) {
            (producer.last().filter(last -> last.lastOffset() >= base).isPresent()
                            ? StartingProducers.before(producer, base)
                            : Optional.of(producer.withoutTransaction()))
                    .ifPresent(entry -> earlier.put(entry.producerId(), entry));
        }
        for (var aborted : spanning) {
            var known = Optional.ofNullable(earlier.get(aborted.producerId()));
            earlier.put(
                    aborted.producerId(),
                    new ProducerTable.Entry(
                            aborted.producerId(),
                            known.map(ProducerTable.Entry::epoch).orElse((short) 0),
                            known.flatMap(ProducerTable.Entry::last),
                            0,
                            OptionalInt.empty(),
                            OptionalLong.of(aborted.firstOffset()),
                            List.of()));
        }
        snapshots.removeBefore(end);
        snapshots.write(end, later);
        snapshots.write(base, ProducerTable.of(List.copyOf(earlier.values())));
    }

    /// Replaces a segment's damaged transaction index.
    void repairTransactionIndex(LogView view, int segmentIndex) throws IOException {
        var parts = new ArrayList<Part>();
        for (var i = 0; i <= segmentIndex; i++) {
            parts.add(new Part(view.segment(i), view.endPosition(i), view.endOffset(i)));
        }
        new TransactionIndexRepair(context, snapshots, checksums).rebuild(parts);
        checksums.storeIfThereIsRoom(view);
    }

    /// Drops all producer state when the log is emptied.
    void clear() throws IOException {
        snapshots.removeAfter(-1);
        checksums.forget(0, Long.MAX_VALUE);
        table = new ProducerTable();
        copiedEnd = 0;
        charge.follow(table);
        chargeTable();
    }

    /// Rebuilds a log's producer table at an offset.
    ///
    /// @param parts all segments up to that offset
    /// @param base where the log's first segment begins
    static ProducerTable tableAt(ProducerSnapshots snapshots, List<Part> parts, long base, long end)
            throws IOException {
        var found = snapshots.newest(base, end);
        var from = found.map(ProducerSnapshots.Found::offset).orElse(base);
        var table = ProducerTable.of(found.map(ProducerSnapshots.Found::entries).orElse(List.of()));
        for (var i = 0; i < parts.size() && from < end; i++) {
            var isBefore = i + 1 < parts.size() && parts.get(i + 1).segment().baseOffset() <= from;
            if (!isBefore) {
                replay(parts.get(i), from, end, table);
            }
        }
        return table;
    }

    /// Whether a replay must validate a batch's CRC. A header that continues its producer's sequence is trusted, since
    /// a wrong id, epoch or sequence would not continue it. A batch that opens a transaction is always validated,
    /// because no marker would end the transaction of a wrong producer id.
    private static boolean mayBeDamaged(RecordBatch header, ProducerTable table) {
        return !header.isControl()
                && (table.opensTransaction(header)
                        || header.baseSequence() == 0
                        || !(table.check(header) instanceof Accepted));
    }

    /// Applies to the table a segment's batches that begin at `from` or later and before `end`.
    ///
    /// @return the transactions that they abort
    static List<AbortedTransaction> replay(Part part, long from, long end, ProducerTable table) throws IOException {
        var aborted = new ArrayList<AbortedTransaction>();
        try (var headers = new HeaderCursor(part.segment(), 0, part.endPosition(), part.endOffset())) {
            while (headers.next() && headers.header().baseOffset() < end) {
                if (headers.header().baseOffset() >= from) {
                    replay(headers, table).ifPresent(aborted::add);
                }
            }
        }
        return aborted;
    }

    /// Applies the cursor's batch to the table, and returns the transaction that it aborts.
    static Optional<AbortedTransaction> replay(HeaderCursor cursor, ProducerTable table) throws IOException {
        var header = cursor.header();
        if (!header.hasProducer()) {
            return Optional.empty();
        }
        if (mayBeDamaged(header, table)) {
            cursor.validateCrc();
        }
        var aborted = table.take(header.isControl() ? cursor.readBatch() : header);
        table.forgetSurplus();
        return aborted;
    }
}
