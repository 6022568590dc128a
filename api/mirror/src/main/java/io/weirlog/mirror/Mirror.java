package io.weirlog.mirror;

import io.weirlog.mirror.core.Effect;
import io.weirlog.mirror.core.Event;
import io.weirlog.mirror.core.MirrorMachine;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.core.Progress;
import io.weirlog.mirror.core.Time;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process of `weirlog mirror run`. One thread steps the [MirrorMachine], and gives its effects to a [Session].
public final class Mirror implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);
    private static final long TICK_MILLIS_MAX = 100;
    private static final long PAUSE_PER_TICK_TIME = 9;
    private static final long FAREWELL_SECONDS = 3;

    private final Site source;
    private final Site target;
    private final MirrorOptions options;
    private final Consumer<String> notes;
    private final MirrorMachine machine;
    private final ScheduledExecutorService loop = Timers.named("weirlog-mirror");
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private Session session;
    private boolean hasEnded;
    private long nextTickMillis = Long.MIN_VALUE;
    private volatile Progress progress = Progress.waiting("", false, OptionalLong.empty());
    private volatile boolean missesTarget;
    private volatile boolean isConnected;

    /// Starts at once.
    ///
    /// @param notes gets a sentence for each change of state, on the mirror's thread
    public Mirror(Site source, Site target, MirrorOptions options, Consumer<String> notes) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.notes = notes;
        machine = new MirrorMachine(options, UUID.randomUUID().toString());
        session = newSession();
        var tick = Duration.ofMillis(Math.clamp(options.interval().toMillis() / 5, 1, TICK_MILLIS_MAX));
        var _ = Scheduler.nowAndEvery(tick, loop, "mirror", this::tick);
    }

    private Session newSession() {
        return new Session(source, target, options, loop, this::step);
    }

    /// Completes with the reason if the mirror refuses to run, or has met a fault of its own.
    public CompletableFuture<String> refusal() {
        return refusal;
    }

    public Progress progress() {
        return progress;
    }

    /// Returns whether all looks at the target have failed, so that its role is unknown.
    public boolean missesTarget() {
        return missesTarget;
    }

    /// Returns whether the latest attempt to read both clusters has worked.
    public boolean isConnected() {
        return isConnected;
    }

    /// A tick visits every partition, on the thread that also copies. So long ticks come less often.
    private void tick() {
        long begunMillis = now().millis();
        if (begunMillis >= nextTickMillis) {
            step(new Event.Tick());
            long endedMillis = now().millis();
            long pauseMillis = PAUSE_PER_TICK_TIME * (endedMillis - begunMillis);
            nextTickMillis =
                    endedMillis + Math.min(pauseMillis, options.interval().toMillis() / 5);
        }
    }

    private void step(Event event) {
        if (hasEnded) {
            return;
        }
        try {
            machine.step(now(), event).forEach(this::carryOut);
            if (event instanceof Event.Tick) {
                progress = machine.progress();
                missesTarget = machine.missesTarget();
                isConnected = machine.isConnected();
            }
        } catch (RuntimeException e) {
            // The machine may be left in any state. A new process begins from the stored one.
            LOG.error("the mirror has failed", e);
            end("the mirror has failed: " + e);
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Look _ -> session.look();
            case Effect.Claim claim -> session.claim(claim);
            case Effect.Leave _ -> {
                session.close();
                session = newSession();
            }
            case Effect.Quit(var reason) -> end(reason);
            case Effect.Note(var text) -> notes.accept(text);
            case Effect.Write(var changes) -> session.write(changes);
            case Effect.TakeSurvey(boolean withPositions) -> session.survey(withPositions);
            case Effect.Apply(var topic, var change) -> session.apply(topic, change);
            case Effect.Compare(var lane, var checked) -> session.compare(lane, checked);
            case Effect.Copy(var lane, var from) -> session.copy(lane, from);
            case Effect.Fill(var lane, long end) -> session.streams().fill(lane, end);
            case Effect.CompareKeys(var lane, long end) -> session.compareKeys(lane, end);
            case Effect.Close(var lane) -> session.streams().close(lane);
            case Effect.Store(var checkpoint) -> session.store(checkpoint);
            case Effect.CopyAccess _ -> session.copyAccess();
        }
    }

    private void end(String reason) {
        hasEnded = true;
        session.close();
        refusal.complete(reason);
    }

    private static Time now() {
        return new Time(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), System.currentTimeMillis());
    }

    /// Stops, and lets another process take over at once. The caller closes the clients.
    @Override
    public void close() {
        var done = new CompletableFuture<Boolean>();
        if (Timers.tryExecute(loop, () -> stop(done))) {
            var _ = Timers.completeOnTimeout(done, false, FAREWELL_SECONDS, TimeUnit.SECONDS)
                    .join();
            loop.shutdown();
        }
    }

    private void stop(CompletableFuture<Boolean> done) {
        var farewell = machine.farewell(now()).filter(_ -> !hasEnded);
        var ended = session;
        hasEnded = true;
        ended.close();
        Thread.startVirtualThread(() -> {
            try {
                farewell.ifPresent(new StateLog(new Site(target.client(), done::isDone), ended.lastState())::write);
            } catch (RuntimeException e) {
                LOG.debug("another process must wait for its takeover", e);
            }
            done.complete(true);
        });
    }
}
