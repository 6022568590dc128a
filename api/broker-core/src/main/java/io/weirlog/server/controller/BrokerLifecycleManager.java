package io.weirlog.server.controller;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.weirlog.common.Backoff;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.BrokerStanding;
import io.weirlog.internal.v1.BrokerWish;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.HeartbeatRequest;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.internal.v1.NotActive;
import io.weirlog.metadata.controller.ActiveClock;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.DiskDelay;
import io.weirlog.metadata.controller.DiskShortage;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this broker's heartbeats to the active controller, and follows the controller's answers through these states:
///
/// ```
/// registered, fenced --SERVE: caught up--> in service --DRAIN: leaderships moved--> may stop --STOP--> fenced
/// ```
public final class BrokerLifecycleManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycleManager.class);
    /// The interval of polling for a silent controller while a heartbeat has no answer.
    private static final long LOOK_MILLIS = 50;
    /// At other times, polls only measure pauses of this process.
    private static final Duration IDLE_LOOK = Duration.ofMillis(200);
    /// A longer gap between two polls is a pause of this process.
    private static final long LOOK_MILLIS_MAX = 250;
    private static final long SILENCE_MILLIS_MIN = 500;
    private static final long SILENCE_MILLIS_MAX = 1_500;
    /// The longest heartbeat interval. `SILENCE_MILLIS_MAX` covers two such intervals.
    private static final int INTERVAL_MILLIS_MAX = 600;
    /// A stopping broker gives up after no controller has answered for this long.
    private static final long GIVE_UP_MILLIS = 1_000;
    /// A drain waits this long for a controller that may only be busy: it has just moved all the broker's leaderships.
    private static final long BUSY_GIVE_UP_MILLIS = 5_000;
    private static final Backoff BACKOFF = new Backoff(20, 250);

    private final NodeIdentity identity;
    private final Controllers controllers;
    private final NodeConnections connections;
    private final BrokerEpoch epoch;
    private final UUID incarnation;
    private final Subject subject;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final ScheduledExecutorService timer = Timers.named("weirlog-life");
    /// The last silent stream to each controller stays open until a newer one is answered. A controller that is only
    /// slow would take its end for this broker's death, and fence the broker before its session expires.
    private final Map<BrokerId, HeartbeatStream> silent = new HashMap<>();

    private BrokerWish wish = BrokerWish.BROKER_WISH_SERVE;
    private Optional<BrokerStanding> standing = Optional.empty();
    private @Nullable HeartbeatStream current;
    private Optional<BrokerId> hint = Optional.empty();
    private long nextConnectMillis = nowMillis();
    private long nextLookMillis = nowMillis();
    private long checkedMillis = nowMillis();
    private int retries;
    private long answeredMillis = nowMillis();
    /// The controller that answered last, until it ends a stream or says that it is not active.
    private Optional<BrokerId> lastActive = Optional.empty();
    /// The controllers whose last answer was that they are not active.
    private final Set<BrokerId> standingBy = new HashSet<>();
    /// Whether the current controller outage has been logged.
    private boolean outageTold;

    private boolean closed;

    /// The broker that the heartbeats are about. No method may wait for a disk.
    @FunctionalInterface
    public interface Subject {
        /// Returns the index up to which the broker has applied the metadata and taken its roles.
        long metadataIndex();

        default List<DiskDelay> slowDirectories() {
            return List.of();
        }

        default List<DiskShortage> scarceDirectories() {
            return List.of();
        }

        /// Receives the replicas that the active controller bars from in-sync sets for the next seconds.
        default void bar(Map<BrokerId, Set<TopicPartition>> replicas) {}

        /// Returns the state of the links to other brokers; empty if they are not measured.
        default Optional<LinkReport> links() {
            return Optional.empty();
        }

        /// Receives the active controller's verdict on slow brokers and broken links.
        default void demote(List<Demotion> demotions) {}
    }

    public BrokerLifecycleManager(
            NodeIdentity identity,
            Controllers controllers,
            NodeConnections connections,
            BrokerEpoch epoch,
            UUID incarnation,
            Subject subject) {
        this.identity = identity;
        this.controllers = controllers;
        this.connections = connections;
        this.epoch = epoch;
        this.incarnation = incarnation;
        this.subject = subject;
        controllers.onRoleChange(() -> Timers.tryExecute(timer, this::check));
        var _ = Scheduler.nowAndEvery(IDLE_LOOK, timer, "broker-heartbeats", this::check);
    }

    public BrokerEpoch epoch() {
        return epoch;
    }

    /// Completes with the cause if the controller ends this incarnation of the broker. The node must then stop.
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    /// Whether the broker was in service when a controller last answered.
    public synchronized boolean inService() {
        return standing.filter(now -> !now.getFenced()).isPresent();
    }

    /// Waits until the broker is in service. Returns false on a timeout, a failure or a close.
    public boolean awaitInService(Duration timeout) throws InterruptedException {
        return await(now -> !now.getFenced(), timeout, timeout::toMillis);
    }

    /// Asks the controller to move this broker's leaderships, and waits until all movable ones have moved and
    /// this broker has applied that.
    ///
    /// @return false on a timeout, or if no controller answers
    public boolean drain(Duration timeout) throws InterruptedException {
        wish(BrokerWish.BROKER_WISH_DRAIN);
        return await(BrokerStanding::getMayStop, timeout, () -> expectsAnswer() ? BUSY_GIVE_UP_MILLIS : GIVE_UP_MILLIS);
    }

    /// Whether a controller is active, or enough of them run to elect one. A voter knows the successor that it has
    /// handed over to before that one answers heartbeats.
    private boolean expectsAnswer() {
        var running = new HashSet<>(standingBy);
        if (controllers.isVoter()) {
            running.add(identity.nodeId());
        }
        return lastActive.isPresent()
                || (controllers.isVoter() && controllers.active().isPresent())
                || (running.size() > 1
                        && 2 * running.size() > controllers.addresses().size());
    }

    /// Reports that this broker serves no more clients, and waits until it is out of service.
    public boolean stopped(Duration timeout) throws InterruptedException {
        wish(BrokerWish.BROKER_WISH_STOP);
        return await(BrokerStanding::getFenced, timeout, () -> GIVE_UP_MILLIS);
    }

    private synchronized void wish(BrokerWish next) {
        wish = next;
        // Discard the controller's last answer, which refers to the previously requested state.
        standing = Optional.empty();
        if (current != null) {
            current.nextBeatMillis = nowMillis();
            checkIn(0);
        }
    }

    /// Schedules an extra check, so that a heartbeat or reconnect does not wait for the next poll.
    private synchronized void checkIn(long millis) {
        if (!closed) {
            var _ = timer.schedule(this::check, millis, TimeUnit.MILLISECONDS);
        }
    }

    /// @param silenceMillisMax the wait ends early once no controller has answered for this long, not counting
    ///     pauses of this process
    private synchronized boolean await(
            Predicate<BrokerStanding> condition, Duration timeout, LongSupplier silenceMillisMax)
            throws InterruptedException {
        long begun = nowMillis();
        var running = new ActiveClock(BrokerLifecycleManager::nowMillis);
        long answered = answeredMillis;
        long silentSince = 0;
        while (standing.filter(condition).isEmpty()) {
            long now = running.getAsLong();
            if (answered != answeredMillis) {
                answered = answeredMillis;
                silentSince = now;
            }
            long left = Math.min(
                    begun + timeout.toMillis() - nowMillis(), silentSince + silenceMillisMax.getAsLong() - now);
            if (left <= 0 || failure.isDone() || closed) {
                return false;
            }
            wait(Math.min(left, LOOK_MILLIS));
        }
        return true;
    }

    private synchronized void check() {
        long now = nowMillis();
        var life = current;
        if (closed || failure.isDone()) {
            return;
        }
        tellOutage();
        long pausedMillis = now - checkedMillis - LOOK_MILLIS_MAX;
        checkedMillis = now;
        if (life != null && pausedMillis > 0) {
            // The controller was not silent. Little is left of the session, and the open stream is the fastest way.
            life.heardMillis = Math.min(now, life.heardMillis + pausedMillis);
        }
        if (life == null) {
            if (now >= nextConnectMillis) {
                connect(now);
            }
        } else if (controllers.isVoter()
                && controllers
                        .active()
                        .filter(active -> !active.equals(life.node))
                        .isPresent()) {
            // The quorum shows a new controller before the stream times out.
            life.cancel("another controller is active");
            broken(life, "another one is active");
        } else if (now - life.heardMillis > life.silenceMillisMax) {
            var older = silent.put(life.node, life);
            if (older != null) {
                older.cancel("the controller is silent");
            }
            // Nothing probes a node that is only a controller, and the next attempt may go to any of them.
            controllers.addresses().forEach((node, address) -> {
                if (!node.equals(identity.nodeId())) {
                    connections.replaceSilent(address);
                }
            });
            broken(life, "it is silent");
        } else if (life.isLeftBehind.getAsBoolean() && silent.putIfAbsent(life.node, life) == null) {
            // A new controller grants the former one's broker only half a session.
            hint = Optional.of(life.node);
            broken(life, "its connection has a successor");
        } else if (now >= life.nextBeatMillis) {
            life.beat(now);
        }
        if (current != null && current.awaitsAnswer && now >= nextLookMillis) {
            nextLookMillis = now + LOOK_MILLIS;
            checkIn(LOOK_MILLIS);
        }
    }

    /// Logs the start of an outage once. `stands` logs its end.
    private void tellOutage() {
        var outage = controllers.outage();
        if (outage.isPresent() && !outageTold) {
            outageTold = true;
            LOG.warn("{}. This broker keeps serving its current partitions", outage.get());
        }
    }

    /// A broker that has to guess tries another controller before one that was silent.
    private BrokerId candidate() {
        var node = controllers.candidate();
        return silent.containsKey(node) ? controllers.candidate() : node;
    }

    private void connect(long now) {
        var node = hint.orElseGet(this::candidate);
        hint = Optional.empty();
        var life = new HeartbeatStream(node, now);
        current = life;
        try {
            var address = controllers.address(node);
            long successors = connections.successors(address);
            life.isLeftBehind = () -> connections.successors(address) != successors;
            connections.retryNow(address);
            // Each answer schedules the next heartbeat, so it must not wait behind the work of clients.
            ControllerServiceGrpc.newStub(connections.channel(address))
                    .withExecutor(answer -> Timers.tryExecute(timer, answer))
                    .heartbeat(life);
            life.beat(now);
        } catch (IllegalStateException e) {
            broken(life, String.valueOf(e.getMessage()));
        }
    }

    private synchronized void broken(HeartbeatStream life, String reason) {
        if (current == life) {
            current = null;
            standingBy.remove(life.node);
            controllers.failed(life.node);
            connectIn(BACKOFF.jitteredMillis(retries, ThreadLocalRandom.current()));
            LOG.debug("the heartbeats to node {} ended: {}", life.node, reason);
        }
    }

    private synchronized void endedByController(HeartbeatStream life) {
        if (current == life) {
            lastActive = lastActive.filter(node -> !node.equals(life.node));
            notifyAll();
        }
    }

    private void cancelSilent() {
        silent.values().forEach(stream -> stream.cancel("the controller was silent"));
        silent.clear();
    }

    private void connectIn(long millis) {
        nextConnectMillis = nowMillis() + millis;
        retries++;
        checkIn(millis);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            cancelSilent();
            if (current != null) {
                current.cancel("the node stops");
            }
            notifyAll();
        }
        timer.shutdownNow();
    }

    /// One stream to one controller. The enclosing manager's monitor guards its fields.
    private final class HeartbeatStream implements ClientResponseObserver<HeartbeatRequest, HeartbeatResponse> {
        private final BrokerId node;
        private long heardMillis;
        private long nextBeatMillis;
        private boolean awaitsAnswer;
        private long silenceMillisMax = SILENCE_MILLIS_MAX;
        /// Whether the stream has had no answer yet, and its connection was replaced for its silence.
        private BooleanSupplier isLeftBehind = () -> false;

        private @Nullable ClientCallStreamObserver<HeartbeatRequest> call;

        HeartbeatStream(BrokerId node, long now) {
            this.node = node;
            this.heardMillis = now;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<HeartbeatRequest> started) {
            call = started;
        }

        void beat(long now) {
            var open = call;
            // The answer schedules the next heartbeat. If the answer is lost, the silence timeout causes a reconnect.
            nextBeatMillis = now + SILENCE_MILLIS_MAX;
            awaitsAnswer = true;
            if (open != null) {
                var request = HeartbeatRequest.newBuilder();
                subject.links().map(LinkMessages::message).ifPresent(request::setLinks);
                open.onNext(request.setCaller(identity.callerTo(node))
                        .setBrokerEpoch(epoch.value())
                        .setIncarnation(Uuids.bytes(incarnation))
                        .setMetadataIndex(subject.metadataIndex())
                        .addAllSlowDirectories(subject.slowDirectories().stream()
                                .map(DiskMessages::message)
                                .toList())
                        .addAllScarceDirectories(subject.scarceDirectories().stream()
                                .map(DiskMessages::message)
                                .toList())
                        .setWish(wish)
                        .build());
            }
        }

        void cancel(String reason) {
            var open = call;
            if (open != null) {
                open.cancel(reason, null);
            }
        }

        @Override
        public void onNext(HeartbeatResponse response) {
            synchronized (BrokerLifecycleManager.this) {
                if (current != this) {
                    return;
                }
                switch (response.getAnswerCase()) {
                    case STANDING -> stands(response.getStanding());
                    case NOT_ACTIVE -> elsewhere(response.getNotActive());
                    case LIFE_OVER -> {
                        failure.completeAsync(() ->
                                new IllegalStateException(response.getLifeOver().getMessage()));
                        BrokerLifecycleManager.this.notifyAll();
                    }
                    case BARRED -> {
                        subject.bar(DiskMessages.barred(response.getBarred()));
                        subject.demote(LinkMessages.demotions(response.getBarred()));
                    }
                    case ANSWER_NOT_SET -> {}
                }
            }
        }

        private void stands(BrokerStanding now) {
            heardMillis = nowMillis();
            awaitsAnswer = false;
            isLeftBehind = () -> false;
            cancelSilent();
            if (outageTold) {
                outageTold = false;
                LOG.info(
                        "node {} is the active controller, after {} ms without any",
                        node,
                        heardMillis - answeredMillis);
            }
            answeredMillis = heardMillis;
            lastActive = Optional.of(node);
            standingBy.clear();
            controllers.answered();
            // Cap the interval: with a long session timeout the controller would seem silent between heartbeats.
            int interval = Math.clamp(now.getNextHeartbeatMillis(), 1, INTERVAL_MILLIS_MAX);
            nextBeatMillis = heardMillis + interval;
            checkIn(interval);
            // Reconnect after 2.5 intervals, so that a successor is found within the session that it grants.
            silenceMillisMax = Math.clamp(interval * 5L / 2, SILENCE_MILLIS_MIN, SILENCE_MILLIS_MAX);
            retries = 0;
            if (standing.isPresent() && standing.get().getFenced() != now.getFenced()) {
                LOG.info("this broker is {}", now.getFenced() ? "fenced" : "unfenced");
            }
            standing = Optional.of(now);
            BrokerLifecycleManager.this.notifyAll();
        }

        private void elsewhere(NotActive notActive) {
            endedByController(this);
            standingBy.add(node);
            current = null;
            controllers.failed(node);
            if (notActive.hasActiveNodeId() && notActive.getActiveNodeId() >= 0) {
                var active = new BrokerId(notActive.getActiveNodeId());
                controllers.tell(Optional.of(active));
                hint = controllers.known(active);
            }
            connectIn(hint.isPresent() ? 0 : BACKOFF.millis(retries));
            cancel("another controller is active");
        }

        @Override
        public void onError(Throwable problem) {
            endedByController(this);
            broken(this, Problems.fromThrowable(problem).getMessage());
        }

        @Override
        public void onCompleted() {
            endedByController(this);
            broken(this, "it ended the stream");
        }
    }
}
