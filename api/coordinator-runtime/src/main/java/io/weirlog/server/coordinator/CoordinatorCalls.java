package io.weirlog.server.coordinator;

import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Routes each request to its local or remote coordinator, and retries while there is none. Requests may be delivered
/// twice, so they must be idempotent.
///
/// @param <Q> the machines' request type
/// @param <R> the machines' reply type
public final class CoordinatorCalls<Q, R> {
    private static final long BACKOFF_MILLIS = 50;

    private final TopicLookup topics;
    private final Coordinators<Q, R> coordinators;
    private final CoordinatorKind<Q, R> kind;
    private final TopicCreation creation;
    private final Relay relay;
    private final Executor executor;
    private Function<Object, RelayedRpc> relayed;

    /// @param relayed selects the in-flight limit for calls that are forwarded to other brokers
    /// @param executor runs blocking tasks
    public CoordinatorCalls(
            TopicLookup topics,
            Coordinators<Q, R> coordinators,
            TopicCreation creation,
            Relay relay,
            RelayedRpc relayed,
            Executor executor) {
        this.topics = topics;
        this.coordinators = coordinators;
        this.kind = coordinators.kind();
        this.creation = creation;
        this.relay = relay;
        this.relayed = _ -> relayed;
        this.executor = executor;
    }

    /// Selects the in-flight limit of each forwarded call by its message. Must precede the first call.
    public CoordinatorCalls<Q, R> countedAs(Function<Object, RelayedRpc> byMessage) {
        relayed = byMessage;
        return this;
    }

    /// Fails with a [ProblemException].
    ///
    /// @param waitMillisMax how long to look for the coordinator and to wait for its answer
    public <M, A> CompletableFuture<A> call(CoordinatorCall<M, A, Q, R> call, M message, long waitMillisMax) {
        var pending = new Pending<>(call, message, deadline(waitMillisMax));
        pending.executor.execute(pending::attempt);
        return pending.answer;
    }

    /// As [#call], for a small message on any thread. The call starts on the calling thread, unless it has to create
    /// the topic, which may block.
    public <M, A> CompletableFuture<A> callShort(CoordinatorCall<M, A, Q, R> call, M message, long waitMillisMax) {
        var pending = new Pending<>(call, message, deadline(waitMillisMax));
        var start =
                kind.topic().in(topics.image()).isPresent() ? RequestOrigin.keptBy(Runnable::run) : pending.executor;
        start.execute(pending::attempt);
        return pending.answer;
    }

    /// As [#call], for callers on a thread of the executor: the call starts on the calling thread.
    public <M, A> CompletableFuture<A> callFromHere(CoordinatorCall<M, A, Q, R> call, M message, long waitMillisMax) {
        var pending = new Pending<>(call, message, deadline(waitMillisMax));
        pending.attempt();
        return pending.answer;
    }

    /// Asks only this broker's own coordinator, and never forwards the call.
    public <M, A> CompletableFuture<A> callHere(CoordinatorCall<M, A, Q, R> call, M message) {
        var id = call.id().apply(message);
        return kind.topic()
                .in(topics.image())
                .map(topic -> here(call, message, CoordinatorTopic.partitionOf(id, topic)))
                .orElseGet(() -> ProblemException.failed(notCoordinator(id, Optional.empty())));
    }

    /// Lets other brokers make these calls. Only this broker's own coordinators answer them.
    public ServiceBuilder serveHere(ServiceBuilder service, List<CoordinatorCall<?, ?, Q, R>> calls) {
        calls.forEach(call -> serveHere(service, call));
        return service;
    }

    private <M, A> void serveHere(ServiceBuilder service, CoordinatorCall<M, A, Q, R> call) {
        service.async(call.rpc(), message -> callHere(call, message));
    }

