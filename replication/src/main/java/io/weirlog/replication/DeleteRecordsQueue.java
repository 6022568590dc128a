package io.weirlog.replication;

import io.weirlog.common.Offset;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionHost;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/// Passes requests to delete records to the partitions' owners. At most one request of each partition is queued there,
/// because an owner's queue bounds only appends.
final class DeleteRecordsQueue {
    private final Set<PartitionHost> underWay = ConcurrentHashMap.newKeySet();

    /// Any thread may call this. The result completes on any thread, possibly before this method returns.
    CompletableFuture<DeletionResult> ask(PartitionHost host, Optional<Offset> before) {
        if (!underWay.add(host)) {
            return CompletableFuture.completedFuture(
                    new DeletionResult.Overloaded("one deletion of a partition's records at a time"));
        }
        var result = new CompletableFuture<DeletionResult>();
        try {
            host.shard().executeFor(host, () -> run(host, before, result));
        } catch (RejectedExecutionException e) {
            underWay.remove(host);
            result.complete(new DeletionResult.ShuttingDown());
        }
        return result;
    }

    private void run(PartitionHost host, Optional<Offset> before, CompletableFuture<DeletionResult> result) {
        try {
            var _ = host.maintenance().deleteRecords(before).thenAccept(outcome -> {
                underWay.remove(host);
                result.complete(outcome);
            });
        } catch (RuntimeException e) {
            underWay.remove(host);
            result.complete(new DeletionResult.StorageFailed(String.valueOf(e)));
            throw e;
        }
    }
}
