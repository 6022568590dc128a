package io.weirlog.simulation;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Runs consecutive seeds on several threads, and reports what they reached.
final class Sweep {
    /// A sweep of this many seeds fails if it has a hole. It expects the rarest pair about a dozen times.
    static final long SEEDS_WITHOUT_HOLES = 5_000;

    private static final int PROGRESS_EVERY_SEEDS = 500;
    private static final int FRAMES_MAX = 12;
    private static final Duration LOOK = Duration.ofMillis(50);

    private final Limits limits;
    private final LongFunction<SimRun> simulator;
    private final PrintStream out;
    private final long startNanos = System.nanoTime();
    private final Pairs pairs = new Pairs();
    private final Map<String, Long> counts = new TreeMap<>();
    private final PrimitiveIterator.OfLong seeds;
    private long begun;
    private long ended;
    private long failed;

    /// @param time after which no seed begins
    /// @param failures after which no seed begins
    /// @param hang how long one seed may compute or be blocked; waiting for a processor does not count
    /// @param with seeds that do not draw all these ingredients are skipped, and holes are then expected
    /// @param also these seeds run first, in addition to the consecutive ones
    record Limits(
            long from,
            long seeds,
            Duration time,
            long failures,
            int threads,
            Duration hang,
            Set<Ingredient> with,
            List<Long> also) {}

    Sweep(Limits limits, LongFunction<SimRun> simulator, PrintStream out) {
        this.limits = limits;
        this.simulator = simulator;
        this.out = out;
        this.seeds = LongStream.concat(
                        limits.also().stream().mapToLong(Long::longValue),
                        LongStream.iterate(limits.from(), seed -> seed + 1)
                                .filter(seed -> Subject.ingredientsOf(seed).containsAll(limits.with())))
                .iterator();
    }

    /// Returns whether the sweep has passed.
    boolean run() throws InterruptedException {
        out.println("first seed: " + limits.from());
        var workers = new ArrayList<>(
                Stream.generate(Worker::new).limit(limits.threads()).toList());
        workers.forEach(worker -> worker.thread.start());
        while (!workers.isEmpty()) {
            workers.getFirst().thread.join(LOOK);
            workers.removeIf(worker -> !worker.thread.isAlive() || worker.failIfHung());
        }
        return report();
    }

    private synchronized OptionalLong nextSeed() {
        if (begun - limits.also().size() >= limits.seeds()
                || failed >= limits.failures()
                || elapsed().compareTo(limits.time()) >= 0) {
            return OptionalLong.empty();
        }
        begun++;
        return OptionalLong.of(seeds.nextLong());
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private synchronized void note(long seed, SimRun run) {
        pairs.add(run.counts().keySet());
        run.counts().forEach((what, times) -> counts.merge(what, times, Long::sum));
        run.failure().ifPresent(failure -> {
            failed++;
            out.printf("seed %d failed (again: ./check sim --seed %d): %s%n", seed, seed, describe(failure));
        });
        if (++ended % PROGRESS_EVERY_SEEDS == 0) {
            out.printf("at seed %d after %d s, %d failed%n", seed, elapsed().toSeconds(), failed);
        }
    }

    private static String describe(Throwable failure) {
        return failure instanceof AssertionError
                ? String.valueOf(failure.getMessage())
                : failure + " at "
                        + Stream.of(failure.getStackTrace()).limit(FRAMES_MAX).toList();
    }

    private synchronized boolean report() {
        counts.remove(SimEntry.TRACE);
        Ingredient.all().forEach(ingredient -> counts.remove(ingredient.name()));
        counts.forEach((what, times) -> out.printf("%10d %s%n", times, what));
        pairs.print(out);
        var holes = ended < SEEDS_WITHOUT_HOLES || !limits.with().isEmpty() ? List.of() : pairs.holes();
        holes.forEach(hole -> out.println("never met: " + hole));
        out.printf(
                "%d failed, from seed %d, in %d s%n",
                failed, limits.from(), elapsed().toSeconds());
        out.println(ended + " seeds");
        return ended > 0 && ended == begun && failed == 0 && holes.isEmpty();
    }

    /// A thread that hangs cannot be stopped, so it is a daemon and is left behind.
    private final class Worker {
        final Thread thread = Thread.ofPlatform().name("sweep").daemon().unstarted(this::work);
        private volatile OptionalLong seed = OptionalLong.empty();
        private volatile boolean hung;
        private OptionalLong watched = OptionalLong.empty();
        private long cpuNanos;
        private long spentNanos;

        private void work() {
            for (seed = nextSeed(); seed.isPresent(); seed = nextSeed()) {
                var run = simulator.apply(seed.getAsLong());
                if (hung) {
                    return;
                }
                note(seed.getAsLong(), run);
            }
        }

        boolean failIfHung() {
            var now = seed;
            var before = cpuNanos;
            cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
            var stepNanos = thread.getState() == Thread.State.RUNNABLE ? cpuNanos - before : LOOK.toNanos();
            spentNanos = now.isPresent() && now.equals(watched) ? spentNanos + stepNanos : 0;
            watched = now;
            if (spentNanos > limits.hang().toNanos()) {
                hung = true;
                var failure = new IllegalStateException("the run hangs");
                failure.setStackTrace(thread.getStackTrace());
                note(now.orElseThrow(), SimRun.failed(failure));
            }
            return hung;
        }
    }
}
