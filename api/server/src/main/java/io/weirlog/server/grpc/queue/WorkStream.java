package io.weirlog.server.grpc.queue;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.Futures;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.consume.ConsumeQuota;
import io.weirlog.server.grpc.consume.UnreadAnswers;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Draining;
import io.weirlog.v1.Heartbeat;
import io.weirlog.v1.Problem;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Throttled;
import io.weirlog.v1.WorkInitial;
import io.weirlog.v1.WorkInitialized;
import io.weirlog.v1.WorkRequest;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkUpdate;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles the protocol of one Work stream; [WorkSession] settles and takes jobs. All work runs on one sequential
/// executor.
///
/// | From | Event | To |
/// |---|---|---|
/// | new | `initial`, and the queue is found | working |
/// | working | the client half-closes | finishing: it ends when nothing is in flight |
/// | working | the node stops | draining: it ends when its jobs are settled, or after a grace |
/// | any | cancellation, or a problem | ended |
final class WorkStream implements StreamObserver<WorkRequest>, OpenStreams.OpenStream {
    private static final long HOLD_MILLIS_DEFAULT = 3_600_000;
    private static final long GRACE_MILLIS_MAX = 3_000;
    /// A client may settle while jobs wait for it in the transport, until so many bytes of answers wait too.
    private static final long UNREAD_ANSWER_BYTES_MAX = 256 << 10;
    private static final int MESSAGE_BYTES = 128;
    private static final long MEMORY_CHECK_MILLIS = 100;

    private final WorkerCalls shared;
    private final ServerCallStreamObserver<Framed<WorkResponse>> observer;
    private final RequestOrigin origin = RequestOrigin.current();
    private final CallRights rights = CallRights.current();
    private final Executor sequential;
    private final UnreadAnswers unread;
    /// Accounts for the memory of the jobs that are being read from their partitions.
    private final UnreadAnswers reserved;

    /// Completes when the stream has ended and its undelivered jobs are given back. A worker cancels a draining stream
    /// at once, usually while a take is in flight.
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private final ConsumeQuota quota;
    private @Nullable WorkSession session;
    private long unreadAnswerBytes;
    /// When jobs were last delivered, or else when the stream began.
    private long progressNanos = System.nanoTime();

    private boolean initialSeen;
    private boolean requestDue;
    private boolean memoryCheckDue;
    private boolean sentSinceHeartbeat;
    private boolean finishing;
    private boolean draining;
    private boolean ended;

