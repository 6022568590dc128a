package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// One partition of a queue: its cursor, the open records before the cursor, and the offered records after it.
final class Source {
    /// The order in which takes visit sources: by priority, then the one that was served longest ago.
    static final Comparator<Source> SERVING_ORDER = (one, other) -> {
        int order = one.priority != other.priority
                ? Integer.compare(other.priority, one.priority)
                : Long.compare(one.turn, other.turn);
        return order != 0 ? order : one.partition.compareTo(other.partition);
    };

    private static final Comparator<Slot.Span> BY_KEY =
            Comparator.comparingLong(Slot.Span::keyHash).thenComparingLong(Slot.Span::start);

    private final String queue;
    private final TopicPartition partition;
    private final Rules rules;
    /// The queue's sources that may have records for a take. A source adds itself; a take removes those that have none.
    private final Set<Source> candidates;

    private final NavigableMap<Long, OpenSlot> slots = new TreeMap<>();
    private final NavigableMap<Long, OpenSlot> ready = new TreeMap<>();
    /// The ready slots that must run alone; they are not in `ready`.
    private final NavigableMap<Long, OpenSlot> suspects = new TreeMap<>();

    private final NavigableSet<Slot.Span> keyed = new TreeSet<>(BY_KEY);
    private final SourcePages pages = new SourcePages();
    private final Lookahead lookahead;
    private final JobCounts jobCounts;
    private Cursor cursor;
    private String topic = "";
    private int priority;
    private long turn;
    /// The number of consecutive takes that retries filled before any new job was leased.
    private long crowdedTakes;

    private boolean ofDeadTopic;
    private boolean isFilling;
    private long readyRecords;
    private long readyOrBlockedRecords;
    private long leasedRecords;
    private long waitingRecords;
    private long pendingRecords;
    private long dyingRecords;
    private long suspectRecords;

    private final FailedReads failedReads = new FailedReads(this);

    Source(WorkQueue queue, TopicPartition partition, Cursor cursor) {
        this.queue = queue.name();
        this.partition = partition;
        this.cursor = cursor;
        this.rules = queue.rules();
        this.candidates = queue.candidates();
        this.lookahead = new Lookahead(queue.memory());
        this.jobCounts = new JobCounts(queue, this);
    }

    TopicPartition partition() {
        return partition;
    }

    Cursor cursor() {
        return cursor;
    }

    /// The first offset that was never opened, apart from [#singles].
    long offset() {
        return cursor.position().offset();
    }

    /// The first offset that is not finished.
    long start() {
        return Math.min(offset(), firstOpen().map(Slot.Span::start).orElse(offset()));
    }

    List<Long> singles() {
        return cursor.marks().singles();
    }

    /// One past the last offset that may be open.
    long reach() {
        return singles().isEmpty() ? offset() : Math.max(offset(), singles().getLast() + 1);
    }

    Lookahead lookahead() {
        return lookahead;
    }

    JobCounts jobCounts() {
        return jobCounts;
    }

    long suspectRecords() {
        return suspectRecords;
    }

    SourcePages pages() {
        return pages;
    }

    /// The records that have slots and are not with a worker.
    long idleRecords() {
        return readyOrBlockedRecords + waitingRecords + dyingRecords;
    }

    int priority() {
        return priority;
    }

    boolean ofDeadTopic() {
        return ofDeadTopic;
    }

    String topic() {
        return topic;
    }

    void setRole(String name, int newPriority, boolean dead) {
        topic = name;
        candidates.remove(this);
        priority = newPriority;
        ofDeadTopic = dead;
        candidates.add(this);
    }

    void setFilling(boolean filling) {
        isFilling = filling;
    }

    /// Whether a restore may import the queue's progress again, and so repeat the jobs that ran meanwhile. Leaders
    /// offer nothing during a restore, but do during a migration.
    boolean awaitsRestore() {
        return isFilling && lookahead.end().isEmpty();
    }

    /// Moves the source behind the others of its priority.
    void served(long leaseNumber) {
        candidates.remove(this);
        turn = leaseNumber;
        candidates.add(this);
    }

    long crowdedTakes() {
        return crowdedTakes;
    }

    void setCrowded(boolean crowded) {
        crowdedTakes = crowded ? crowdedTakes + 1 : 0;
    }

    void store(Cursor changed, Changes changes) {
        cursor = StartOffsets.carry(this, jobCounts.withIntake(cursor, changed));
        changes.put(new QueueRecord.CursorChanged(queue, partition, cursor));
    }

    void count(Totals.Kind kind, long records, Changes changes) {
        if (records > 0) {
            store(cursor.counting(kind, records), changes);
        }
    }

