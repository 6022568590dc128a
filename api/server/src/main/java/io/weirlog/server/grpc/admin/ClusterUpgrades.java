package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.Uuids;
import io.weirlog.server.explain.UpgradeNotes;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.FeatureLevel;
import io.weirlog.v1.UpgradeClusterRequest;
import io.weirlog.v1.UpgradeClusterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Raises the feature level, or says what a raise would do. The raise is one metadata command, so it is atomic.
record ClusterUpgrades(TopicLookup topics, MetadataRequests requests) {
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
        if (request.getDryRun()) {
            return CompletableFuture.completedFuture(dryRun(image, request, answer));
        }
        return requests.propose(
                new FinalizeFeatureLevel(MetadataRequests.id(request.getRequestId()), level),
                index -> answer.setMetadataIndex(index).build());
    }

    private static UpgradeClusterResponse dryRun(
            MetadataImage image, UpgradeClusterRequest request, UpgradeClusterResponse.Builder answer) {
        var reply = image.dryRun(new FinalizeFeatureLevel(Uuids.newRequestId(), answer.getFeatureLevel()));
        if (request.getWithRefusals() && reply instanceof MetadataReply.Rejected rejected) {
            answer.addRefusals(rejected.message());
        } else {
            MetadataRequests.accepted(reply, "");
        }
        return answer.setMetadataIndex(image.index()).build();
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
