package io.weirlog.server.grpc.consume;

import com.google.protobuf.Duration;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.group.GroupPort;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.network.CallTurns;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.relay.Routes;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeInitialized;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Draining;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordForm;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Handles the protocol of one Consume stream. [Delivery] sends the partitions' records.
///
/// Everything happens on one sequential executor: requests, wake-ups from partitions, and the transport's readiness.
/// Credits and wake-ups may get the network thread there, on which [Delivery] sends cached batches.
final class ConsumeStream implements StreamObserver<ConsumeRequest>, OpenStreams.OpenStream {
    /// How long a group member has to commit and leave at shutdown, unless the node's grace period is shorter.
    private static final java.time.Duration MEMBER_GRACE_MAX = java.time.Duration.ofSeconds(3);

    private static final long ROOM_COMES_MILLIS = 100;
    private static final String MIRROR_CLIENT_ID = "weirlog-mirror";

    /// The maximum number of assignments in one request. Each unknown assignment causes a much larger error response.
    static final int NAMED_MAX = 100_000;

    private final NodeFacts facts;
    private final OpenStreams openStreams;
    private final Subscriptions subscriptions;
    private final PartitionReader reader;
    private final ConsumeResponses responses;
    private final CallTurns sequential;
    private final Context context = Context.current();
    private final CallRights rights = CallRights.current();
    private final Optional<RemoteSources.Dependencies> remote;
    private final Optional<GroupPort> groups;
    private final AtomicBoolean pumpQueued = new AtomicBoolean();
    private @Nullable ConsumeInitial initial;
    private @Nullable Delivery delivery;
    /// Set if the stream subscribes with a group.
    private @Nullable GroupMembership membership;
    /// Set if the stream names its partitions explicitly.
    private @Nullable ExplicitReading explicit;
    private String rack = "";
    private boolean ended;
    private boolean draining;
    /// Whether the group may have given the partitions to others.
    private boolean held;
    private CompletableFuture<?> left = CompletableFuture.completedFuture(null);
    private Future<?> graceEnds = CompletableFuture.completedFuture(null);
    private Future<?> loginEnds = CompletableFuture.completedFuture(null);
    private Future<?> roomComes = CompletableFuture.completedFuture(null);
    /// Whether a check for free response memory is scheduled.
    private boolean comesBack;
    private boolean initialSent;