    /// @param epoch the leader epoch of the offset before `next`
    void advance(long next, Optional<LeaderEpoch> epoch, Changes changes) {
        Invariant.check(next >= offset(), "Q2: a cursor goes back from %d to %d", offset(), next);
        store(cursor.at(cursor.position().advancedTo(next, epoch)), changes);
    }

    /// The first unfinished records that are in a slot or parked.
    Optional<Slot.Span> firstOpen() {
        var open = Optional.ofNullable(slots.firstEntry())
                .map(first -> first.getValue().span());
        return pages.first()
                .filter(parked -> open.isEmpty() || parked.start() < open.get().start())
                .map(parked -> parked.first().span())
                .or(() -> open);
    }

    /// One past the last open record; 0 if there is none.
    long endOfOpen() {
        return slots.isEmpty() ? 0 : slots.lastEntry().getValue().end();
    }

    Optional<OpenSlot> firstReady() {
        return firstReady(false);
    }

    Optional<OpenSlot> firstReady(boolean withoutSuspects) {
        boolean suspect =
                !withoutSuspects && !suspects.isEmpty() && (ready.isEmpty() || suspects.firstKey() < ready.firstKey());
        return Optional.ofNullable((suspect ? suspects : ready).firstEntry()).map(Map.Entry::getValue);
    }

    boolean isReady(OpenSlot open) {
        return readyIndex(open).containsKey(open.start());
    }

    private NavigableMap<Long, OpenSlot> readyIndex(OpenSlot open) {
        return open.slot().isSuspect() ? suspects : ready;
    }

    /// Returns a copy of the slots that have records between the offsets, ascending.
    List<OpenSlot> slots(long from, long to) {
        var before = slots.lowerEntry(from);
        long first = before != null && before.getValue().end() > from ? before.getKey() : from;
        return new ArrayList<>(slots.subMap(first, to).values());
    }

    List<OpenSlot> slots() {
        return new ArrayList<>(slots.values());
    }

    /// The open records that have a key, by key and then by offset.
    Collection<Slot.Span> keyed() {
        return keyed;
    }

    boolean hasKeyBefore(Slot.Span span) {
        var before = keyed.lower(span);
        return before != null && before.keyHash() == span.keyHash();
    }

    /// Makes the next record with the key of a freed slot ready, unless an earlier one still blocks it.
    void unblockAfter(Slot.Span freed) {
        var next = keyed.higher(freed);
        if (next != null && next.keyHash() == freed.keyHash()) {
            readyIfFree(Objects.requireNonNull(slots.get(next.start())));
        }
    }

    /// Adds or removes a slot, on behalf of [Slots].
    void index(OpenSlot open, boolean contained) {
        if (contained) {
            var before = slots.lowerEntry(open.end());
            Invariant.check(
                    before == null || before.getValue().end() <= open.start(),
                    "Q10: the slot from %d to %d overlaps another",
                    open.start(),
                    open.end());
            slots.put(open.start(), open);
            if (open.span().keyHash() != Offer.Run.NO_KEY) {
                keyed.add(open.span());
            }
            readyIfFree(open);
        } else {
            slots.remove(open.start());
            keyed.remove(open.span());
            if (readyIndex(open).remove(open.start()) != null) {
                readyRecords -= open.count();
            }
        }
        tally(open.slot(), contained ? open.count() : -open.count());
    }

    private void readyIfFree(OpenSlot open) {
        var slot = open.slot();
        if (slot.state() instanceof Slot.Ready
                && slot.death().isEmpty()
                && !rules.isBlocked(slot, this)
                && readyIndex(open).put(open.start(), open) == null) {
            readyRecords += open.count();
            candidates.add(this);
        }
    }

    private void tally(Slot slot, long records) {
        if (slot.death().isPresent()) {
            dyingRecords += records;
            return;
        }
        suspectRecords += slot.isSuspect() ? records : 0;
        switch (slot.state()) {
            case Slot.Ready _ -> readyOrBlockedRecords += records;
            case Slot.Leased _ -> leasedRecords += records;
            case Slot.Waiting _ -> waitingRecords += records;
            case Slot.Pending _ -> pendingRecords += records;
        }
    }

    FailedReads failedReads() {
        return failedReads;
    }

    Optional<QueueDescription.Trouble> trouble() {
        return lookahead.trouble().or(failedReads::trouble);
    }

    QueueDescription.Backlog backlog() {
        long unread = ofDeadTopic ? cursor.kick().letters() : lookahead.unread(offset());
        return new QueueDescription.Backlog(
                        unread,
                        readyRecords,
                        leasedRecords,
                        waitingRecords,
                        readyOrBlockedRecords - readyRecords,
                        pendingRecords,
                        dyingRecords)
                .plus(pages.backlog());
    }
}
