package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits;
import io.weirlog.internal.v1.PauseCommitsRequest;
import io.weirlog.internal.v1.PauseCommitsResponse;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Takes the steps of a pause of commits to all coordinators, and serves those addressed to this broker.
public record CommitPauses(
        TopicLookup topics, LostMarkerCalls routes, Coordinators<TransactionRequest, TransactionReply> coordinators) {
    private static final long WAIT_MILLIS_MAX = 1_500;

    /// In the order of their numbers in a request.
    private static final List<PauseCommits.Step> STEPS =
            List.of(PauseCommits.Step.AWAIT, PauseCommits.Step.HOLD, PauseCommits.Step.RELEASE);

    /// Completes once each coordinator has answered, and fails unless all have taken the step.
    ///
    /// @param topic `__transactions`
    public CompletableFuture<Void> everywhere(TopicImage topic, UUID token, PauseCommits.Step step) {
        return CompletableFuture.allOf(topic.partitions().stream()
                .map(one -> new TopicPartition(topic.id(), one.partition()))
                .map(coordinator -> routes.ask(
                        coordinator,
                        TransactionCoordinatorServiceGrpc.getPauseCommitsMethod(),
                        PauseCommitsRequest.newBuilder()
                                .setCoordinator(TransactionMessages.partition(coordinator))
                                .setToken(Uuids.bytes(token))
                                .setStep(STEPS.indexOf(step))
                                .build(),
                        this::here))
                .toArray(CompletableFuture<?>[]::new));
    }

    public CompletableFuture<PauseCommitsResponse> here(PauseCommitsRequest request) {
        var coordinator = TransactionMessages.partition(request.getCoordinator());
        var token = Uuids.uuid(request.getToken());
        if (coordinator.isEmpty() || token.isEmpty() || request.getStep() < 0 || request.getStep() >= STEPS.size()) {
            return ProblemException.failed(ServerProblems.invalidRequest("an invalid partition, token or step"));
        }
        boolean isDemoted = topics.image().site().role() == SiteImage.Role.DEMOTED;
        return coordinators
                .ask(coordinator.get(), new PauseCommits(token.get(), STEPS.get(request.getStep()), isDemoted))
                .completeOnTimeout(new Answer.NotCoordinator<>(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenCompose(answer -> switch (answer) {
                    case Answer.Given<TransactionReply>(TransactionReply.Refused refusal) ->
                        ProblemException.failed(TransactionProblems.problem(refusal, ""));
                    case Answer.Given<TransactionReply> _ ->
                        CompletableFuture.completedFuture(PauseCommitsResponse.getDefaultInstance());
                    case Answer.NotCoordinator<TransactionReply>() ->
                        ProblemException.failed(ServerProblems.unavailable(
                                ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                                "a commit lacks a marker, or its coordinator has moved: see weirlog transaction list"
                                        + " --unfinished"));
                });
    }
}