    WorkStream(WorkerCalls shared, ServerCallStreamObserver<Framed<WorkResponse>> observer) {
        this.shared = shared;
        this.observer = observer;
        this.sequential = MoreExecutors.newSequentialExecutor(shared.executor());
        this.unread = shared.newUnread();
        this.reserved = shared.newUnread();
        this.quota = new ConsumeQuota(
                origin,
                delay -> send(WorkResponse.newBuilder()
                        .setThrottled(Throttled.newBuilder().setDelay(ProtoTimes.duration(delay)))),
                this::wake);
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::wake);
        observer.setOnCancelHandler(() -> execute(this::end));
        shared.streams().delayStop(finished);
        shared.streams().opened(this);
        observer.request(1);
    }

    @Override
    public void onNext(WorkRequest request) {
        execute(() -> {
            requestDue = true;
            if (request.hasInitial() && !initialSeen) {
                initialSeen = true;
                open(request.getInitial());
            } else if (request.hasInitial() || session == null) {
                fail(ServerProblems.initialExpected(
                        "`initial` must be the first message of a Work stream, and only the first"));
            } else if (request.hasUpdate()) {
                session.update(request.getUpdate());
            } else {
                fail(ServerProblems.invalidRequest("a request of the stream is empty"));
            }
        });
    }

    private void open(WorkInitial initial) {
        var queue = initial.getQueue();
        var reads = new WorkReads(shared, this, initial);
        var credit = new WorkCredit(initial);
        var lease = Receipts.leaseMillis("lease", initial.hasLease(), initial.getLease());
        long holdMillis = Receipts.leaseMillis("max_hold", initial.hasMaxHold(), initial.getMaxHold())
                .orElse(HOLD_MILLIS_DEFAULT);
        var token = initial.getResumeToken();
        var received = Uuids.uuid(token);
        if (received.isEmpty() && !token.isEmpty()) {
            throw ProblemException.invalid("`resume_token` must have 16 bytes, not " + token.size());
        }
        if (received.isPresent() && !WorkSession.isTake(received.get())) {
            throw ProblemException.invalid("`resume_token` is not from a Work stream: " + received.get());
        }
        origin.named(initial.getClientId());
        quota.opened();
        when(shared.queues().describe(queue), found -> {
            ProblemException.throwIfPresent(AuthorizedTakes.refusal(
                    found.getSummary().getTopicsList().stream()
                            .map(QueueTopic::getTopic)
                            .toList(),
                    rights));
            long leaseMillis =
                    lease.orElse(ProtoTimes.millis(found.getSettings().getLease()));
            var held = new HeldJobs(shared, queue, leaseMillis, holdMillis, this::execute);
            // The answer replaces the worker's token, so it waits until the token has been used.
            received.ifPresentOrElse(
                    take -> when(
                            shared.queues().giveBackAfter(queue, take),
                            _ -> begin(initial, reads, held, credit, found)),
                    () -> begin(initial, reads, held, credit, found));
        });
    }

    private void begin(
            WorkInitial initial, WorkReads reads, HeldJobs held, WorkCredit credit, DescribeQueueResponse queue) {
        session = new WorkSession(shared, this, initial.getQueue(), reads, held, credit);
        session.update(WorkUpdate.newBuilder().setCredit(initial.getCredit()).build());
        send(WorkResponse.newBuilder()
                .setResumeToken(Uuids.bytes(session.lastTake()))
                .setInitial(WorkInitialized.newBuilder()
                        .setBrokerId(shared.topics().self().value())
                        .setHeartbeatInterval(ProtoTimes.duration(OpenStreams.HEARTBEAT_INTERVAL))
                        .setLease(ProtoTimes.duration(held.leaseMillis()))
                        .setCoordinator(queue.getSummary().getCoordinator())));
    }

    /// Passes the result to `next` on the stream's sequential executor. A failure ends the stream.
    <T> void when(CompletableFuture<T> result, Consumer<T> next) {
        var _ = result.whenComplete((_, _) -> execute(() -> next.accept(result.join())));
    }

    private void wake() {
        execute(() -> {});
    }

    private void execute(Runnable task) {
        sequential.execute(() -> {
            try {
                if (!ended) {
                    task.run();
                    advance();
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                if (Futures.cause(e) instanceof ProblemException refused) {
                    fail(refused.problem());
                } else {
                    fail(ServerProblems.unexpected("a Work stream", e));
                }
            }
        });
    }

    private void advance() {
        var working = session;
        if (ended || working == null) {
            return;
        }
        if (observer.isReady()) {
            unread.clear();
            unreadAnswerBytes = 0;
        }
        if (finishing || draining) {
            working.cancelCredit();
        }
        working.advance();
        if (finishing && working.isIdle()) {
            end();
            observer.onCompleted();
        } else if (draining && working.isIdle() && !working.holdsJobs()) {
            fail(ServerProblems.shuttingDown());
        } else if (requestDue && working.hasRoom() && unreadAnswerBytes < UNREAD_ANSWER_BYTES_MAX) {
            requestDue = false;
            observer.request(1);
        }
    }

    /// Whether the transport, the node's memory and the client's quota allow more jobs.
    boolean mayDeliver() {
        return observer.isReady() && hasMemory() && quota.takeTurn();
    }

    private boolean hasMemory() {
        var hasRoom = unread.haveRoom();
        if (!hasRoom && !memoryCheckDue) {
            memoryCheckDue = true;
            var _ = shared.streams().later(() -> execute(() -> memoryCheckDue = false), MEMORY_CHECK_MILLIS);
        }
        return hasRoom;
    }

    /// Reserves memory to read the ranges, or returns false. All waiting streams may receive leases at the same time.
    boolean reserve(List<LeasedRange> ranges) {
        var hasRoom = reserved.haveRoom();
        if (hasRoom) {
            reserved.add(ranges.stream().mapToLong(LeasedRange::bytes).sum());
        }
        return hasRoom;
    }

    void releaseReserved() {
        reserved.clear();
    }

    long bytesMax() {
        return quota.bytesMax();
    }

    CallRights rights() {
        return rights;
    }

    String holder() {
        return JobDelivery.holder(origin);
    }

    boolean hasQuota() {
        return origin.isLimited(QuotaKey.BYTES_READ_PER_SECOND);
    }

    void endTurn() {
        quota.endTurn();
    }

    void deliver(WorkReads.Read read, UUID take) {
        if (read.jobs().isEmpty()) {
            endTurn();
        } else {
            var message = read.response().message().toBuilder().setResumeToken(Uuids.bytes(take));
            quota.sent(send(new Framed<>(message.build(), read.response().payloads())));
            progressNanos = System.nanoTime();
        }
    }

    void send(WorkResponse.Builder response) {
        long bytes = send(Framed.of(response.build()));
        unreadAnswerBytes += observer.isReady() ? 0 : MESSAGE_BYTES + bytes;
    }

    /// Sends and closes the response, and returns its size.
    private long send(Framed<WorkResponse> response) {
        long bytes = response.message().getSerializedSize();
        for (var payload : response.payloads()) {
            bytes += payload.length();
        }
        sentSinceHeartbeat = true;
        try (response) {
            observer.onNext(response);
        }
        if (!observer.isReady()) {
            unread.add(bytes);
        }
        return bytes;
    }

    private void fail(Problem problem) {
        if (!ended) {
            end();
            observer.onError(Problems.toStatus(problem));
        }
    }

    private void end() {
        ended = true;
        shared.streams().closed(this);
        quota.close();
        unread.end();
        reserved.clear();
        if (session == null) {
            finished.complete(null);
        } else {
            session.close();
            var _ = session.givenBack().thenRun(() -> finished.complete(null));
        }
    }

    @Override
    public void heartbeat() {
        execute(() -> {
            if (unread.areInTheWay()) {
                unread.discard(WorkerCalls.tooMuchUnread());
                fail(WorkerCalls.tooMuchUnread());
            } else if (session != null && !sentSinceHeartbeat && observer.isReady()) {
                send(WorkResponse.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()));
            }
            sentSinceHeartbeat = false;
        });
    }

    @Override
    public void drain(Duration grace) {
        execute(() -> {
            if (session == null) {
                fail(ServerProblems.shuttingDown());
            } else if (!draining) {
                draining = true;
                long millis = Math.min(grace.toMillis(), GRACE_MILLIS_MAX);
                send(WorkResponse.newBuilder()
                        .setDraining(Draining.newBuilder().setGrace(ProtoTimes.duration(millis))));
                var _ = shared.streams().later(() -> execute(() -> fail(ServerProblems.shuttingDown())), millis);
            }
        });
    }

    @Override
    public void interrupt(OpenStreams.Interruption interruption) {
        execute(() -> {
            if (interruption.ends(progressNanos)) {
                fail(interruption.problem());
            }
        });
    }

    @Override
    public void dismiss(Problem problem) {
        execute(() -> fail(problem));
    }

    @Override
    public void onError(Throwable cancelled) {
        execute(this::end);
    }

    @Override
    public void onCompleted() {
        execute(() -> {
            finishing = true;
            if (!initialSeen) {
                end();
                observer.onCompleted();
            }
        });
    }
}
