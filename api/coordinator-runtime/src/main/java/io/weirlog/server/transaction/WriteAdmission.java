package io.weirlog.server.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/// Refuses a Write before it begins if one of its partitions cannot take it.
///
/// A Write that has begun keeps one of its coordinator's producers until all its partitions have the marker. Without
/// this check the Writes to one unavailable partition would take them all. Thread-safe.
final class WriteAdmission {
    /// The most Writes at this broker that may wait for one partition. It covers faults that the metadata do not show.
    static final int WAITING_MAX = 512;

    private final ConcurrentMap<TopicPartition, Integer> waiting = new ConcurrentHashMap<>();

    /// Returns why the Write must not begin, or empty if it may.
    Optional<Problem> refusal(Collection<TopicPartition> partitions, MetadataImage image) {
        return partitions.stream().flatMap(id -> refusal(id, image).stream()).findFirst();
    }

    private Optional<Problem> refusal(TopicPartition id, MetadataImage image) {
        var topic = image.topic(id.topicId());
        var partition = image.partition(id);
        if (topic.isEmpty() || partition.isEmpty()) {
            return Optional.empty(); // The partition was just deleted, which the coordinator reports.
        }
        var name = topic.get().name();
        if (partition.get().leader().isEmpty()) {
            return Optional.of(ServerProblems.opening(name, id.partition()));
        }
        var inSync = partition.get().inSyncReplicas().size();
        var needed = image.minInSync(topic.get(), partition.get());
        if (inSync < needed) {
            return Optional.of(TransactionProblems.tooFewInSync(name, id.partition(), inSync, needed));
        }
        return waiting.getOrDefault(id, 0) < WAITING_MAX
                ? Optional.empty()
                : Optional.of(ServerProblems.overloaded(
                        WAITING_MAX + " Writes that wait for " + TransactionProblems.name(id, image)));
    }

    /// Counts a Write as waiting for the partition until `step` completes, and returns `step`.
    <T> CompletableFuture<T> counted(TopicPartition id, CompletableFuture<T> step) {
        waiting.merge(id, 1, Integer::sum);
        var _ = step.whenComplete((_, _) -> waiting.computeIfPresent(id, (_, count) -> count == 1 ? null : count - 1));
        return step;
    }
}
