package io.weirlog.server.relay;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Cancels requests that wait at a partition's leader once another broker leads. Otherwise a long poll at a broker
/// that hangs would last until its deadline. Thread-safe.
public final class LeaderWatch implements MetadataListener {
    private final Set<Target> inFlight = ConcurrentHashMap.newKeySet();

    private record Target(TopicPartition partition, BrokerId leader, CompletableFuture<?> answer) {}

    /// Returns `answer`, which is the result of [Relay#ask].
    public <R> CompletableFuture<R> whileLeading(
            TopicPartition partition, BrokerId leader, CompletableFuture<R> answer) {
        var target = new Target(partition, leader, answer);
        inFlight.add(target);
        var _ = answer.whenComplete((_, _) -> inFlight.remove(target));
        return answer;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        inFlight.forEach(target -> {
            var leader = image.partition(target.partition()).flatMap(PartitionImage::leader);
            if (!leader.equals(Optional.of(target.leader()))) {
                target.answer().cancel(false);
            }
        });
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        if (!inFlight.isEmpty() && events.stream().anyMatch(MetadataEvent.PartitionChanged.class::isInstance)) {
            onSnapshot(image);
        }
    }
}
