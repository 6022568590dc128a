package io.weirlog.server.controller;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.BrokerStanding;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.internal.v1.LifeOver;
import io.weirlog.internal.v1.NotActive;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.DiskDelay;
import io.weirlog.metadata.controller.DiskShortage;
import io.weirlog.metadata.controller.LeaderBalancer;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.metadata.controller.TrashExpiry;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the decisions of [BrokerLiveness] while this node is the active controller. Its one thread also runs
/// [LeadershipMoves] and [LogElector].
public final class Controller implements Submitter, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final long TICK_MILLIS = 50;
    private static final long ANSWER_MILLIS_MAX = 3_000;
    private static final Duration TRASH_INTERVAL = Duration.ofSeconds(1);

    private final Supplier<QuorumRole> role;
    private final Submitter quorum;
    private final MetadataFeed feed;
    private final InstantSource clock;
    private final ScheduledExecutorService thread = Timers.named("weirlog-controller");

    private final Supplier<Optional<FormerLeader>> former;
    private final BrokerLiveness liveness;
    private final LeadershipMoves moves;
    private final LogElector elector;
    private final SelfServiceRate selfService = new SelfServiceRate();
    private final TrashExpiry expiry = new TrashExpiry();
    private final HeartbeatStreams streams = new HeartbeatStreams();
    /// The term in which this node is the active controller; empty while it is not.
    private OptionalLong term = OptionalLong.empty();
    /// The ticks of that term. A controller that stands by needs none.
    private Future<?> ticks = CompletableFuture.completedFuture(null);

    private long nextStream;
    private volatile Runnable unreachable = () -> {};

    /// @param quorum submits a command once, through this node's own quorum member
    /// @param former is asked once each time that this controller becomes active
    /// @param clock stamps and expires the entries of the trash
    public Controller(
            Supplier<QuorumRole> role,
            Supplier<Optional<FormerLeader>> former,
            Submitter quorum,
            MetadataFeed feed,
            BrokerLiveness.Times times,
            LeaderBalancer.Rules balance,
            LogElector.Logs logs,
            InstantSource clock) {
        this.role = role;
        this.quorum = quorum;
        this.feed = feed;
        this.clock = clock;
        this.elector =
                new LogElector(times.sessionMillis(), feed::image, logs, this::attemptAtFloor, Controller::nowMillis);
        this.former = former;
        this.liveness = new BrokerLiveness(times);
        this.moves = new LeadershipMoves(
                times.sessionMillis(),
                balance,
                feed::image,
                streams,
                this::attemptAtFloor,
                this::execute,
                Controller::nowMillis);
        roleChanged();
        var _ = Scheduler.every(TRASH_INTERVAL, thread, "trash-expiry", this::sweepTrash);
    }

    /// Makes this controller read its role now. Without this call, one that stands by reads it only once a second.
    public void roleChanged() {
        execute(this::followRole);
    }

    /// Replaces the rules by which leadership returns to preferred leaders.
    public void reconfigure(LeaderBalancer.Rules balance) {
        execute(() -> moves.reconfigure(balance));
    }

    /// Sets the action that lets another controller take over when no broker reaches this one. It must not block.
    public void onUnreachable(Runnable action) {
        unreachable = action;
    }

    /// A broker's heartbeat.
    ///
    /// @param isLocal whether the broker runs in this node
    record Beat(
            BrokerId broker,
            BrokerEpoch epoch,
            UUID incarnation,
            long metadataIndex,
            BrokerLiveness.Wish wish,
            List<DiskDelay> disks,
            List<DiskShortage> shortages,
            Optional<LinkReport> links,
            boolean isLocal) {}

    /// A broker's stream to this controller.
    final class Stream {
        private final long id;

        private Stream(long id) {
            this.id = id;
        }

        void heard(Beat beat) {
            execute(() -> {
                elector.heard(beat.broker());
                step(new Event.Heard(
                        id,
                        nowMillis(),
                        beat.broker(),
                        beat.epoch(),
                        beat.incarnation(),
                        beat.metadataIndex(),
                        beat.wish()));
                if (streams.isOpen(id)) {
                    moves.heard(id, beat);
                }
            });
        }

        void endLife(String message) {
            execute(() -> tellToStop(id, message));
        }

        void broken() {
            execute(() -> {
                streams.remove(id);
                step(new Event.StreamBroken(id, nowMillis()));
            });
        }
    }

    /// Opens a stream whose answers go to `answers`; they end when this controller is not the active one any more.
    Stream open(StreamObserver<HeartbeatResponse> answers) {
        long id;
        synchronized (this) {
            id = ++nextStream;
        }
        execute(() -> {
            followRole();
            streams.add(id, answers);
            if (term.isEmpty()) {
                streams.end(id, notActive());
            }
        });
        return new Stream(id);
    }

    InstantSource clock() {
        return clock;
    }

    /// Makes one attempt to append a command to the log, unless it is a registration that would replace a live broker.
    @Override
    public CompletableFuture<Submission> submit(byte[] command) {
        MetadataCommand decoded;
        try {
            decoded = CommandCodec.decode(ByteBuffer.wrap(command));
        } catch (MalformedRecordException e) {
            return CompletableFuture.completedFuture(new Submission.Answered(
                    new MetadataReply.Rejected(RejectReason.COMMAND_TOO_LARGE, String.valueOf(e.getMessage()))));
        }
        var refusal = FeatureGate.refusal(feed.image().featureLevel(), decoded);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(new Submission.Answered(refusal.get()));
        }
        if (decoded instanceof MetadataCommand.AlterAccess alter) {
            var tooFast = selfService.refusal(alter.request(), nowMillis());
            if (tooFast.isPresent()) {
                return CompletableFuture.completedFuture(new Submission.Overloaded(tooFast.get()));
            }
        }
        if (decoded instanceof MetadataCommand.RegisterBroker register) {
            return submitRegistration(register, command);
        }
        return quorum.submit(command);
    }

    private CompletableFuture<Submission> submitRegistration(MetadataCommand.RegisterBroker register, byte[] command) {
        var judged = new CompletableFuture<Optional<MetadataReply>>();
        execute(() -> {
            followRole();
            judged.complete(barrier(register));
        });
        return judged.thenCompose(reply -> reply.isPresent()
                ? CompletableFuture.<Submission>completedFuture(new Submission.Answered(reply.get()))
                : quorum.submit(command));
    }

    private Optional<MetadataReply> barrier(MetadataCommand.RegisterBroker register) {
        var barrier =
                liveness.registrationBarrier(feed.image(), register.brokerId(), register.incarnation(), nowMillis());
        if (barrier.isEmpty() && term.isPresent()) {
            elector.registers(register);
        }
        return barrier.map(message -> new MetadataReply.Rejected(RejectReason.BROKER_IN_SERVICE, message));
    }

    private void tick() {
        followRole();
        step(new Event.Tick(nowMillis()));
        if (term.isPresent()) {
            moves.tick();
            elector.tick();
        }
    }

    /// A sweep that fails is due again at the next turn, and one that is applied twice changes nothing.
    private void sweepTrash() {
        followRole();
        var sweep = expiry.tick(feed.image(), clock.millis(), nowMillis());
        if (sweep.isPresent() && term.isPresent()) {
            var _ = attemptAtFloor(new MetadataCommand.AlterTrash(Uuids.newRequestId(), sweep.get()));
        }
    }

    /// Activates or deactivates this controller to match the role of this node's quorum member.
    private void followRole() {
        var own = role.get();
        var now = own instanceof QuorumRole.Active leads ? OptionalLong.of(leads.term()) : OptionalLong.empty();
        if (now.equals(term)) {
            return;
        }
        if (term.isPresent()) {
            LOG.info("this node is not the active controller of term {} any more", term.getAsLong());
            step(new Event.Deactivated());
            moves.deactivate();
            streams.endAll(notActive());
        }
        term = now;
        ticks.cancel(false);
        if (term.isPresent()) {
            ticks = Scheduler.nowAndEvery(Duration.ofMillis(TICK_MILLIS), thread, "controller", this::tick);
            LOG.info("this node is the active controller of term {}", term.getAsLong());
            step(new Event.Activated(nowMillis(), former.get()));
            moves.activate();
        }
    }

    private HeartbeatResponse notActive() {
        var notActive = NotActive.newBuilder();
        if (role.get() instanceof QuorumRole.Following(var leader)) {
            notActive.setActiveNodeId(leader.value());
        }
        return HeartbeatResponse.newBuilder().setNotActive(notActive).build();
    }

    private void step(Event event) {
        for (var effect : liveness.step(feed.image(), event)) {
            switch (effect) {
                case Effect.Answer answer -> answer(answer);
                case Effect.EndLife(var stream, var message) -> tellToStop(stream, message);
                case Effect.Propose propose
                when elector.defers(propose) -> step(new Event.ProposalEnded(propose.broker()));
                case Effect.Propose propose -> propose(propose);
                case Effect.HandOver() -> unreachable.run();
                case Effect.FenceTogether(var lives) -> fence(lives);
            }
        }
    }

    /// A broker cannot register, and so cannot raise the level, until its former incarnation is fenced. So this must
    /// also work in a cluster whose level has no joint fence.
    private void fence(List<MetadataCommand.BrokerLife> lives) {
        var command = new MetadataCommand.FenceBrokers(Uuids.newRequestId(), lives);
        if (FeatureGate.refusal(feed.image().featureLevel(), command).isPresent()) {
            lives.forEach(life -> propose(new Effect.Propose(life.id(), life.epoch(), BrokerLiveness.Step.FENCE)));
        } else {
            propose(
                    "brokers " + lives + ": fence",
                    command,
                    lives.stream().map(MetadataCommand.BrokerLife::id).toList());
        }
    }

    private void tellToStop(long stream, String message) {
        if (streams.isOpen(stream)) {
            LOG.warn("a broker was told to stop: {}", message);
            var over = LifeOver.newBuilder().setMessage(message);
            streams.end(stream, HeartbeatResponse.newBuilder().setLifeOver(over).build());
        }
    }

    private void answer(Effect.Answer answer) {
        var standing = BrokerStanding.newBuilder()
                .setFenced(answer.fenced())
                .setDraining(answer.draining())
                .setMayStop(answer.mayStop())
                .setNextHeartbeatMillis((int) answer.nextHeartbeatMillis());
        streams.send(
                answer.stream(),
                HeartbeatResponse.newBuilder().setStanding(standing).build());
    }

    private void propose(Effect.Propose effect) {
        var requestId = Uuids.newRequestId();
        var command = switch (effect.step()) {
            case FENCE -> new MetadataCommand.FenceBroker(requestId, effect.broker(), effect.epoch());
            case UNFENCE -> new MetadataCommand.UnfenceBroker(requestId, effect.broker(), effect.epoch());
            case DRAIN -> new MetadataCommand.DrainBroker(requestId, effect.broker(), effect.epoch());
        };
        propose(
                "broker %s of epoch %s: %s".formatted(effect.broker(), effect.epoch(), effect.step()),
                command,
                List.of(effect.broker()));
    }

    private void propose(String what, MetadataCommand command, List<BrokerId> brokers) {
        LOG.info("{}", what);
        // Submit once, through this node's own member: this decision must not reach the log of a later term through
        // another controller. The next active controller decides again.
        var _ = attempt(command).thenAccept(submission -> {
            switch (submission) {
                case Submission.Answered(MetadataReply.Rejected(var _, var message)) ->
                    LOG.warn("{} was refused: {}", what, message);
                case Submission.Answered _ -> {}
                case Submission.NotAppended(var reason) -> LOG.warn("{} was not proposed: {}", what, reason);
                case Submission.Overloaded(var reason) -> LOG.warn("{} was not proposed: {}", what, reason);
                case Submission.Unknown(var reason) -> LOG.warn("{} is not certain: {}", what, reason);
            }
            execute(() -> brokers.forEach(broker -> step(new Event.ProposalEnded(broker))));
        });
    }

    /// Below the floor the controller only keeps the brokers' sessions. Its other decisions assume newer rules.
    private CompletableFuture<Submission> attemptAtFloor(MetadataCommand command) {
        return feed.image().isBelowFloor()
                ? CompletableFuture.completedFuture(new Submission.NotAppended("the feature level is not raised yet"))
                : attempt(command);
    }

    /// Submits the command with a timeout, because nothing else is proposed for the same brokers until it completes.
    private CompletableFuture<Submission> attempt(MetadataCommand command) {
        return quorum.submit(CommandCodec.encode(command))
                .copy()
                .completeOnTimeout(
                        new Submission.Unknown("no answer within " + ANSWER_MILLIS_MAX + " ms"),
                        ANSWER_MILLIS_MAX,
                        TimeUnit.MILLISECONDS);
    }

    private void execute(Runnable task) {
        Timers.tryExecute(thread, () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                if (!thread.isShutdown()) {
                    LOG.error("a step of the controller failed", e);
                }
            }
        });
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
