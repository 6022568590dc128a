package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueSettings;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The state of one queue, and the components that act on it.
final class WorkQueue {
    private final String name;
    private final Rules rules;
    private final Losses losses;
    private final NavigableMap<TopicPartition, Source> sources = new TreeMap<>();
    private final NavigableSet<Source> candidates = new TreeSet<>(Source.SERVING_ORDER);
    private final Slots slots;
    private final QueueMemory memory;
    private final Pages pages;
    private final Parking parking = new Parking(this);
    private final Fairness fairness = new Fairness(this);
    private final Growths growths = new Growths(this);
    private final Feed feed = new Feed(this);
    private final Takes takes = new Takes(this);
    private final Settling settling = new Settling(this);
    private final Drops drops = new Drops(this);
    private final Letters letters = new Letters(this);
    private final Kicks kicks = new Kicks(this);
    private final Obstacles obstacles = new Obstacles(this);
    private QueueMeta meta;
    private long serial;
    private boolean postponesPartitions;

    WorkQueue(String name, QueueMeta meta, MemoryShares shares, Losses losses, Rules rules) {
        this.losses = losses;
        this.name = name;
        this.meta = meta;
        this.rules = rules;
        this.serial = meta.serial();
        this.slots = new Slots(name, key -> pages().keyChanged(key));
        this.pages = new Pages(this, slots);
        this.memory = new QueueMemory(shares, meta.user(), slots);
    }

    String name() {
        return name;
    }

    Rules rules() {
        return rules;
    }

    Losses losses() {
        return losses;
    }

    QueueMeta meta() {
        return meta;
    }

    QueueSettings settings() {
        return meta.settings();
    }

    Slots slots() {
        return slots;
    }

    Pages pages() {
        return pages;
    }

    Parking parking() {
        return parking;
    }

    Fairness fairness() {
        return fairness;
    }

    Growths growths() {
        return growths;
    }

    QueueMemory memory() {
        return memory;
    }

    Feed feed() {
        return feed;
    }

    Takes takes() {
        return takes;
    }

    Drops drops() {
        return drops;
    }

    Letters letters() {
        return letters;
    }

    Kicks kicks() {
        return kicks;
    }

    Obstacles obstacles() {
        return obstacles;
    }

    Settling settling() {
        return settling;
    }

    /// The sources that may have records for a take, in the order in which they are served.
    NavigableSet<Source> candidates() {
        return candidates;
    }

    Collection<Source> sources() {
        return sources.values();
    }

    Collection<Source> sourcesOf(TopicId topic) {
        return sources.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                .values();
    }

    Stream<Source> deadSources() {
        return sources.values().stream().filter(Source::ofDeadTopic);
    }

    Optional<Source> source(TopicPartition partition) {
        return Optional.ofNullable(sources.get(partition));
    }

    /// Whether some partitions have no source yet, for lack of memory.
    boolean postponesPartitions() {
        return postponesPartitions;
    }

    void setPostponesPartitions(boolean postpones) {
        postponesPartitions = postpones;
    }

    long serial() {
        return serial;
    }

    /// Returns a number for a lease or a generation. The caller stores it in a cursor.
    long nextSerial() {
        return ++serial;
    }

    void store(QueueMeta changed, Changes changes) {
        meta = changed;
        changes.put(new QueueRecord.QueueChanged(name, changed));
    }

    /// Adds a source without writing its cursor.
    Source attach(TopicPartition partition, Cursor cursor, Changes changes) {
        var source = new Source(this, partition, cursor);
        sources.put(partition, source);
        serial = Math.max(serial, cursor.serial());
        feed.restart(source, changes);
        drops.watch(source);
        return source;
    }

    void remove(Source source, Changes changes) {
        changes.put(new QueueRecord.CursorRemoved(name, source.partition()));
        slots.freeVoid(source.slots(), changes);
        pages.removeVoid(source, 0, changes);
        feed.stop(source);
        drops.forget(source);
        sources.remove(source.partition());
        candidates.remove(source);
        changes.mayEndPart();
    }

    /// The number of records that may still be opened.
    long room() {
        return Math.max(0, Math.min(rules.room(this), memory.roomRecords()));
    }

    /// Leases a ready slot.
    LeasedRange lease(OpenSlot open, Slot.Lease lease, Recipients recipients, Changes changes) {
        var source = open.source();
        var leased = open.slot().leased(nextSerial(), lease);
        slots.replace(open, new OpenSlot(leased, source, changes.nowMillis() + lease.millis(), recipients), changes);
        source.store(source.cursor().withSerial(serial), changes);
        changes.mayEndPart();
        return range(leased);
    }

    LeasedRange range(Slot leased) {
        var span = leased.span();
        return new LeasedRange(
                new Claim.Lease(meta.incarnation(), leased.lastLease()),
                span.partition(),
                new Offset(span.start()),
                span.count(),
                span.epoch(),
                leased.attempts(),
                (long) span.count() * span.bytesEach(),
                leased.isSuspect());
    }

    /// Expires leases, sends due demands and serves waiting takes. Every step that concerns the queue ends with this,
    /// so no change can fail to wake a take (Q11).
    void advance(Changes changes) {
        settling.expire(changes);
        parking.advance(changes);
        growths.advance(changes);
        feed.demand(changes);
        long open;
        do {
            takes.serve(changes);
            open = slots.records();
            letters.advance(changes); // A kick of one letter opens it.
        } while (drops.advance(changes) || slots.records() > open);
        feed.demand(changes);
        memory.charge();
    }

    /// Returns when [#advance] is next due, or `Long.MAX_VALUE` if never.
    long nextMillis(long nowMillis) {
        long next = Math.min(feed.nextMillis(), takes.nextMillis(nowMillis));
        next = Math.min(next, letters.nextMillis(nowMillis));
        next = Math.min(next, parking.nextMillis());
        if (postponesPartitions) {
            next = Math.min(next, nowMillis + Takes.MEMORY_CHECK_MILLIS);
        }
        return Math.min(next, slots.nextDue().map(OpenSlot::dueMillis).orElse(next));
    }
}
