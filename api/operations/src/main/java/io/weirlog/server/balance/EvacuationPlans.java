package io.weirlog.server.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.EvacuationPlanner;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.core.ReassignmentPlan;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.StorageKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Plans evacuations with the brokers' current measurements. Thread-safe.
public final class EvacuationPlans {
    private final BalanceCalls brokers;
    private final LiveConfig config;
    private final Executor executor;
    /// Concurrent plans share the running survey, because that of a large cluster takes much memory.
    private @Nullable CompletableFuture<Survey> running;

    /// @param executor runs blocking tasks
    public EvacuationPlans(BalanceCalls brokers, LiveConfig config, Executor executor) {
        this.brokers = brokers;
        this.config = config;
        this.executor = executor;
    }

    /// @param surveyMillisMax the wait for measurements, after which the plan only counts replicas
    public CompletableFuture<ReassignmentPlan> plan(MetadataImage image, BrokerId broker, long surveyMillisMax) {
        int diskPercent = config.get(StorageKeys.BALANCE_DISK_PERCENT);
        return survey(image)
                .completeOnTimeout(Survey.NONE, surveyMillisMax, TimeUnit.MILLISECONDS)
                .thenApplyAsync(
                        survey -> ReassignmentPlan.evacuation(
                                image.state(),
                                broker,
                                topic -> InternalTopics.isInternal(topic.name()),
                                EvacuationPlanner.targets(image, broker, survey, diskPercent)),
                        executor);
    }

    private synchronized CompletableFuture<Survey> survey(MetadataImage image) {
        var survey = running;
        if (survey == null) {
            survey = CompletableFuture.supplyAsync(() -> brokers.survey(image, _ -> true), executor);
            running = survey;
            var _ = survey.whenComplete((_, _) -> forget());
        }
        return survey.copy();
    }

    private synchronized void forget() {
        running = null;
    }
}
