package io.weirlog.replication;

import io.weirlog.log.ProducerTable;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/// Fetches a partition's producer state from its owner. Concurrent lookups of a partition share one queued task,
/// because an owner's queue bounds only appends.
final class ProducerLookups {
    private final Map<PartitionHost, CompletableFuture<Optional<List<ProducerTable.Entry>>>> underWay =
            new ConcurrentHashMap<>();

    /// Any thread may call this. The result completes on the owner's thread or before this method returns. It is empty
    /// unless the replica is open.
    CompletableFuture<Optional<List<ProducerTable.Entry>>> ask(PartitionHost host) {
        var mine = new CompletableFuture<Optional<List<ProducerTable.Entry>>>();
        var first = underWay.putIfAbsent(host, mine);
        if (first != null) {
            return first.copy();
        }
        try {
            host.shard().executeFor(host, () -> run(host, mine));
        } catch (RejectedExecutionException e) {
            underWay.remove(host);
            mine.complete(Optional.empty());
        }
        return mine.copy();
    }

    private void run(PartitionHost host, CompletableFuture<Optional<List<ProducerTable.Entry>>> answer) {
        underWay.remove(host);
        answer.complete(
                host.view() instanceof PartitionView.Open open
                        ? Optional.of(open.log().producers())
                        : Optional.empty());
    }
}
