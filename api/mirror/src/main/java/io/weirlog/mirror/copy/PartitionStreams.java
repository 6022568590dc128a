package io.weirlog.mirror.copy;

import io.weirlog.common.Invariant;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Site;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.Isolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Copies the batches of all lanes, with one stream for each leader in either cluster. All methods must be
/// called on `loop`, and none blocks.
///
/// ```
/// SourceStream ──► LaneCopy ──► SchemaGate ──► LaneCopy ──► TargetStream
///   credit ▲       unparsed                    parsed           │
///          └──────────────────── acknowledged ──────────────────┘
/// ```
/// The work happens in turns. A turn takes the responses that have arrived, then sends, and then reports. Nothing is
/// retried, because a copy must be compared again after each failure (Y1).
public final class PartitionStreams implements AutoCloseable {
    /// The bytes that all sources together may send ahead of the target's acknowledgements.
    private static final long CREDIT_BYTES = 48 << 20;
    /// The loop's other work must not wait for long.
    private static final int TASKS_A_TURN_MAX = 1024;

    private final Site source;
    private final Site target;
    private final ScheduledExecutorService loop;
    private final Consumer<LaneEvent> events;
    private final SchemaGate gate;
    private final Future<?> ticks;
    /// Each stream bounds its own responses in it.
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isTurnDue = new AtomicBoolean();
    /// By the lane's id. A broken lane stays until it is reported.
    private final Map<Long, LaneCopy> copies = new TreeMap<>();

    private final List<SourceStream> sources = new ArrayList<>();
    private final Map<String, TargetStream> targets = new TreeMap<>();
    private final SequencedSet<LaneCopy> unreported = new LinkedHashSet<>();
    private boolean awaitsPause;
    private boolean isClosed;

    /// @param copySchemas blocks, and must run between the arrival of a batch and its import (Y4). If it throws, the
    ///     lanes that wait for it break
    /// @param events gets `Copied`, `Missed` and `Broken` on `loop`, but never from within a method of this class
    public PartitionStreams(
            Site source, Site target, ScheduledExecutorService loop, Runnable copySchemas, Consumer<LaneEvent> events) {
        this.source = source;
        this.target = target;
        this.loop = loop;
        this.events = events;
        gate = new SchemaGate(copySchemas, this::post);
        ticks = Scheduler.every(Duration.ofSeconds(1), loop, "mirror", () -> post(this::tick));
    }

    /// @param from the copy's end
    public void open(Lane lane, MirroredPartition from, LaneTransactions transactions) {
        Invariant.check(!isClosed && !copies.containsKey(lane.id()), "the lane of %s cannot be opened", lane);
        var leader = lane.source().leaders().get(lane.partition()).getAddress();
        var writer = targets.computeIfAbsent(
                lane.target().leaders().get(lane.partition()).getAddress(),
                address -> new TargetStream(target, address, this::post));
        var streams = new LaneCopy.Streams(isolation -> sourceAt(leader, isolation), writer);
        copies.put(lane.id(), new LaneCopy(lane, from, transactions, streams, gate, unreported::add));
        requestTurn();
    }

    private SourceStream sourceAt(String address, Isolation isolation) {
        return sources.stream()
                .filter(one -> one.takes(address, isolation))
                .findFirst()
                .orElseGet(() -> {
                    sources.add(new SourceStream(source, address, isolation, this::post));
                    return sources.getLast();
                });
    }

    /// Lets a lane, if it is open, fill the gaps that it has reported before `end`.
    public void fill(Lane lane, long end) {
        var copy = copies.get(lane.id());
        if (copy != null) {
            copy.allowGapsBefore(end);
            requestTurn();
        }
    }

    /// Ends a lane, if it is open. No event of it follows.
    public void close(Lane lane) {
        var copy = copies.remove(lane.id());
        if (copy != null) {
            copy.end();
            unreported.remove(copy);
            requestTurn();
        }
    }

    /// Returns the bytes that have arrived and are not acknowledged yet.
    public long heldBytes() {
        return sources.stream().mapToLong(SourceStream::heldBytes).sum();
    }

    /// Runs a task in the next turn. Any thread may call it.
    private void post(Runnable task) {
        inbox.add(task);
        requestTurn();
    }

    private void requestTurn() {
        if (!isTurnDue.getAndSet(true)) {
            Timers.tryExecute(loop, this::turn);
        }
    }

    private void turn() {
        isTurnDue.set(false);
        try {
            for (int tasks = 0; tasks < TASKS_A_TURN_MAX && !inbox.isEmpty(); tasks++) {
                inbox.remove().run();
            }
            flush();
        } catch (RuntimeException e) {
            // The loop would swallow the failure, and the lanes would wait for ever.
            var problem = LaneCopy.problemOf("the records", e);
            copies.values().forEach(copy -> copy.fail(problem));
            closeUnused();
        }
        if (!inbox.isEmpty()) {
            requestTurn();
        }
        report();
    }

    private void flush() {
        targets.values().forEach(stream -> stream.flush(targets.size()));
        closeUnused();
        // One stream leaves half of the credit to those that are opened later.
        long shareBytes = CREDIT_BYTES / Math.max(2, sources.size());
        long freeBytes = CREDIT_BYTES
                - sources.stream().mapToLong(SourceStream::owedBytes).sum();
        for (var stream : sources) {
            freeBytes += stream.owedBytes();
            stream.flush(shareBytes, freeBytes - stream.owedBytes());
            freeBytes -= stream.owedBytes();
        }
        if (gate.isWanted() && !isClosed) {
            copySchemasSoon();
        }
    }

    private void copySchemasSoon() {
        long pauseNanos = gate.pauseNanos();
        if (pauseNanos <= 0 || sources.stream().anyMatch(SourceStream::isUrgent)) {
            sources.forEach(SourceStream::schemasBegun);
            gate.begin();
        } else if (!awaitsPause) {
            awaitsPause = true;
            Timers.trySchedule(
                    loop, TimeUnit.NANOSECONDS.toMillis(pauseNanos) + 1, () -> post(() -> awaitsPause = false));
        }
    }

    private void report() {
        while (!unreported.isEmpty()) {
            var copy = unreported.removeFirst();
            copy.takeProgress().ifPresent(events);
            copy.takeGaps().forEach(events);
            // The receiver may have closed the lane.
            copy.failure()
                    .filter(_ -> copies.remove(copy.lane().id(), copy))
                    .ifPresent(problem -> events.accept(new LaneEvent.Broken(copy.lane(), problem)));
        }
    }

    private void tick() {
        sources.forEach(SourceStream::tick);
        targets.values().forEach(TargetStream::tick);
        copies.values().forEach(LaneCopy::tick);
    }

    private void closeUnused() {
        sources.removeIf(SourceStream::closeIfUnused);
        targets.values().removeIf(TargetStream::closeIfUnused);
    }

    @Override
    public void close() {
        isClosed = true;
        ticks.cancel(false);
        copies.values().forEach(LaneCopy::end);
        copies.clear();
        unreported.clear();
        closeUnused();
    }
}
