package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.Uuids;
import io.weirlog.server.explain.UpgradeNotes;
import io.weirlog.server.grpc.queue.QueueServices;
import io.weirlog.server.grpc.queue.QueueUpgrade;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.FeatureLevel;
import io.weirlog.v1.UpgradeClusterRequest;
import io.weirlog.v1.UpgradeClusterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Raises the feature level, or says what a raise would do. The raise is one metadata command, so it is atomic.
record ClusterUpgrades(TopicLookup topics, MetadataRequests requests, QueueServices queues) {
    CompletableFuture<UpgradeClusterResponse> upgrade(UpgradeClusterRequest request) {
        var image = topics.image();
        int level = request.hasFeatureLevel() ? request.getFeatureLevel() : image.featureLevelMax();
        var rights = CallRights.current();
        var answer = UpgradeClusterResponse.newBuilder()
                .setFeatureLevelBefore(image.featureLevel())
                .setFeatureLevel(level)
                .addAllNewerLevels(newerThan(image.featureLevel()))
                .addAllNotes(UpgradeNotes.of(
                        image, level, topic -> rights.seesTopic(topic) && rights.seesTopicConfigs(topic)));
        var id = MetadataRequests.id(request.getRequestId());
        return examineQueues(request, answer).thenCompose(step -> {
            if (request.getDryRun()) {
                return CompletableFuture.completedFuture(dryRun(image, request, step, answer));
            }
            refuse(step.refusals());
            var raise = new FinalizeFeatureLevel(id, level);
            return step.prepare(() -> MetadataRequests.accepted(image.dryRun(raise), ""))
                    .thenCompose(_ -> requests.propose(raise, answer::setMetadataIndex))
                    .thenCompose(_ -> step.complete())
                    .thenApply(_ -> answer.build());
        });
    }

    /// A request that repeats an interrupted raise still applies its choices.
    private CompletableFuture<QueueUpgrade> examineQueues(
            UpgradeClusterRequest request, UpgradeClusterResponse.Builder answer) {
        boolean begins = !Feature.QUEUE_HOLDS.isIn(answer.getFeatureLevelBefore());
        if (!Feature.QUEUE_HOLDS.isIn(answer.getFeatureLevel()) || !(begins || request.getQueueHoldsCount() > 0)) {
            return CompletableFuture.completedFuture(QueueUpgrade.none(queues));
        }
        return QueueUpgrade.examine(queues, request.getQueueHoldsMap()).thenApply(step -> {
            answer.addAllNotes(step.notes());
            return step;
        });
    }

    private static UpgradeClusterResponse dryRun(
            MetadataImage image,
            UpgradeClusterRequest request,
            QueueUpgrade step,
            UpgradeClusterResponse.Builder answer) {
        var reply = image.dryRun(new FinalizeFeatureLevel(Uuids.newRequestId(), answer.getFeatureLevel()));
        if (!request.getWithRefusals()) {
            MetadataRequests.accepted(reply, "");
            refuse(step.refusals());
        } else if (reply instanceof MetadataReply.Rejected rejected) {
            answer.addRefusals(rejected.message());
        }
        return answer.addAllRefusals(step.refusals())
                .setMetadataIndex(image.index())
                .build();
    }

    private static void refuse(List<String> refusals) {
        if (!refusals.isEmpty()) {
            throw ProblemException.invalid(String.join("; ", refusals));
        }
    }

    private static List<FeatureLevel> newerThan(int featureLevel) {
        return IntStream.rangeClosed(featureLevel + 1, FeatureRange.SUPPORTED.max())
                .mapToObj(level -> FeatureLevel.newBuilder()
                        .setLevel(level)
                        .addAllChanges(Feature.changesOf(level))
                        .build())
                .toList();
    }
}
