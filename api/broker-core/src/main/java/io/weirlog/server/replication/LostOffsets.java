package io.weirlog.server.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.SkipLostRequest;
import io.weirlog.log.OffsetRange;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeIdentity;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// Sends an operator's consent to skip lost offsets to all replicas of a partition.
public record LostOffsets(NodeIdentity identity, ReplicaManager partitions, BrokerFanOut fanOut) {
    /// Returns the offset ranges that each responding replica skips; see [ReplicaRepairs#skipLost].
    public CompletableFuture<SortedMap<BrokerId, List<OffsetRange>>> skip(
            MetadataImage image, TopicPartition id, OffsetRange within) {
        var replicas = image.partition(id).map(PartitionImage::replicas).orElseGet(List::of);
        var request = SkipLostRequest.newBuilder()
                .setLog(RepairMessages.log(id))
                .setWithin(RepairMessages.span(within))
                .build();
        return fanOut.ask(
                        image,
                        replicas::contains,
                        () -> partitions.repairs().skipLost(id, within),
                        (service, broker) -> RepairMessages.ranges(service.skipLost(request.toBuilder()
                                        .setCaller(identity.callerTo(broker))
                                        .build())
                                .getSkippedList()))
                .thenApply(BrokerFanOut.Answers::given);
    }
}
