package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.wire.ReceivedPayload;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Appends to the partitions that this broker leads; the others are refused.
public final class LocalAppends {
    private static final AppendResult NOT_LEADER =
            new AppendResult.NotAppended(new AppendRefusal.NotLeader(Optional.empty(), new LeaderEpoch(0)));

    private final MetadataFeed metadata;
    private final ReplicaManager partitions;
    private final LeadershipCheck leading;
    private final DiskReserve disk;
    private final StorageQuotas quotas;
    private final RequestMonitor monitor;
    private final OpenTransactions transactions;
    private final RefusedAppends refused;
    private final boolean exclusiveTransactions;

    LocalAppends(
            MetadataFeed metadata,
            ReplicaManager partitions,
            BatchAppends.Dependencies dependencies,
            OpenTransactions transactions) {
        this.metadata = metadata;
        this.partitions = partitions;
        this.leading = new LeadershipCheck(partitions);
        this.disk = dependencies.disk();
        this.quotas = dependencies.quotas();
        this.monitor = dependencies.monitor();
        this.transactions = transactions;
        this.refused = dependencies.refused();
        this.exclusiveTransactions = dependencies.authorizer().enforces();
    }

    /// @param bytes the append's payload, or another reference to it; closed as soon as it is no longer needed
    public void append(CheckedBatch batch, ReceivedPayload bytes, Consumer<AppendResult> outcomes) {
        var append = batch.append();
        var id = append.id();
        if (disk.anyIsFull() && isOnFullDisk(id)) {
            bytes.close();
            var full = new AppendResult.NotAppended(new AppendRefusal.DiskFull(disk.reserveBytes()));
            refused.note(id, full);
            outcomes.accept(full);
            return;
        }
        long length = bytes.length();
        partitions.append(
                id,
                new AppendCommand(
                        bytes,
                        batch.offsetCount(),
                        append.acks(),
                        append.expectedBaseOffset(),
                        Optional.empty(),
                        append.imported(),
                        append.deadlineNanos(),
                        monitor.append(batch.topic(), id, append.peer(), result -> {
                            if (result instanceof AppendResult.Appended) {
                                partitions.traffic().written(id, batch.offsetCount(), length);
                            }
                            tell(id, result, outcomes);
                        }),
                        TransactionGate.of(append, transactions, exclusiveTransactions),
                        append.startsAnywhere(),
                        // Only the partition can recognise a repeated batch, which needs no room.
                        quotas.refusal(batch)));
    }

    private boolean isOnFullDisk(TopicPartition id) {
        // If this broker is not the leader, the append is refused for that reason instead.
        return partitions.view(id).orElse(null) instanceof PartitionView.Leading view
                && disk.isFull(view.log().directory());
    }

    /// Delivers the result. A refusal that depends on the log first needs a proof of leadership. Such a refusal arrives
    /// on the partition's owner thread, while the role that made it is still current.
    private void tell(TopicPartition id, AppendResult result, Consumer<AppendResult> outcomes) {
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
                    AppendRefusal.OutOfOrderSequence _,
                    AppendRefusal.UnknownProducer _,
                    AppendRefusal.ProducerFenced _,
                    AppendRefusal.OutsideTransaction _ -> true;
            case AppendRefusal.NotLeader _,
                    AppendRefusal.ByBroker _,
                    AppendRefusal.Importing _,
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
