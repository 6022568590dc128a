package io.weirlog.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of a poll. It notes how far the polling thread's loop got, because neither the next poll nor `close` can
/// see the exception or `break` that ended it. It also runs each turn of the loop in a span.
///
/// Of several loops the latest counts, except one inside another. A copy, a sublist or a list iterator counts as a
/// finished loop. A stream that follows a finished loop takes records back only if it throws.
///
/// These guesses are released, and must not change. No rule can tell what every program meant, so [#unfinished]
/// makes no guess, and the options of a group choose between the two.
@SuppressWarnings("serial") // Records are not serializable.
final class PolledRecords extends ArrayList<ConsumerRecord> {
    private final Thread poller = Thread.currentThread();
    private final Tracing tracing;
    private final String group;
    private Tracing.Operation span = Tracing.Operation.UNTRACED;
    private @Nullable Loop latest;
    private boolean anyFinished;
    private volatile boolean walkedElsewhere;

    /// The loops that have taken a record, as long as a group follows this poll.
    private @Nullable List<Loop> loops;

    /// The number of records that [#get] has returned in order.
    private int indexed;

    /// The moment at which the progress is needed. It decides about the record that a `for` loop took last.
    enum Moment {
        /// The program vouches for that record.
        COMMIT,
        /// The poll confirms that record. Otherwise a program that breaks at a certain record would never pass it.
        POLL,
        /// That record is unhandled.
        CLOSE
    }

    /// @param group empty for a consumer without a group
    PolledRecords(Tracing tracing, String group) {
        this.tracing = tracing;
        this.group = group;
    }

    /// Returns the offset of each partition's first record that a loop has left unhandled.
    Map<PartitionRef, Long> unhandled(Moment moment) {
        var loop = latest;
        if (loop == null || loop.leavesNothing()) {
            // A loop by index shows neither its beginning nor its end, so only a stop in between is evidence.
            return moment == Moment.CLOSE && indexed > 1 ? firstOffsets(indexed - 1) : Map.of();
        }
        if ((anyFinished || walkedElsewhere) && !loop.failed && moment != Moment.CLOSE) {
            return Map.of(); // A search through handled records must not repeat them for ever.
        }
        if (moment == Moment.CLOSE && loop.handled == loop.taken && loop.taken > 0 && loop.taken < size()) {
            return firstOffsets(loop.taken - 1); // A stage such as takeWhile drops the record at which it stops.
        }
        return firstOffsets(moment != Moment.CLOSE && !loop.failed ? loop.taken : loop.handled);
    }

    /// Like [#unhandled], but every loop that has ended early counts, with the record at which it ended.
    Map<PartitionRef, Long> unfinished(Moment moment) {
        var from = size();
        for (var loop : loops == null ? List.<Loop>of() : loops) {
            if (!loop.finished) {
                from = Math.min(from, loop.failed ? loop.handled : stoppedAt(loop.taken, moment));
            }
        }
        // Next to a whole loop, `get(0)` only looks at a record.
        if (indexed < size() && indexed > (anyFinished || walkedElsewhere ? 1 : 0)) {
            from = Math.min(from, stoppedAt(indexed, moment));
        }
        return firstOffsets(from);
    }

    private static int stoppedAt(int taken, Moment moment) {
        return moment == Moment.COMMIT ? taken : Math.max(0, taken - 1);
    }

    /// Starts or stops collecting the loops for [#unfinished]. A list that the program keeps must not grow.
    void follow(boolean follow) {
        loops = follow ? new ArrayList<>() : null;
    }

    /// Returns the lowest offset of each partition from this index on. The program may have sorted the list.
    Map<PartitionRef, Long> firstOffsets(int from) {
        var offsets = new HashMap<PartitionRef, Long>();
        for (var i = from; i < size(); i++) {
            offsets.merge(at(i).partitionRef(), at(i).offset(), Math::min);
        }
        return offsets;
    }

    /// Counts all records as handled, however their loops ended.
    void markHandled() {
        latest = null;
        loops = null;
        indexed = 0;
    }

    /// Ends a suspended loop, because later polls return its remaining records again.
    void withdraw() {
        if (latest != null) {
            latest.withdrawn = true;
        }
    }

    /// Ends the span of a loop that was left.
    void endSpan(@Nullable Throwable failure) {
        if (isPoller()) {
            span.end(failure);
            span = Tracing.Operation.UNTRACED;
        }
    }

    private boolean isPoller() {
        return Thread.currentThread().equals(poller);
    }

    /// Returns whether a walk that begins on this thread can be watched, and notes one that cannot.
    private boolean beginWalk() {
        if (!isPoller()) {
            walkedElsewhere = true;
        }
        return isPoller();
    }

    private ConsumerRecord at(int index) {
        return super.get(index);
    }

