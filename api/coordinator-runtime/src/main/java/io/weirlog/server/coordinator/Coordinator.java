package io.weirlog.server.coordinator;

import io.weirlog.common.InvariantViolation;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.Moment;
import io.weirlog.log.LogClosedException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the state machine of one partition while this broker leads it in one leader epoch. It loads the machine from
/// the log, appends the machine's records, and answers a request once the records that the answer depends on are
/// committed in this epoch (G2).
///
/// | From | Event | To |
/// |---|---|---|
/// | waiting | the partition can be read as its leader in this epoch | loading |
/// | loading | all records are replayed | following |
/// | following | this broker has the metadata that the records were made with | answering |
/// | any | an append failed, the epoch is over, the machine contradicts itself | ended |
///
/// A caller that gets `NotCoordinator` retries, because an ended coordinator is replaced, on this broker or another.
/// All work runs in [Turns]. Only two kinds of turns are short: a request that the machine calls short, and a commit
/// that releases few answers.
final class Coordinator<Q, R> implements EpochLog.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private static final long OPEN_CHECK_MILLIS = 20;
    private static final Duration CONFIRM_WAIT_MAX = Duration.ofSeconds(2);

    private final Leadership leadership;
    private final CoordinatorKind<Q, R> kind;
    private final Coordinators.Dependencies dependencies;
    private final Supplier<MetadataImage> metadata;
    private final Runnable onEnd;
    private final Turns turns;
    private final CoordinatorMachine<Q, R> machine;
    private final CoordinatorMemory.Lease memory;
    private final TickTimer ticks = new TickTimer(this::after, this::tick);
    /// Null until the machine is loaded.
    private volatile @Nullable Active<R> active;
    private volatile Unready unready;
    private volatile boolean ended;

    private record Active<R>(EpochLog log, PendingAnswers<R> answers) {}

    /// Why a coordinator is not ready, and since when. `why` is empty once it is ready.
    record Unready(long sinceNanos, String why) {
        boolean isOver() {
            return why.isEmpty();
        }
    }

    /// @param metadata supplies this broker's newest image
    /// @param unreadySinceNanos since when the partition has had no coordinator that answers
    /// @param onEnd called once, on any thread, when this coordinator has ended
    Coordinator(
            Leadership leadership,
            CoordinatorKind<Q, R> kind,
            Coordinators.Dependencies dependencies,
            CoordinatorMemory.Lease memory,
            Supplier<MetadataImage> metadata,
            long unreadySinceNanos,
            Runnable onEnd) {
        this.leadership = leadership;
        this.kind = kind;
        this.dependencies = dependencies;
        this.metadata = metadata;
        this.onEnd = onEnd;
        this.unready = new Unready(unreadySinceNanos, "this broker has not begun to lead the partition yet");
        this.turns = new Turns(dependencies.executor());
        this.machine = kind.newMachine(memory);
        this.memory = memory;
    }

    Leadership leadership() {
        return leadership;
    }

    /// Returns the partition's display name, such as `__offsets-3`.
    private String name() {
        return kind.topic().name() + "-" + leadership.partition().partition();
    }

    /// May be called from any thread.
    boolean hasEnded() {
        return ended;
    }

    Unready unready() {
        return unready;
    }

    private void waitsFor(String what) {
        unready = new Unready(unready.sinceNanos(), what);
    }

    /// Refuses a request, since this coordinator does not answer yet.
    R loading() {
        var now = unready;
        return kind.loading(
                Duration.ofNanos(System.nanoTime() - now.sinceNanos()), now.isOver() ? "it has just begun" : now.why());
    }

    void begin(ExpiryPause pause) {
        machine.inherit(pause);
        inTurn(this::loadWhenLeading);
    }

    /// May be called from any thread.
    void topicsChanged() {
        inTurn(() -> {
            var current = active;
            if (current != null) {
                step(current, new CoordinatorEvent.TopicsChanged<>(now(), metadata.get()));
            }
        });
    }

    /// May be called from any thread.
    CompletableFuture<Answer<R>> ask(Q request) {
        var before = active;
        if (before != null && before.answers().isFull() && !kind.isUrgent(request)) {
            return CompletableFuture.completedFuture(new Answer.Given<>(kind.busy(PendingAnswers.REQUESTS_MAX)));
        }
        var answer = new CompletableFuture<Answer<R>>();
        turns.execute(() -> decide(request, answer), () -> isShort(request));
        return answer;
    }

    private boolean isShort(Q request) {
        return !ended && unready.isOver() && machine.isShort(request);
    }

    private void decide(Q request, CompletableFuture<Answer<R>> answer) {
        var current = active;
        if (ended) {
            answer.complete(new Answer.NotCoordinator<>());
        } else if (current == null
                || !unready.isOver()
                || machine.lagsBehind(dependencies.newestImage().get(), request)) {
            answer.complete(new Answer.Given<>(loading()));
        } else if (kind.needsCommit(request) && cannotCommit(current)) {
            answer.complete(new Answer.Given<>(kind.cannotCommit()));
        } else {
            // A short turn may release the answer of a long request, whose callbacks may be long too.
            Consumer<Answer<R>> asker =
                    isShort(request) ? answer::complete : given -> turns.onOwnThread(() -> answer.complete(given));
            runOrEnd(() -> step(
                    current,
                    new CoordinatorEvent.Requested<>(now(), current.answers().await(asker), request)));
        }
    }

    /// Returns whether commits are stuck. More records would then only pile up and delay the answers to other requests.
    private boolean cannotCommit(Active<R> current) {
        return current.log().isStalled() || dependencies.partitions().isUnderMinInSync(leadership.partition());
    }

    private void loadWhenLeading() {
        var epoch = leadership.epoch();
        switch (dependencies.partitions().view(leadership.partition()).orElseGet(PartitionView.Opening::new)) {
            case PartitionView.Leading leading when leading.epoch().equals(epoch) -> load(leading);
            case PartitionView.Leading leading
            when leading.epoch().isAfter(epoch) -> end("epoch " + leading.epoch() + " has begun");
            case PartitionView.Leading _, PartitionView.Following _, PartitionView.Opening _ -> {
                var _ = after(OPEN_CHECK_MILLIS, this::loadWhenLeading);
            }
            case PartitionView.Failed(var _, var message) -> end(message);
            case PartitionView.Closed() -> end("the partition is closed");
        }
    }

    private void load(PartitionView.Leading leading) {
        var many = kind.subject().many();
        var log = new EpochLog(leadership, leading.log(), dependencies, this::inTurn, this::afterCommit, this);
        long beginNanos = System.nanoTime();
        waitsFor("it reads the log up to offset " + log.end());
        try {
            if (!log.read(machine::replay)) {
                end("compaction dropped tombstones before they were read");
                return;
            }
        } catch (LogClosedException e) {
            end("its log was closed while it was read");
            return;
        } catch (IOException | MalformedBatchException | InvariantViolation e) {
            LOG.error("the {} of {} cannot be loaded", many, name(), e);
            end("its " + many + " could not be loaded: see the broker's log");
            return;
        }
        LOG.info(
                "the {} of {} are loaded up to offset {} in epoch {}, after {} ms",
                many,
                name(),
                log.end(),
                leadership.epoch(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
        var loaded = new Active<R>(
                log, new PendingAnswers<>(new HeldAnswers<>(leadership.epoch(), log.end()), this::confirmLeader));
        active = loaded;
        machine.follow(() -> new CoordinatorMachine.Backlog(
                log.uncommittedRecords(),
                log.isLate() || dependencies.partitions().isUnderMinInSync(leadership.partition())));
        log.watch();
        step(loaded, new CoordinatorEvent.Loaded<>(now()));
        followMetadata(loaded);
    }

    /// Becomes ready once this broker's metadata are at least as new as those that the records were written with.
    private void followMetadata(Active<R> current) {
        var image = metadata.get();
        step(current, new CoordinatorEvent.TopicsChanged<>(now(), image));
        if (ended) {
            return;
        }
        var needed = machine.metadataIndexNeeded();
        if (needed.isPresent()) {
            waitsFor("this broker has followed the metadata to %d, and the %s were written with those of %d"
                    .formatted(image.index(), kind.subject().many(), needed.getAsLong()));
            var _ = after(OPEN_CHECK_MILLIS, () -> followMetadata(current));
        } else {
            waitsFor("");
            machine.began(request -> {
                var _ = ask(request);
            });
            kind.began(this::ask);
        }
    }

    /// Checks that this broker still leads. The future completes in a turn.
    private CompletableFuture<Boolean> confirmLeader() {
        return dependencies
                .partitions()
                .confirmLeader(leadership.partition(), leadership.epoch(), CONFIRM_WAIT_MAX)
                .handleAsync((leads, failure) -> failure == null && leads, turns);
    }

    private void step(Active<R> current, CoordinatorEvent<Q> event) {
        if (ended) {
            return;
        }
        try {
            carryOut(current, machine.step(event), kind.sharesAppends(event));
            machine.nextTickMillis().ifPresent(millis -> ticks.schedule(millis, now().monotonicMillis()));
        } catch (InvariantViolation e) {
            LOG.error("the {} of {} are inconsistent", kind.subject().many(), name(), e);
            end(String.valueOf(e.getMessage()));
        }
    }

    private void carryOut(Active<R> current, Decision<R> decision, boolean sharesAppend) {
        if (!decision.parts().isEmpty()) {
            current.log().append(decision.parts(), sharesAppend);
            current.answers().appended(current.log().end());
        }
        current.answers().hold(decision);
    }

    @Override
    public void committed(Offset highWatermark) {
        var current = active;
        if (current != null && !ended) {
            current.answers().committed(leadership.epoch(), highWatermark);
        }
    }

    @Override
    public void lost(String why) {
        end(why);
    }

    private void tick() {
        var current = active;
        if (current != null) {
            step(current, new CoordinatorEvent.Tick<>(now()));
        }
    }

    private @Nullable ScheduledFuture<?> after(long millis, Runnable action) {
        try {
            return dependencies.timers().schedule(() -> inTurn(action), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            end("the node stops");
            return null;
        }
    }

    private Moment now() {
        return new Moment(
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                dependencies.partitions().wallMillis());
    }

    private void inTurn(Runnable action) {
        turns.execute(() -> runUnlessEnded(action));
    }

    private void afterCommit(Runnable action) {
        turns.execute(() -> runUnlessEnded(action), () -> {
            var current = active;
            return current != null && current.answers().holdsFew();
        });
    }

    private void runUnlessEnded(Runnable action) {
        if (!ended) {
            runOrEnd(action);
        }
    }

    /// Ends this coordinator if the action throws. Otherwise pending requests would wait forever, and no new
    /// coordinator would take over the partition.
    private void runOrEnd(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.error("the coordinator of {} failed", name(), e);
            end("it failed: " + e.getMessage());
        }
    }

    private void end(String why) {
        if (ended) {
            return;
        }
        ended = true;
        var since = unready.isOver() ? System.nanoTime() : unready.sinceNanos();
        unready = new Unready(since, "it is reloading, because last time " + why);
        LOG.info("the coordinator of {} in epoch {} ends: {}", name(), leadership.epoch(), why);
        ticks.cancel();
        turns.onOwnThread(this::release);
    }

    /// Frees the memory and answers all pending requests, which may be many.
    private void release() {
        memory.close();
        var current = active;
        if (current != null) {
            current.answers().giveUp();
        }
        onEnd.run();
    }

    @Override
    public void close() {
        turns.execute(() -> end("it no longer leads the partition"));
    }
}
