package io.weirlog.simulation;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Virtual time, chance, and the trace of one run: all that makes a seed give the same run again.
final class SimWorld {
    private static final int EVENTS_IN_MOMENT_MAX = 20_000;

    private record Event(long atMicros, int tieBreak, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event that) {
            var byTime = Long.compare(atMicros, that.atMicros);
            if (byTime != 0) {
                return byTime;
            }
            var byChance = Integer.compare(tieBreak, that.tieBreak);
            return byChance != 0 ? byChance : Long.compare(number, that.number);
        }
    }

    /// Gives the numbers of its parent, without the price of being shared by threads.
    private static final class Chance extends Random {
        private static final long serialVersionUID = 1;
        private static final long MULTIPLIER = 0x5DEECE66DL;
        private static final long MASK = (1L << 48) - 1;

        private long state;

        Chance(long seed) {
            super(seed);
            state = (seed ^ MULTIPLIER) & MASK;
        }

        @Override
        protected int next(int bits) {
            state = (state * MULTIPLIER + 0xBL) & MASK;
            return (int) (state >>> (48 - bits));
        }
    }

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final Thread thread = Thread.currentThread();
    private final Random order;
    final long seed;
    private final Optional<PrintStream> story;
    private final Map<String, Long> coverage = new HashMap<>();
    private long nowMicros;
    private long lastCopyMicros;
    private long events;
    private int eventsInMoment;
    private long scheduled;
    private long traceHash = 1;
    private @Nullable RuntimeException failure;

    /// @param story where all that happens is told
    SimWorld(long seed, Optional<PrintStream> story) {
        this.seed = seed;
        this.story = story;
        this.order = random("order");
    }

    /// One stream of chance for each part, so that a change in one does not shift the others.
    Random random(String part) {
        return new Chance(seed * 0x9E3779B97F4A7C15L ^ part.hashCode() * 0xC2B2AE3D27D4EB4FL);
    }

    /// Ends the run with the current event.
    void fail(RuntimeException found) {
        if (failure == null) {
            failure = found;
        }
    }

    long nowMicros() {
        return nowMicros;
    }

    long nowMillis() {
        return nowMicros / 1000;
    }

    void expectLateCopy(long inMicros) {
        lastCopyMicros = Math.max(lastCopyMicros, nowMicros + inMicros);
    }

    /// Returns when the last delayed duplicate of a transactional producer's request is due.
    long lastCopyMicros() {
        return lastCopyMicros;
    }

    long events() {
        return events;
    }

    void after(long micros, Runnable action) {
        if (!Thread.currentThread().equals(thread)) {
            fail(new IllegalStateException(Thread.currentThread() + " is real: its origin needs a redirect"));
            return;
        }
        queue.add(new Event(nowMicros + Math.max(0, micros), order.nextInt(), scheduled++, action));
    }

    /// Ends all processes.
    void dropEvents() {
        queue.clear();
    }

    /// Runs the next event; false if it is not due before then.
    boolean runNext(long untilMicros) {
        var next = queue.peek();
        if (next == null || next.atMicros() > untilMicros) {
            nowMicros = Math.max(nowMicros, untilMicros); // A wait within an event may have gone further.
            return false;
        }
        queue.remove();
        eventsInMoment = next.atMicros() > nowMicros ? 0 : eventsInMoment + 1;
        if (eventsInMoment > EVENTS_IN_MOMENT_MAX) {
            throw new ClusterOracle.Violation("liveness: a task repeats without a pause, so time stands still");
        }
        nowMicros = Math.max(nowMicros, next.atMicros());
        events++;
        next.action().run();
        var found = failure;
        if (found != null) {
            throw found;
        }
        return true;
    }

    /// Within an event: lets the others go on until the condition holds; false if it does not in time.
    boolean await(BooleanSupplier condition, long micros) {
        var until = nowMicros + micros;
        while (!condition.getAsBoolean()) {
            if (!runNext(until)) {
                return condition.getAsBoolean();
            }
        }
        return true;
    }

    /// What happened, in numbers: part of the trace's hash.
    void note(String what, long one, long two, long three) {
        traceHash = (traceHash ^ what.hashCode()) * 0x100000001B3L;
        traceHash = (traceHash ^ nowMicros) * 0x100000001B3L;
        traceHash = (traceHash ^ one) * 0x100000001B3L;
        traceHash = (traceHash ^ two) * 0x100000001B3L;
        traceHash = (traceHash ^ three) * 0x100000001B3L;
    }

    void say(Supplier<String> line) {
        story.ifPresent(out -> out.printf("%10.3f %s%n", nowMicros / 1000.0, line.get()));
    }

    void count(String reached) {
        coverage.merge(reached, 1L, Long::sum);
    }

    /// Notes that an ingredient was not only drawn, but has changed what the cluster did.
    void tookEffect(Ingredient ingredient) {
        count(ingredient.name());
    }

    Map<String, Long> coverage() {
        return coverage;
    }

    long traceHash() {
        return traceHash;
    }
}
