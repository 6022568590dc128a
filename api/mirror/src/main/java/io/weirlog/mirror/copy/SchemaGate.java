package io.weirlog.mirror.copy;

import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Holds records back until a copying of the schemas has ended that began after their arrival (Y4). A writer registers
/// its schema before it writes, so that run has seen the schema.
final class SchemaGate {
    /// Many messages share one run, because each run costs a call to the source.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Runnable copySchemas;
    private final Executor turns;
    /// The lanes that wait for the next run.
    private final SequencedSet<LaneCopy> waiting = new LinkedHashSet<>();

    private long runsBegun;
    private long runsEnded;
    private long begunNanos = System.nanoTime() - PAUSE_NANOS;

    SchemaGate(Runnable copySchemas, Executor turns) {
        this.copySchemas = copySchemas;
        this.turns = turns;
    }

    /// Returns the number of the run that a message must wait for. The lane is woken or fails when that run ends.
    long enter(LaneCopy copy) {
        waiting.add(copy);
        return runsBegun + 1;
    }

    boolean hasEnded(long run) {
        return run <= runsEnded;
    }

    /// Returns whether lanes wait, and no run is under way.
    boolean isWanted() {
        return runsBegun == runsEnded && !waiting.isEmpty();
    }

    /// Returns the rest of the pause between two runs; not positive if it is over.
    long pauseNanos() {
        return begunNanos + PAUSE_NANOS - System.nanoTime();
    }

    void begin() {
        runsBegun++;
        begunNanos = System.nanoTime();
        var served = new ArrayList<>(waiting);
        waiting.clear();
        Thread.startVirtualThread(() -> {
            var failure = run();
            turns.execute(() -> ended(served, failure));
        });
    }

    private Optional<Problem> run() {
        try {
            copySchemas.run();
            return Optional.empty();
        } catch (RuntimeException | OutOfMemoryError e) {
            return Optional.of(LaneCopy.problemOf("the schemas", e));
        }
    }

    private void ended(List<LaneCopy> served, Optional<Problem> failure) {
        runsEnded++;
        served.forEach(copy -> failure.ifPresentOrElse(copy::fail, copy::wake));
    }
}
