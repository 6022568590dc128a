package io.weirlog.deploy.chaos.load;

import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Recording;
import io.weirlog.deploy.chaos.judge.Recording.Timed;
import io.weirlog.deploy.chaos.judge.Workload;
import io.weirlog.v1.AppendOutcome;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Keeps a workload's history in memory, and in a file that outlives a killed run. Any thread may call it.
final class Recorder implements AutoCloseable {
    private final Workload workload;
    private final LongSupplier clock;
    private final BufferedWriter file;
    private final List<Timed> events = new ArrayList<>();
    private final Map<Lane, Long> successes = new LinkedHashMap<>();
    private final Map<Lane, Long> failingSince = new HashMap<>();
    private final Map<Item, Long> acknowledgedAt = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private boolean closed;

    Recorder(Workload workload, Path folder, LongSupplier clock) throws IOException {
        this.workload = workload;
        this.clock = clock;
        this.file = Files.newBufferedWriter(workload.historyIn(folder));
    }

    Workload workload() {
        return workload;
    }

    long now() {
        return clock.getAsLong();
    }

    long nextNumber() {
        return numbers.incrementAndGet();
    }

    void add(Entry entry) {
        add(new Event.Log(entry));
    }

    synchronized void add(Event event) {
        if (closed) {
            return;
        }
        var timed = new Timed(now(), event);
        events.add(timed);
        try {
            file.append(timed.toJson()).append('\n').flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the lane, which from now on must make progress.
    synchronized Lane lane(String client, Activity activity, int number) {
        var lane = new Lane(client, activity, number);
        if (successes.putIfAbsent(lane, 0L) == null) {
            add(new Event.Opened(lane));
        }
        return lane;
    }

    synchronized void succeeded(Lane lane, long startMillis) {
        long sinceMillis = Math.min(startMillis, Objects.requireNonNullElse(failingSince.remove(lane), startMillis));
        successes.merge(lane, 1L, Long::sum);
        add(new Event.Succeeded(lane, now() - sinceMillis));
    }

    /// Makes the lane's next success count its wait from this time at the latest.
    synchronized void waitsSince(Lane lane, long startMillis) {
        failingSince.merge(lane, startMillis, Math::min);
    }

    void acknowledged(Item item) {
        acknowledgedAt.put(item, now());
    }

    Set<Item> acknowledged() {
        return acknowledgedAt.keySet();
    }

    /// A reader's wait begins when the writer has its acknowledgement.
    void received(Lane lane, Item item) {
        succeeded(lane, acknowledgedAt.getOrDefault(item, now()));
    }

    /// Records an atomic write around its call. An exception leaves the outcome unknown.
    void write(Lane lane, List<Item> items, Supplier<Outcome> call) {
        long write = nextNumber();
        add(new Event.Invoked(write, items));
        var outcome = Outcome.UNKNOWN;
        waitsSince(lane, now());
        try {
            outcome = call.get();
        } finally {
            add(new Event.Ended(write, outcome));
        }
        if (outcome == Outcome.WRITTEN) {
            items.forEach(this::acknowledged);
            succeeded(lane, now());
        }
    }

    /// Records the failure of a write, and returns the outcome that it states.
    Outcome failed(String client, Throwable failure) {
        add(new Event.Failed(client, failure.toString()));
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof WeirlogException problem
                        && problem.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED))
                ? Outcome.NOT_WRITTEN
                : Outcome.UNKNOWN;
    }

    synchronized Map<Lane, Long> successes() {
        return new LinkedHashMap<>(successes);
    }

    synchronized Recording recording() {
        return new Recording(workload, List.copyOf(events));
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
