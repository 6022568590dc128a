package io.weirlog.server.trash;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.BrokerTrashServiceGrpc;
import io.weirlog.internal.v1.ListHoldingsRequest;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.internal.v1.ListUnendedRequest;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.internal.v1.ReadTrashResponse;
import io.weirlog.internal.v1.SyncTopicRequest;
import io.weirlog.internal.v1.UnendedTransaction;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Makes blocking calls to the trash of the brokers, this one included.
public record TrashHolders(
        NodeIdentity identity, BrokerFanOut fanOut, NodeConnections connections, InstantSource clock) {
    private static final long READ_SECONDS_MAX = 20;
    /// The largest batch, and room for the response around it.
    private static final int RESPONSE_BYTES_MAX = 65 << 20;

    /// Asks all brokers in service. Each answers once it has applied `image`, or counts as absent.
    public Holdings list(MetadataImage image, Optional<TopicId> topic) {
        var answers = fanOut.ask(image, _ -> true, (service, broker) -> {
            var trash = stub(service);
            var request = ListHoldingsRequest.newBuilder()
                    .setCaller(identity.callerTo(broker))
                    .setMetadataIndex(image.index());
            topic.map(Uuids::bytes).ifPresent(request::setTopicId);
            var all = ListHoldingsResponse.newBuilder();
            do {
                var page = trash.listHoldings(request.build());
                all.mergeFrom(page);
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            return all.build();
        });
        return Holdings.of(image, answers.join().given(), clock.millis());
    }

    /// Asks the in-sync replicas of some partitions to sync their logs, and does not wait for that.
    ///
    /// @param ends by partition, the offset before which its records must become durable
    /// @return the brokers that have not confirmed that yet
    public SortedSet<BrokerId> sync(MetadataImage image, TopicImage topic, Map<Integer, Long> ends) {
        var asked = new TreeMap<BrokerId, List<Integer>>();
        ends.keySet().forEach(number -> {
            var partition = topic.partitions().get(number);
            // A partition without an in-sync replica has nobody who could confirm it.
            (partition.inSyncReplicas().isEmpty() ? partition.replicas() : partition.inSyncReplicas())
                    .forEach(broker -> asked.computeIfAbsent(broker, _ -> new ArrayList<>())
                            .add(number));
        });
        var answers = fanOut.ask(image, asked::containsKey, (service, broker) -> {
            var numbers = asked.getOrDefault(broker, List.of());
            var synced = stub(service)
                    .syncTopic(SyncTopicRequest.newBuilder()
                            .setCaller(identity.callerTo(broker))
                            .setTopicId(Uuids.bytes(topic.id()))
                            .addAllPartitions(numbers)
                            .build());
            return numbers.stream()
                    .allMatch(one -> synced.getSyncedOffsetsOrDefault(one, 0) >= ends.getOrDefault(one, 0L));
        });
        var confirmed = answers.join().given();
        var pending = new TreeSet<>(asked.keySet());
        pending.removeIf(broker -> confirmed.getOrDefault(broker, false));
        return pending;
    }

    /// Asks the replicas of a copy's partition to make room for this many bytes, and does not wait for their syncs.
    ///
    /// @return the least room among those that have told theirs
    /// @throws ProblemException a transient one, if a replica has too little
    public long makeRoom(MetadataImage image, TopicImage copy, int partition, long bytes) {
        var replicas = copy.partitions().get(partition).replicas();
        var answers = fanOut.ask(
                image,
                replicas::contains,
                (service, broker) -> stub(service)
                        .syncTopic(SyncTopicRequest.newBuilder()
                                .setCaller(identity.callerTo(broker))
                                .setTopicId(Uuids.bytes(copy.id()))
                                .addPartitions(partition)
                                .setWantedBytes(bytes)
                                .build()));
        long least = Long.MAX_VALUE;
        for (var answer : answers.join().given().entrySet()) {
            least = Math.min(least, answer.getValue().getRoomBytesOrDefault(partition, Long.MAX_VALUE));
            if (least < bytes) {
                throw new ProblemException(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "broker %s has no room left for the copy: make room there, and repeat the restore"
                                .formatted(answer.getKey())));
            }
        }
        return least;
    }

    private static BrokerTrashServiceGrpc.BrokerTrashServiceBlockingStub stub(AbstractStub<?> service) {
        return BrokerTrashServiceGrpc.newBlockingStub(service.getChannel())
                .withWaitForReady()
                .withDeadline(service.getCallOptions().getDeadline());
    }

    /// @throws io.grpc.StatusRuntimeException if the broker cannot answer
    public ReadTrashResponse read(MetadataImage image, BrokerId broker, ReadTrashRequest.Builder request) {
        return stub(image, broker)
                .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
                .readTrash(request.setCaller(identity.callerTo(broker)).build());
    }

    /// @throws io.grpc.StatusRuntimeException if the broker cannot answer
    List<UnendedTransaction> unended(
            MetadataImage image, BrokerId broker, ListUnendedRequest.Builder request, Deadline deadline) {
        return stub(image, broker)
                .withDeadline(deadline.minimum(Deadline.after(READ_SECONDS_MAX, TimeUnit.SECONDS)))
                .listUnended(request.setCaller(identity.callerTo(broker)).build())
                .getTransactionsList();
    }

    private BrokerTrashServiceGrpc.BrokerTrashServiceBlockingStub stub(MetadataImage image, BrokerId broker) {
        var address = image.broker(broker)
                .map(one -> one.endpoints().get(ListenerNames.INTERNAL))
                .orElseThrow(() -> Status.NOT_FOUND
                        .withDescription("there is no broker " + broker)
                        .asRuntimeException());
        return BrokerTrashServiceGrpc.newBlockingStub(connections.toBroker(broker, address))
                .withMaxInboundMessageSize(RESPONSE_BYTES_MAX);
    }
}
