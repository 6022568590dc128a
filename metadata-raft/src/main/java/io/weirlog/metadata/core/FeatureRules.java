package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.FeatureRange;
import java.util.List;

/// The cluster's feature level rises once all of its nodes support the new one.
final class FeatureRules {
    private FeatureRules() {}

    static Decision finalizeLevel(MetadataState state, FinalizeFeatureLevel command) {
        int level = command.level();
        var problems = new CommandProblems();
        if (level < state.featureLevel()) {
            problems.add(
                    RejectReason.INVALID_FEATURE_LEVEL,
                    "the cluster works at feature level %s and cannot go back to %s",
                    state.featureLevel(),
                    level);
        }
        // Fenced brokers count too, because they may return. Unregister a broker that is gone for good.
        state.brokers().values().forEach(broker -> check("broker " + broker.id(), broker.features(), level, problems));
        state.controllers()
                .values()
                .forEach(controller -> check("controller " + controller.id(), controller.features(), level, problems));
        return problems.rejection().map(Decision::reject).orElseGet(() -> finalized(state, command));
    }

    private static void check(String node, FeatureRange features, int level, CommandProblems problems) {
        if (!features.includes(level)) {
            problems.add(
                    RejectReason.UNSUPPORTED_FEATURE_LEVEL,
                    "%s supports feature level %s, not %s: upgrade or unregister it",
                    node,
                    features,
                    level);
        }
    }

    private static Decision finalized(MetadataState state, FinalizeFeatureLevel command) {
        int level = command.level();
        var reply = new MetadataReply.Done(state.index());
        if (Feature.HISTORY.isIn(level) && !state.has(Feature.HISTORY)) {
            var history = state.history().with(HistoryRules.era(command.requestId(), state.index() - 1), 0);
            return new Decision(
                    List.of(new MetadataEvent.FeatureLevelFinalized(level), new MetadataEvent.HistoryChanged(history)),
                    reply);
        }
        return level == state.featureLevel()
                ? new Decision(List.of(), reply)
                : new Decision(List.of(new MetadataEvent.FeatureLevelFinalized(level)), reply);
    }
}
