package io.weirlog.server.node;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.transaction.LocalMarkers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// Brings a transaction's marker to the coordinator of its partition, or else to the partition's log.
///
/// Coordinators use transactions themselves, so they are built later and add their routes then. No marker arrives
/// before all parts of the broker are built.
final class MarkerRoutes implements LocalMarkers.Log {
    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final List<Route> routes = new CopyOnWriteArrayList<>();

    private record Route(CoordinatorTopic topic, LocalMarkers.Log coordinators) {}

    MarkerRoutes(TopicLookup topics, ReplicaManager partitions) {
        this.topics = topics;
        this.partitions = partitions;
    }

    void add(CoordinatorTopic topic, LocalMarkers.Log coordinators) {
        routes.add(new Route(topic, coordinators));
    }

    @Override
    public CompletableFuture<MarkerAppendResult> appendMarker(
            TopicPartition id, TransactionMarker marker, boolean epochRises, long deadlineNanos) {
        var image = topics.image();
        for (var route : routes) {
            if (route.topic()
                    .in(image)
                    .filter(topic -> topic.id().equals(id.topicId()))
                    .isPresent()) {
                return route.coordinators().appendMarker(id, marker, epochRises, deadlineNanos);
            }
        }
        return partitions.appendMarker(id, marker, epochRises, deadlineNanos);
    }
}