    private static long deadline(long waitMillisMax) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax);
    }

    private <M, A> CompletableFuture<A> here(CoordinatorCall<M, A, Q, R> call, M message, TopicPartition partition) {
        var read = call.reader().read(message, topics.image());
        if (read instanceof CoordinatorCall.Read.Mismatched<Q>) {
            return topics.onceNewest(
                    () -> ask(call, message, partition, call.reader().read(message, topics.image())));
        }
        return ask(call, message, partition, read);
    }

    private <M, A> CompletableFuture<A> ask(
            CoordinatorCall<M, A, Q, R> call, M message, TopicPartition partition, CoordinatorCall.Read<Q> read) {
        return switch (read) {
            case CoordinatorCall.Read.Mismatched<Q>(var problem) -> ProblemException.failed(problem);
            case CoordinatorCall.Read.Wrong<Q>(var problem) -> ProblemException.failed(problem);
            case CoordinatorCall.Read.Request<Q>(var request) ->
                coordinators
                        .ask(partition, request)
                        .thenCompose(answer -> written(call, message, topics.leader(partition), answer));
        };
    }

    private <M, A> CompletableFuture<A> written(
            CoordinatorCall<M, A, Q, R> call, M message, Optional<Leader> leader, Answer<R> answer) {
        var id = call.id().apply(message);
        return switch (answer) {
            case Answer.NotCoordinator<R>() -> ProblemException.failed(notCoordinator(id, leader));
            case Answer.Given<R>(var reply) ->
                kind.refusal(reply, id)
                        .map(refusal -> ProblemException.<A>failed(refusal))
                        .orElseGet(() -> CompletableFuture.completedFuture(call.writer()
                                .write(message, reply, leader.orElseGet(Leader::getDefaultInstance), topics.image())));
        };
    }

    private Problem notCoordinator(String id, Optional<Leader> leader) {
        var one = kind.subject().one();
        var idKey = kind.subject().idKey();
        var other = leader.filter(found -> !topics.isSelf(found));
        return Problems.retryAfterMillis(
                Problems.problem(
                        Status.Code.UNAVAILABLE,
                        ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                        other.map(found -> "the " + one + " is coordinated by broker " + found.getBrokerId() + " at "
                                        + found.getAddress() + ": go there, or ask with routing ANY")
                                .orElse("the " + one + " has no coordinator at the moment: try again"),
                        other.map(found -> Map.of(
                                        idKey,
                                        ServerProblems.shortened(id),
                                        "leader_id",
                                        Integer.toString(found.getBrokerId()),
                                        "leader_epoch",
                                        Integer.toString(found.getLeaderEpoch()),
                                        "leader_address",
                                        found.getAddress()))
                                .orElseGet(() -> Map.of(idKey, ServerProblems.shortened(id)))),
                BACKOFF_MILLIS);
    }

    private final class Pending<M, A> {
        private final Executor executor = RequestOrigin.keptBy(CoordinatorCalls.this.executor);
        private final CoordinatorCall<M, A, Q, R> call;
        private M message;
        private final long deadlineNanos;
        private final boolean mayRelay;
        private final boolean wasRehearsing = topics.image().isRehearsing();
        /// Whether a coordinator may have applied the request without answering.
        private boolean mayBeDone;
        private final CompletableFuture<A> answer = new CompletableFuture<>();

        Pending(CoordinatorCall<M, A, Q, R> call, M message, long deadlineNanos) {
            this.call = call;
            this.message = message;
            this.deadlineNanos = deadlineNanos;
            this.mayRelay = call.routing().apply(message) != Routing.ROUTING_LEADER_ONLY;
        }

        private long millisLeft() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        }

        void attempt() {
            var outdated = MirrorProblems.rehearsalChanged(topics.image(), wasRehearsing);
            if (outdated.isPresent()) {
                answer.completeExceptionally(new ProblemException(outdated.get()));
                return;
            }
            var topic = kind.topic().in(topics.image());
            if (topic.isEmpty()) {
                makeTopic();
                return;
            }
            var id = call.id().apply(message);
            var partition = CoordinatorTopic.partitionOf(id, topic.get());
            var leader = topics.leader(partition);
            if (leader.isEmpty()) {
                failed(notCoordinator(id, leader));
                return;
            }
            var elsewhere = !topics.isSelf(leader.get());
            if (elsewhere && !mayRelay) {
                answer.completeExceptionally(new ProblemException(notCoordinator(id, leader)));
                return;
            }
            var broker = new BrokerId(leader.get().getBrokerId());
            var asked = elsewhere
                    ? relay.askLeader(
                            relayed.apply(message),
                            broker,
                            () -> topics.isLedBy(broker, partition),
                            call.rpc(),
                            message,
                            Math.max(1, millisLeft()))
                    : Timers.orTimeout(
                            here(call, message, partition), Math.max(1, millisLeft()), TimeUnit.MILLISECONDS);
            var _ = asked.whenComplete((response, failure) -> {
                if (failure == null) {
                    answer.complete(response);
                } else if (relay.unreachable(broker).isPresent()) {
                    answer.completeExceptionally(new ProblemException(Relay.problem(broker, failure)));
                } else if (failure instanceof TimeoutException) {
                    // The local coordinator may wait indefinitely for replicas that are down.
                    unanswered(ServerProblems.leaderSilent(topics.self(), "the request timed out"));
                } else {
                    unanswered(Relay.problem(broker, failure));
                }
            });
        }

        private void unanswered(Problem problem) {
            var removed = call.removal().filter(one -> mayBeDone && one.absent() == problem.getReason());
            if (removed.isPresent()) {
                answer.complete(removed.get().answer());
            } else if (mayBeDone && call.doubtful().test(problem.getReason())) {
                // The client cannot see that this broker has repeated the request.
                failed(problem.toBuilder()
                        .putMetadata(Problems.OUTCOME_KEY, "UNKNOWN")
                        .build());
            } else {
                mayBeDone |= problem.getReason() != ErrorReason.ERROR_REASON_COORDINATOR_LOADING;
                failed(problem);
            }
        }

        /// Retries the call if the problem is retriable.
        private void failed(Problem problem) {
            var isFinal = !mayHelp(problem) || !mayRelay || millisLeft() <= BACKOFF_MILLIS;
            if (isFinal || answer.isDone()) {
                answer.completeExceptionally(new ProblemException(problem));
                return;
            }
            message = call.again().apply(message);
            if (!Timers.trySchedule(relay.timers(), BACKOFF_MILLIS, () -> executor.execute(this::attempt))) {
                answer.completeExceptionally(new ProblemException(problem));
            }
        }

        private void makeTopic() {
            var _ = creation.attempt()
                    .whenCompleteAsync(
                            (obstacle, failure) -> {
                                if (failure != null) {
                                    var cause = Futures.cause(failure);
                                    answer.completeExceptionally(
                                            new ProblemException(unmade(String.valueOf(cause.getMessage()))));
                                } else if (obstacle.isPresent()) {
                                    failed(unmade(obstacle.get()));
                                } else {
                                    attempt();
                                }
                            },
                            executor);
        }

        private Problem unmade(String message) {
            return Problems.retryAfterMillis(
                    Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                            kind.subject().many() + " cannot be stored yet: the topic "
                                    + kind.topic().name() + " cannot be created: " + message),
                    BACKOFF_MILLIS);
        }
    }

    /// Returns whether a retry of the same request may succeed.
    private static boolean mayHelp(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_NOT_COORDINATOR
                || problem.getCode() == Status.Code.UNAVAILABLE.value();
    }
}
