package io.weirlog.server.grpc.admin;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.balance.HealObstacles;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.TroubleTimes;
import io.weirlog.server.explain.Voters;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.NodeReports;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Gathers what causes are looked for in. Whoever does not answer within seconds is silent: that is an answer, too.
///
/// @param voters asks the active controller; completes normally, with nothing if it does not answer
/// @param flapping follows the metadata
/// @param times follow the metadata
public record Snapshots(
        TopicLookup topics,
        Controllers controllers,
        Supplier<CompletableFuture<Optional<Voters>>> voters,
        BrokerReports reports,
        NodeReports nodes,
        FlappingReplicas flapping,
        TroubleTimes times,
        StorageQuotas quotas,
        HealObstacles healing) {
    /// Always completes normally. The metadata are those of the moment when all have answered: who was silent may be
    /// out of service by then, and others lead what it led.
    ///
    /// @param partitions that brokers are asked about, as many as [BrokerReports] takes
    CompletableFuture<Snapshot> take(Collection<TopicPartition> partitions) {
        var unhealed = healing.find(topics.image(), () -> times.known()::isOutOfSyncSince);
        return voters.get()
                .thenCombine(unhealed, (quorum, _) -> quorum)
                .thenCombine(
                        reports.ask(topics.image(), partitions),
                        (quorum, answers) -> new Snapshot(
                                topics.image(),
                                controllers.active().isPresent(),
                                quorum,
                                answers,
                                flapping.count(),
                                times.known(),
                                Map.of(),
                                Map.of(),
                                quotas.full(),
                                unhealed.join()));
    }

    /// With the reports of all nodes, controllers included.
    CompletableFuture<Snapshot> takeWithNodes(Collection<TopicPartition> partitions) {
        return take(partitions).thenCombine(nodes.ask(topics.image()), Snapshot::withNodes);
    }

    /// With the reports of the nodes that are not missing. A dead host would delay every answer by the time limit.
    CompletableFuture<Snapshot> takeWithLiveNodes(Collection<TopicPartition> partitions) {
        return take(partitions)
                .thenCompose(snapshot ->
                        nodes.ask(snapshot.image(), snapshot::isMissing).thenApply(snapshot::withNodes));
    }
}
