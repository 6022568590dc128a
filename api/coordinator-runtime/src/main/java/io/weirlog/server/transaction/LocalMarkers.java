package io.weirlog.server.transaction;

import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.Timers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Writes markers into the partitions that this broker leads.
public final class LocalMarkers {
    private final Log log;

    /// A destination for markers: see [io.weirlog.replication.ReplicaManager] for records, and
    /// [io.weirlog.server.group.TransactionEnds] for committed offsets.
    @FunctionalInterface
    public interface Log {
        CompletableFuture<MarkerAppendResult> appendMarker(
                TopicPartition id, TransactionMarker marker, boolean epochRises, long deadlineNanos);
    }

    public LocalMarkers(Log log) {
        this.log = log;
    }

    /// Appends the markers and returns their results in order, within `waitMillisMax`.
    public CompletableFuture<List<MarkerAppendResult>> write(List<PartitionMarker> markers, long waitMillisMax) {
        var deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillisMax);
        return Futures.all(markers.stream()
                .map(one -> log.appendMarker(one.partition(), one.marker(), one.epochRises(), deadlineNanos)
                        .exceptionally(failure -> new MarkerAppendResult.Failed(String.valueOf(failure.getMessage()))))
                .map(result -> Timers.completeOnTimeout(
                        result, new MarkerAppendResult.Unknown(), waitMillisMax, TimeUnit.MILLISECONDS))
                .toList());
    }

    /// Whether the result is final, so that the marker need not be sent again.
    public static boolean isFinal(MarkerAppendResult outcome) {
        return switch (outcome) {
            case MarkerAppendResult.Written _,
                    MarkerAppendResult.AlreadyWritten _,
                    MarkerAppendResult.Late _,
                    MarkerAppendResult.CoordinatorFenced _ -> true;
            case MarkerAppendResult.NotLeader _, MarkerAppendResult.Unknown _, MarkerAppendResult.Failed _ -> false;
        };
    }
}
