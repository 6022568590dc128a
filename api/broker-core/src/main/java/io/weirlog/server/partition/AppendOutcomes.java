package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Delivers the results of appends to this broker's partitions, and corrects the refusals that may be stale.
final class AppendOutcomes {
    private static final AppendResult NOT_LEADER = new AppendResult.NotAppended(new AppendRefusal.NotLeader());

    private final MetadataFeed metadata;
    private final ReplicaManager partitions;
    private final LeadershipCheck leading;
    private final RefusedAppends refused;

    AppendOutcomes(MetadataFeed metadata, ReplicaManager partitions, RefusedAppends refused) {
        this.metadata = metadata;
        this.partitions = partitions;
        this.leading = new LeadershipCheck(partitions);
        this.refused = refused;
    }

    /// Delivers the result. A refusal that depends on the log first needs a proof of leadership. Such a refusal arrives
    /// on the partition's owner thread, while the role that made it is still current.
    void deliver(TopicPartition id, AppendResult result, Consumer<AppendResult> outcomes) {
        if (result instanceof AppendResult.NotAppended(var refusal) && judgesLog(refusal)) {
            var _ = stillLeads(id).thenAccept(leads -> outcomes.accept(outcome(id, leads ? result : NOT_LEADER)));
        } else {
            outcomes.accept(outcome(id, result));
        }
    }

    private CompletableFuture<Boolean> stillLeads(TopicPartition id) {
        return partitions.view(id).orElse(null) instanceof PartitionView.Leading judge
                ? leading.in(id, judge.epoch())
                : CompletableFuture.completedFuture(false);
    }

    /// Records a refusal. For a deleted partition it replaces "not leader" with "unknown partition", since no leader
    /// will come.
    private AppendResult outcome(TopicPartition id, AppendResult result) {
        if (result instanceof AppendResult.NotAppended(AppendRefusal.NotLeader _)
                && metadata.image().partition(id).isEmpty()) {
            return new AppendResult.NotAppended(new AppendRefusal.UnknownPartition());
        }
        refused.note(id, result);
        return result;
    }

    /// Returns whether the refusal depends on this broker's log, and so is valid only if this broker still leads.
    private static boolean judgesLog(AppendRefusal refusal) {
        return switch (refusal) {
            case AppendRefusal.UnexpectedOffset _,
                    AppendRefusal.MorePartitions _,
                    AppendRefusal.Sealed _,
                    AppendRefusal.OutOfOrderSequence _,
                    AppendRefusal.UnknownProducer _,
                    AppendRefusal.ProducerFenced _,
                    AppendRefusal.OutsideTransaction _ -> true;
            case AppendRefusal.NotLeader _,
                    AppendRefusal.ByBroker _,
                    AppendRefusal.Importing _,
                    AppendRefusal.Closed _,
                    AppendRefusal.NotImporting _,
                    AppendRefusal.TransactionNotOpen _,
                    AppendRefusal.TransactionUnconfirmed _,
                    AppendRefusal.NotEnoughReplicas _,
                    AppendRefusal.Overloaded _,
                    AppendRefusal.Paused _,
                    AppendRefusal.TimedOut _,
                    AppendRefusal.StorageFailed _,
                    AppendRefusal.ShuttingDown _ -> false;
        };
    }
}
