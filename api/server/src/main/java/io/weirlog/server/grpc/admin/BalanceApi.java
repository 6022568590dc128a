package io.weirlog.server.grpc.admin;

import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.BalancePlan;
import io.weirlog.metadata.balance.BalancePlanner;
import io.weirlog.metadata.balance.ClusterLoad;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.State;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.topic.LastGoodCopies;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.AlterRebalanceResponse;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PlanRebalanceRequest;
import io.weirlog.v1.PlanRebalanceResponse;
import io.weirlog.v1.StartRebalanceRequest;
import io.weirlog.v1.StartRebalanceResponse;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// `weirlog.v1.BalanceService`. Its plans are previews: the active controller plans again when the rebalance starts.
public final class BalanceApi {
    private static final long PLANNER_WAIT_SECONDS_MAX = 10;

    private final TopicLookup topics;
    private final MetadataRequests requests;
    private final BalanceCalls brokers;
    private final BrokerReports reports;
    private final LiveConfig config;
    private final Executor executor;
    /// Allows one plan at a time, because the plan of a large cluster takes seconds and much memory.
    private final Semaphore planner = new Semaphore(1, true);

    private record Preview(Survey survey, ClusterLoad load, BalancePlan.Planned plan) {}

    /// @param executor runs blocking tasks
    public BalanceApi(
            TopicLookup topics,
            MetadataClient metadata,
            BalanceCalls brokers,
            BrokerReports reports,
            LiveConfig config,
            Executor executor) {
        this.topics = topics;
        this.requests = new MetadataRequests(metadata, executor);
        this.brokers = brokers;
        this.reports = reports;
        this.config = config;
        this.executor = executor;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(BalanceServiceGrpc.getServiceDescriptor())
                .async(BalanceServiceGrpc.getPlanRebalanceMethod(), this::plan)
                .async(BalanceServiceGrpc.getStartRebalanceMethod(), this::start)
                .async(BalanceServiceGrpc.getAlterRebalanceMethod(), this::alter)
                .unary(BalanceServiceGrpc.getDescribeRebalanceMethod(), _ -> BalanceMessages.status(topics.image()))
                .build();
    }

    private CompletableFuture<PlanRebalanceResponse> plan(PlanRebalanceRequest request) {
        var image = topics.image();
        var removed = removed(image, request.getRemovedBrokerIdsList());
        MetadataRequests.accepted(image.dryRun(startCommand(Uuids.newRequestId(), removed, Survey.NONE)), "");
        return CompletableFuture.supplyAsync(() -> preview(image, removed), executor)
                .thenApply(preview -> BalanceMessages.plan(image, preview.survey(), preview.load(), preview.plan()));
    }

    private CompletableFuture<StartRebalanceResponse> start(StartRebalanceRequest request) {
        var id = MetadataRequests.id(request.getRequestId());
        var image = topics.image();
        var removed = removed(image, request.getRemovedBrokerIdsList());
        // Propose the start even if the dry run rejects it: it may be a retry for the active rebalance.
        boolean refused = image.dryRun(startCommand(id, removed, Survey.NONE)) instanceof MetadataReply.Rejected;
        return CompletableFuture.supplyAsync(
                        () -> refused ? Survey.NONE : preview(image, removed).survey(), executor)
                .thenCompose(survey -> requests.propose(
                        startCommand(id, removed, survey),
                        index -> StartRebalanceResponse.newBuilder()
                                .setMetadataIndex(index)
                                .build()));
    }

    private CompletableFuture<AlterRebalanceResponse> alter(AlterRebalanceRequest request) {
        var state = stateAfter(request);
        var command = new MetadataCommand.AlterRebalance(
                MetadataRequests.id(request.getRequestId()), new RebalanceRequest.ChangeState(state));
        var checked = state == State.CANCELLED
                ? checkCancel(topics.image(), reports)
                : CompletableFuture.<Void>completedFuture(null);
        return checked.thenComposeAsync(
                _ -> requests.propose(
                        command,
                        index -> AlterRebalanceResponse.newBuilder()
                                .setMetadataIndex(index)
                                .build()),
                Context.current().fixedContextExecutor(Runnable::run));
    }

    public static State stateAfter(AlterRebalanceRequest request) {
        return switch (request.getAction()) {
            case REBALANCE_ACTION_PAUSE -> State.PAUSED;
            case REBALANCE_ACTION_RESUME -> State.RUNNING;
            case REBALANCE_ACTION_CANCEL -> State.CANCELLED;
            case REBALANCE_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw ProblemException.invalid(
                        "`action` must be pause, resume or cancel, not " + request.getActionValue());
        };
    }

    /// Fails if a move in flight may have the last good copy of damaged records (L3).
    public static CompletableFuture<Void> checkCancel(MetadataImage image, BrokerReports reports) {
        var cancels = image.state().rebalance().stream()
                .flatMap(rebalance -> rebalance.inFlight().stream())
                .filter(move -> image.partition(move.partition())
                        .filter(move::isRunningAt)
                        .isPresent())
                .map(move -> new ReplicaMove(move.partition(), Optional.empty()))
                .toList();
        return LastGoodCopies.refusals(image, cancels, reports).thenAccept(refusals -> {
            for (var cancel : cancels) {
                if (refusals.get(cancel) instanceof ItemResult.Refused(var reason, var why)) {
                    var topic = image.topicName(cancel.partition().topicId());
                    var message = topic + "-" + cancel.partition().partition() + ": " + why
                            + ". You can pause the rebalance meanwhile";
                    throw new ProblemException(Rejections.problem(new MetadataReply.Rejected(reason, message), topic));
                }
            }
        });
    }

    private static List<BrokerId> removed(MetadataImage image, List<Integer> numbers) {
        var removed = numbers.stream()
                .distinct()
                .map(number -> Brokers.require(image, number).id())
                .toList();
        if (removed.size() == image.brokers().size()) {
            throw ProblemException.invalid("a rebalance cannot remove all brokers");
        }
        return removed;
    }

    private MetadataCommand startCommand(RequestId id, List<BrokerId> removed, Survey survey) {
        var goal = new RebalanceImage.Goal(
                removed, "", config.clock().millis(), survey.highest(Survey.Report::usualMicros));
        return new MetadataCommand.AlterRebalance(id, new RebalanceRequest.Start(goal));
    }

    private Preview preview(MetadataImage image, List<BrokerId> removed) {
        if (!acquirePlanner()) {
            throw new ProblemException(ServerProblems.retryable(Problems.problem(
                    Status.Code.RESOURCE_EXHAUSTED,
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "this broker is busy with other plans")));
        }
        try {
            var survey = brokers.survey(image, _ -> true);
            var load = ClusterLoad.of(image, survey, removed, config.get(StorageKeys.BALANCE_DISK_PERCENT));
            return switch (BalancePlanner.plan(load)) {
                case BalancePlan.Planned plan -> new Preview(survey, load, plan);
                case BalancePlan.Refused(var message) ->
                    throw new ProblemException(Problems.problem(
                            Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_INVALID_REPLICAS, message));
            };
        } finally {
            planner.release();
        }
    }

    private boolean acquirePlanner() {
        try {
            return planner.tryAcquire(PLANNER_WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
