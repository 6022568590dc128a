package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.MarkerResult;
import io.weirlog.internal.v1.ProducerRef;
import io.weirlog.internal.v1.TransactionCoordinatorServiceGrpc;
import io.weirlog.internal.v1.WriteMarkersRequest;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TrashedMarkers;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Sends markers to the leaders in the current metadata: directly to this broker, or in one call to each other broker.
/// The markers of deleted topics go to the controllers.
public final class RelayedMarkers implements MarkerLeaders {
    /// The timeout of a marker. A partition that takes longer has no quorum, and the marker is retried.
    public static final int WAIT_MILLIS_MAX = 1_000;
    /// The allowance for the network round trip.
    private static final int TRAVEL_MILLIS = 500;

    private final TopicLookup topics;
    private final LocalMarkers local;
    private final Relay relay;
    private final MetadataClient metadata;

    public RelayedMarkers(TopicLookup topics, LocalMarkers local, Relay relay, MetadataClient metadata) {
        this.topics = topics;
        this.local = local;
        this.relay = relay;
        this.metadata = metadata;
    }

    /// Locates the partition's leader. A coordinator replies only once its broker has the metadata under which the
    /// partitions were added, so a partition cannot be missing merely because the metadata lag.
    @Override
    public Place place(TopicPartition partition) {
        return place(partition, topics.image());
    }

    @Override
    public String name(TopicPartition partition) {
        return TransactionProblems.name(partition, topics.image());
    }

    static Place place(TopicPartition partition, MetadataImage image) {
        return image.partition(partition)
                .map(RelayedMarkers::place)
                .orElseGet(() -> image.mayAdopt(partition.topicId()) ? new Place.Nowhere() : deleted(partition, image));
    }

    private static Place deleted(TopicPartition partition, MetadataImage image) {
        return image.trash().markers(partition.topicId()).isComplete() ? new Place.Trash() : new Place.Gone();
    }

    private static Place place(PartitionImage partition) {
        return partition.leader().<Place>map(Place.At::new).orElseGet(Place.Nowhere::new);
    }

    @Override
    public CompletableFuture<List<Boolean>> write(BrokerId leader, List<PartitionMarker> markers) {
        if (leader.equals(topics.self())) {
            return local.write(markers, WAIT_MILLIS_MAX)
                    .thenApply(outcomes ->
                            outcomes.stream().map(LocalMarkers::isFinal).toList());
        }
        var request = WriteMarkersRequest.newBuilder()
                .addAllMarkers(markers.stream().map(RelayedMarkers::message).toList())
                .setWaitMillisMax(WAIT_MILLIS_MAX)
                .build();
        return relay.askLeader(
                        RelayedRpc.TRANSACTION_MARKERS,
                        leader,
                        () -> markers.stream().allMatch(marker -> topics.isLedBy(leader, marker.partition())),
                        TransactionCoordinatorServiceGrpc.getWriteMarkersMethod(),
                        request,
                        WAIT_MILLIS_MAX + TRAVEL_MILLIS)
                .thenApply(response -> response.getResultsList().stream()
                        .map(MarkerResult::getWritten)
                        .toList());
    }

    @Override
    public CompletableFuture<List<Boolean>> keep(TopicId topic, List<PartitionMarker> markers) {
        var request = new TrashRequest.KeepMarkers(
                topic, markers.stream().map(RelayedMarkers::trashed).toList());
        return metadata.propose(new MetadataCommand.AlterTrash(Uuids.newRequestId(), request))
                .thenApply(reply -> Collections.nCopies(markers.size(), reply instanceof MetadataReply.Done));
    }

    private static TrashedMarkers.Marker trashed(PartitionMarker marker) {
        var what = marker.marker();
        return new TrashedMarkers.Marker(
                marker.partition().partition(),
                what.producerId(),
                what.producerEpoch() - (marker.epochRises() ? 1 : 0),
                what.coordinatorEpoch(),
                what.outcome() == Outcome.COMMIT);
    }

    private static io.weirlog.internal.v1.TransactionMarker message(PartitionMarker marker) {
        var what = marker.marker();
        return io.weirlog.internal.v1.TransactionMarker.newBuilder()
                .setPartition(TransactionMessages.partition(marker.partition()))
                .setProducer(ProducerRef.newBuilder()
                        .setProducerId(what.producerId())
                        .setProducerEpoch(what.producerEpoch()))
                .setTransactionNumber(what.coordinatorEpoch())
                .setCommitted(what.outcome() == Outcome.COMMIT)
                .setEpochRises(marker.epochRises())
                .build();
    }

    /// Decodes the markers; empty if there are too many or one is invalid.
    public static Optional<List<PartitionMarker>> read(WriteMarkersRequest request) {
        if (request.getMarkersCount() > MarkerWriter.MARKERS_MAX) {
            return Optional.empty();
        }
        List<PartitionMarker> markers = new ArrayList<>();
        for (var message : request.getMarkersList()) {
            var partition = TransactionMessages.partition(message.getPartition());
            var producer = TransactionMessages.producer(message.getProducer());
            if (partition.isEmpty() || producer.isEmpty()) {
                return Optional.empty();
            }
            var marker = new TransactionMarker(
                    producer.get().id(),
                    producer.get().epoch(),
                    message.getCommitted() ? Outcome.COMMIT : Outcome.ABORT,
                    message.getTransactionNumber());
            markers.add(new PartitionMarker(partition.get(), marker, message.getEpochRises()));
        }
        return Optional.of(markers);
    }
}