    @Override
    public ConsumerRecord get(int index) {
        if (beginWalk()) {
            indexed = index <= indexed ? index + 1 : 0;
            if (indexed == size() && indexed > 1) {
                copied();
            }
        }
        return at(index);
    }

    @Override
    public Iterator<ConsumerRecord> iterator() {
        return beginWalk() ? new Loop(super.iterator()) : super.iterator();
    }

    @Override
    public void forEach(Consumer<? super ConsumerRecord> action) {
        iterator().forEachRemaining(action);
    }

    @Override
    public Spliterator<ConsumerRecord> spliterator() {
        return beginWalk() ? new Pipeline(new Loop(super.iterator())) : super.spliterator();
    }

    @Override
    public Object[] toArray() {
        copied();
        return super.toArray();
    }

    @Override
    public <T> T[] toArray(T[] array) {
        copied();
        return super.toArray(array);
    }

    @Override
    public List<ConsumerRecord> subList(int from, int to) {
        copied();
        return super.subList(from, to);
    }

    @Override
    public ListIterator<ConsumerRecord> listIterator() {
        return listIterator(0);
    }

    @Override
    public ListIterator<ConsumerRecord> listIterator(int index) {
        copied();
        return super.listIterator(index);
    }

    private void copied() {
        if (beginWalk()) {
            new Loop(super.iterator()).finish();
        }
    }

    @Override
    public String toString() {
        return super.subList(0, size()).toString();
    }

    private final class Loop implements Iterator<ConsumerRecord> {
        private final Iterator<ConsumerRecord> records;
        private int taken;
        private int handled;
        private boolean failed;
        private boolean withdrawn;
        private boolean finished;
        /// Whether other loops run inside this one.
        private boolean encloses;
        /// Whether this iterator drives a loop. A bare `iterator().next()` only looks at a record.
        private boolean looping;

        private boolean listed;
        private boolean feedsStream;
        /// Whether all records were handled when this loop began.
        private boolean followsFinished;

        Loop(Iterator<ConsumerRecord> records) {
            this.records = records;
        }

        private boolean leavesNothing() {
            return finished || (feedsStream && followsFinished && !failed && handled == taken);
        }

        /// Makes this the loop that counts, unless it runs inside that one.
        private boolean lead() {
            var other = latest;
            if (equals(other)) {
                return true;
            }
            if (other != null && other.encloses && !other.finished && !other.failed) {
                return false;
            }
            if (taken > 0) {
                encloses = true;
                anyFinished = false;
            }
            followsFinished = taken == 0 && other != null && other.leavesNothing();
            latest = this;
            return true;
        }

        private void finish() {
            if (lead()) {
                anyFinished = true;
                indexed = 0;
            }
            finished = true;
        }

        /// Returns whether the loop is still on the polling thread. Elsewhere it is as invisible as one over a copy.
        private boolean isWatched() {
            if (!isPoller()) {
                finished = true;
            }
            return !finished;
        }

        @Override
        public boolean hasNext() {
            looping = true;
            var hasNext = records.hasNext() && !withdrawn;
            if (!hasNext && isWatched()) {
                finish();
                if (equals(latest)) {
                    endSpan(null);
                }
            }
            return hasNext;
        }

        @Override
        public ConsumerRecord next() {
            var record = records.next();
            if (looping && !listed && isWatched() && loops != null) {
                listed = loops.add(this);
            }
            if (looping && isWatched() && lead()) {
                endSpan(null);
                span = tracing.process(record, group);
            }
            handled = taken++;
            return record;
        }

        @Override
        public void remove() {
            records.remove();
            handled = --taken;
        }

        @Override
        public void forEachRemaining(Consumer<? super ConsumerRecord> action) {
            while (hasNext()) {
                step(action);
            }
        }

        private void step(Consumer<? super ConsumerRecord> action) {
            var record = next();
            encloses = true;
            try {
                action.accept(record);
                handled = taken;
            } catch (Throwable e) {
                failed = true;
                if (equals(latest)) {
                    endSpan(e);
                }
                throw e;
            } finally {
                encloses = false;
            }
            if (equals(latest)) {
                endSpan(null);
            }
        }
    }

    /// Feeds a stream. Its stages may hold records back, so an exception leaves all records unhandled.
    private final class Pipeline extends Spliterators.AbstractSpliterator<ConsumerRecord> {
        private final Loop loop;

        Pipeline(Loop loop) {
            super(size(), ORDERED | SIZED);
            this.loop = loop;
            loop.feedsStream = true;
        }

        @Override
        public boolean tryAdvance(Consumer<? super ConsumerRecord> action) {
            if (!loop.hasNext()) {
                return false;
            }
            try {
                loop.step(action);
            } catch (Throwable e) {
                loop.handled = 0;
                throw e;
            }
            return true;
        }
    }
}
