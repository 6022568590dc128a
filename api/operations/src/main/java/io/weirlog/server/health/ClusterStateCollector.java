package io.weirlog.server.health;

import io.weirlog.common.BrokerId;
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
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Collects the cluster state that health checks and explanations analyze. A node that does not answer within seconds
/// is recorded as silent.
///
/// @param voters asks the active controller; completes normally, with nothing if it does not answer
/// @param flapping detects replicas that keep leaving the in-sync sets
/// @param times knows when each problem began
public record ClusterStateCollector(
        TopicLookup topics,
        Controllers controllers,
        SeparateClusters separate,
        Supplier<CompletableFuture<Optional<Voters>>> voters,
        BrokerReports reports,
        NodeReports nodes,
        FlappingReplicas flapping,
        TroubleTimes times,
        StorageQuotas quotas,
        HealObstacles healing,
        InstantSource clock) {
    /// Takes a snapshot, and always completes normally. The metadata are read after the reports have arrived, so a
    /// silent broker may be fenced and its partitions may have new leaders by then.
    ///
    /// @param partitions the partitions to ask the brokers about, up to the limit of [BrokerReports]
    public CompletableFuture<Snapshot> take(Collection<TopicPartition> partitions) {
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
                                unhealed.join(),
                                Map.of()))
                .thenCompose(this::withContacts);
    }

    /// Without an active controller the voters' state is unknown, so all of them are called.
    private CompletableFuture<Snapshot> withContacts(Snapshot snapshot) {
        var unknown = snapshot.hasActiveController()
                ? Set.<BrokerId>of()
                : controllers.addresses().keySet();
        return nodes.contacts(snapshot.image(), node -> snapshot.isMissing(node) || unknown.contains(node))
                .thenApply(snapshot::withContacts);
    }

    /// Takes a snapshot with the reports of all nodes, including controllers.
    public CompletableFuture<Snapshot> takeWithNodes(Collection<TopicPartition> partitions) {
        return take(partitions).thenCombine(nodes.ask(topics.image()), Snapshot::withNodes);
    }

    /// Takes a snapshot with node reports, but skips missing nodes, which would delay every answer until the timeout.
    public CompletableFuture<Snapshot> takeWithLiveNodes(Collection<TopicPartition> partitions) {
        return take(partitions)
                .thenCompose(snapshot ->
                        nodes.ask(snapshot.image(), snapshot::isMissing).thenApply(snapshot::withNodes));
    }
}