    /// @param unread tracks the responses that the client has not read
    /// @param remote used to read partitions that other brokers lead; empty disables such reads
    /// @param groups reaches the group coordinators; if empty, group subscriptions are refused
    ConsumeStream(
            NodeFacts facts,
            OpenStreams openStreams,
            Subscriptions subscriptions,
            PartitionReader reader,
            ServerCallStreamObserver<Framed<ConsumeResponse>> observer,
            UnreadAnswers unread,
            CallTurns sequential,
            Optional<RemoteSources.Dependencies> remote,
            Optional<GroupPort> groups) {
        this.facts = facts;
        this.openStreams = openStreams;
        this.subscriptions = subscriptions;
        this.reader = reader;
        this.responses = new ConsumeResponses(observer, unread, this::wake);
        this.sequential = sequential;
        this.remote = remote;
        this.groups = groups;
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::wake);
        observer.setOnCancelHandler(() -> sequential.execute(this::end));
        openStreams.opened(this);
        observer.request(1);
    }

    @Override
    public void onNext(ConsumeRequest request) {
        Executor turn = request.hasCredit() ? sequential::executeQuick : sequential;
        turn.execute(() -> {
            if (!ended) {
                handle(request);
                if (explicit == null || !explicit.isWaiting()) {
                    responses.requestNext();
                }
            }
        });
    }

    /// Runs a task of this stream's, unless the stream has ended before.
    void execute(Runnable task) {
        try {
            sequential.execute(() -> {
                if (!ended) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException _) {
            // A delayed task can outlive the node, whose stop has ended all streams.
        }
    }

    /// The same after a short delay.
    void later(long millis, Runnable task) {
        var _ = openStreams.later(() -> execute(task), millis);
    }

    private void handle(ConsumeRequest request) {
        var active = delivery;
        if (request.hasInitial()) {
            var first = request.getInitial();
            onInitial(
                    remote.isPresent()
                            ? first
                            : first.toBuilder()
                                    .setIsolation(IsolationLevel.ofPeer(first.getIsolation()))
                                    .build());
            return;
        }
        if (active == null) {
            fail(ServerProblems.initialExpected("the first message of a Consume stream must be `initial`"));
            return;
        }
        switch (request.getRequestCase()) {
            case CREDIT -> active.grant(request.getCredit()).ifPresent(this::refuseCredit);
            case SEEK -> active.seek(request.getSeek());
            case PAUSE -> forEach(request.getPause().getAssignmentsList(), active::pause);
            case RESUME -> forEach(request.getResume().getAssignmentsList(), assignment -> resume(active, assignment));
            case ASSIGN -> onAssign(active, request.getAssign().getPartitionsList());
            case UNASSIGN -> forEach(request.getUnassign().getAssignmentsList(), active::remove);
            case COMMIT -> inGroup(member -> member.commit(request.getCommit()));
            case REVOKED ->
                inGroup(member -> member.revoked(request.getRevoked().getAssignmentsList()));
            case REQUEST_NOT_SET -> fail(ServerProblems.invalidRequest("a request of the stream is empty"));
            case INITIAL -> throw new IllegalStateException("handled before");
        }
        pump();
    }

    /// The stream's end leaves its group, which is no work for a network thread.
    private void refuseCredit(Problem problem) {
        execute(() -> fail(problem));
    }

    private void inGroup(Consumer<GroupMembership> action) {
        if (membership == null) {
            fail(ServerProblems.invalidRequest("`commit` and `revoked` belong to group subscriptions"));
        } else {
            action.accept(membership);
        }
    }

    /// Resumes an assignment unless it is being revoked.
    private void resume(Delivery active, int assignment) {
        if (membership == null || !membership.isRevoking(assignment)) {
            active.resume(assignment);
        }
    }

    private void forEach(List<Integer> assignments, IntConsumer action) {
        if (assignments.size() > NAMED_MAX) {
            fail(ServerProblems.invalidRequest(
                    "a request of a stream names at most " + NAMED_MAX + " assignments, not " + assignments.size()));
        } else {
            assignments.forEach(action::accept);
        }
    }

    private void onInitial(ConsumeInitial request) {
        if (initial != null) {
            fail(ServerProblems.initialExpected("`initial` came twice: it is the first message of a stream only"));
            return;
        }
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(facts.clusterId())) {
            fail(ServerProblems.clusterMismatch(request.getClusterId(), facts.clusterId()));
            return;
        }
        initial = request;
        if (request.getGzip()) {
            responses.compress();
        }
        RequestOrigin.current().named(request.getClientId());
        var asks = remote.filter(_ -> !Routes.leaderOnly(request.getRouting()));
        if (request.hasGroup() && groups.isPresent()) {
            join(request, asks, groups.get());
            return;
        }
        var reading = new ExplicitReading(this, subscriptions, request, asks.isPresent());
        explicit = reading;
        reading.begin(begun -> {
            var active = deliver(request, asks);
            active.add(begun.cursors());
            sendInitial("");
            reading.tell(begun);
            active.offerPreferred(rack);
            active.grant(request.getCredit()).ifPresent(this::fail);
            pump();
        });
    }

    /// Joins the group. The stream has no partitions until the coordinator assigns some.
    private void join(ConsumeInitial request, Optional<RemoteSources.Dependencies> asks, GroupPort port) {
        var loginLeft = rights.loginLeft();
        var drain = loginLeft.flatMap(LoginDrain::before);
        if (drain.isPresent()) {
            loginEnds = openStreams.later(
                    () -> execute(() -> stopRecords(drain.get().grace().toMillis())),
                    drain.get().after().toMillis() + 1);
        } else if (loginLeft.isPresent()) {
            fail(AccessProblems.expired("the login ends within " + LoginDrain.GRACE_MIN.toSeconds() + " s"));
            return;
        }
        var active = deliver(request, asks);
        active.grant(request.getCredit()).ifPresent(this::fail);
        if (!ended) {
            membership = new GroupReading(this, subscriptions, active, request, asks.isPresent(), this::sendInitial)
                    .join(port);
        }
    }

    private Delivery deliver(ConsumeInitial request, Optional<RemoteSources.Dependencies> asks) {
        var encoded = request.getForm() == RecordForm.RECORD_FORM_BATCHES;
        var maxBytes = request.getMaxBatchBytes() <= 0
                ? Subscriptions.DEFAULT_BATCH_BYTES
                : Math.min(request.getMaxBatchBytes(), facts.limits().maxFetchBytes());
        var active = new Delivery(
                reader,
                subscriptions,
                new BatchSender.Form(
                        encoded,
                        request.getColumns(),
                        request.getGzip(),
                        maxBytes,
                        request.getSeeksOnDamage(),
                        IsolationLevel.isNamed(request.getIsolation())),
                this,
                asks,
                new RemoteSources.Reader(IsolationLevel.of(request.getIsolation()), context, sequential));
        delivery = active;
        rack = request.getRack();
        return active;
    }

    /// @param memberId empty without a group
    private void sendInitial(String memberId) {
        initialSent = true;
        responses.open(ConsumeInitialized.newBuilder()
                .setClusterId(facts.clusterId())
                .setBrokerId(facts.nodeId().value())
                .setMemberId(memberId)
                .setHeartbeatInterval(Duration.newBuilder().setSeconds(OpenStreams.HEARTBEAT_INTERVAL.toSeconds()))
                .build());
    }

    private void onAssign(Delivery active, List<ExplicitPartition> partitions) {
        if (explicit == null) {
            fail(ServerProblems.invalidRequest("`assign` belongs to streams of explicit partitions"));
        } else {
            explicit.assign(partitions, active);
        }
    }

    /// Schedules a delivery pass. May be called on any thread.
    void wake() {
        if (pumpQueued.compareAndSet(false, true)) {
            sequential.executeQuick(this::pump);
        }
    }

    private void pump() {
        pumpQueued.set(false);
        if (ended) {
            return;
        }
        responses.lookAgain();
        if (delivery != null) {
            delivery.pump();
        }
    }

    /// Schedules a retry if only the memory for unread responses is lacking, because no event signals its release.
    void comeBackForRoom() {
        if (!comesBack && waitsForRoom()) {
            comesBack = true;
            roomComes = openStreams.later(
                    () -> execute(() -> {
                        comesBack = false;
                        pump();
                    }),
                    ROOM_COMES_MILLIS);
        }
    }

    /// Called on any thread when a partition has more records or its role has changed.
    void onWatermark(Cursor cursor) {
        sequential.executeQuick(() -> {
            if (!ended && delivery != null) {
                delivery.awaken(cursor);
            }
        });
    }

    boolean canSend() {
        return maySend() && responses.haveRoom();
    }

    private boolean maySend() {
        return !ended && !draining && !held && !responses.isHeld() && responses.acceptsRecords();
    }

    /// Returns whether the stream has more to send and only the memory for unread responses can have stopped it. Other
    /// clients may have freed that memory already.
    private boolean waitsForRoom() {
        return maySend() && delivery != null && delivery.hasMore();
    }

    /// Suspends the delivery of records if `now` is true, and resumes it otherwise.
    void hold(boolean now) {
        if (held != now) {
            held = now;
            wake();
        }
    }

    CallTurns turns() {
        return sequential;
    }

    CallRights rights() {
        return rights;
    }

    ConsumeResponses responses() {
        return responses;
    }

    void fail(Problem problem) {
        if (!ended) {
            end();
            var status = Problems.toStatus(problem);
            if (draining) {
                onceLeft(() -> responses.fail(status));
            } else {
                responses.fail(status);
            }
        }
    }

    /// Runs the action after the member has left its group. A stopping node waits for open streams, and thereby for
    /// their leave requests.
    private void onceLeft(Runnable action) {
        var _ = left.whenComplete((_, _) -> sequential.execute(action));
    }

    private void end() {
        ended = true;
        graceEnds.cancel(false);
        loginEnds.cancel(false);
        roomComes.cancel(false);
        responses.end();
        openStreams.closed(this);
        if (membership != null) {
            left = membership.leave();
        }
        if (delivery != null) {
            delivery.close();
        }
    }

    /// Sends the periodic messages, unless the client has stopped reading. Fails a client that holds scarce response
    /// memory for too long.
    @Override
    public void heartbeat() {
        sequential.execute(() -> {
            if (!responses.isReady()) {
                if (responses.areInTheWay()) {
                    var problem = ServerProblems.overloaded(
                            "records that clients were sent and do not read (request.memory.bytes)");
                    responses.discard(problem);
                    fail(problem);
                }
                return;
            }
            if (delivery != null && !ended) {
                delivery.offerPreferred(rack);
                if (initial != null && initial.getWithLag()) {
                    delivery.tellLag(reader.nowMillis());
                }
            }
            if (initialSent) {
                responses.heartbeat();
            }
        });
    }

    /// Stops sending records. A group member may still commit during the grace period.
    @Override
    public void drain(java.time.Duration grace) {
        sequential.execute(() -> drain(grace, ServerProblems.shuttingDown()));
    }

    private void drain(java.time.Duration grace, Problem problem) {
        var millis = membership != null ? Math.min(grace.toMillis(), MEMBER_GRACE_MAX.toMillis()) : 0;
        stopRecords(millis);
        if (millis == 0) {
            fail(problem);
        } else {
            graceEnds = openStreams.later(() -> execute(() -> fail(problem)), millis);
        }
    }

    @Override
    public void releaseMember(Problem problem) {
        execute(() -> {
            if (membership != null) {
                drain(MEMBER_GRACE_MAX, problem);
            }
        });
    }

    /// The other site's mirror must read a demoted cluster to its end. A relayed stream ends with its client's.
    @Override
    public void dismiss(Problem problem) {
        execute(() -> {
            if (remote.isPresent() && initial != null && !initial.getClientId().equals(MIRROR_CLIENT_ID)) {
                fail(problem);
            }
        });
    }

    private void stopRecords(long graceMillis) {
        draining = true;
        responses.send(ConsumeResponse.newBuilder()
                .setDraining(Draining.newBuilder().setGrace(ProtoTimes.duration(graceMillis)))
                .build());
    }

    @Override
    public void interrupt(OpenStreams.Interruption interruption) {
        execute(() -> {
            if (interruption.ends(responses.progressNanos())) {
                fail(interruption.problem());
            }
        });
    }

    @Override
    public void onError(Throwable cancelled) {
        sequential.execute(this::end);
    }

    /// Handles the client's half-close. No more records are sent, even if credit remains.
    @Override
    public void onCompleted() {
        sequential.execute(() -> {
            if (ended) {
                return;
            }
            // The results of pending commits are still sent.
            draining = true;
            var finished = membership == null ? left : membership.finish();
            var _ = finished.whenComplete((_, _) -> execute(() -> {
                end();
                responses.complete();
            }));
        });
    }
}
