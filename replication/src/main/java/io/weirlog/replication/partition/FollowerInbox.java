package io.weirlog.replication.partition;

import io.weirlog.replication.core.FollowerEvent;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps a follower's events in order while a disk thread changes its log ([LogWork]).
///
/// The bounds are those of the owner's own queue: batches hold credit until they are released, and watermarks replace
/// each other ([NewestMoved]).
///
/// Only the owner thread may call it.
final class FollowerInbox {
    static final Runnable NOTHING = () -> {};

    private record Entry(Supplier<FollowerEvent> event, Runnable release) {}

    private final Consumer<FollowerEvent> step;
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>(1);
    /// Frees the memory of the event that is being handled.
    private Runnable release = NOTHING;
    private boolean paused;

    FollowerInbox(Consumer<FollowerEvent> step) {
        this.step = step;
    }

    /// @param released runs once the event is no longer needed
    void add(Supplier<FollowerEvent> event, Runnable released) {
        if (paused) {
            waiting.add(new Entry(event, released));
            return;
        }
        release = released;
        try {
            step.accept(event.get());
        } finally {
            takeRelease().run();
        }
    }

    boolean isPaused() {
        return paused;
    }

    /// Holds later events back. Returns the action that releases the current event, which the caller must now run.
    Runnable pause() {
        paused = true;
        return takeRelease();
    }

    private Runnable takeRelease() {
        var taken = release;
        release = NOTHING;
        return taken;
    }

    /// Handles the waiting events, until one of them pauses again.
    void resume() {
        paused = false;
        while (!paused && !waiting.isEmpty()) {
            var next = waiting.remove();
            add(next.event(), next.release());
        }
    }

    /// Drops the waiting events.
    void clear() {
        while (!waiting.isEmpty()) {
            waiting.remove().release().run();
        }
    }
}
