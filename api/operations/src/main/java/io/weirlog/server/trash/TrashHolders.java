package io.weirlog.server.trash;

import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.BrokerTrashServiceGrpc;
import io.weirlog.internal.v1.ListHoldingsRequest;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.internal.v1.ReadTrashResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.Uuids;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Makes blocking calls to the trash of the brokers, this one included.
public record TrashHolders(NodeIdentity identity, BrokerFanOut fanOut, NodeConnections connections) {
    private static final long READ_SECONDS_MAX = 20;
    /// The largest batch, and room for the response around it.
    private static final int RESPONSE_BYTES_MAX = 65 << 20;

    /// Asks all brokers in service. Each answers once it has applied `image`, or counts as absent.
    public Holdings list(MetadataImage image, Optional<TopicId> topic) {
        var answers = fanOut.ask(image, _ -> true, (service, broker) -> {
            var trash = BrokerTrashServiceGrpc.newBlockingStub(service.getChannel())
                    .withWaitForReady()
                    .withDeadline(service.getCallOptions().getDeadline());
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
        return Holdings.of(image, answers.join().given(), System.currentTimeMillis());
    }

    /// @throws io.grpc.StatusRuntimeException if the broker cannot answer
    public ReadTrashResponse read(MetadataImage image, BrokerId broker, ReadTrashRequest.Builder request) {
        var address = image.broker(broker)
                .map(one -> one.endpoints().get(ListenerNames.INTERNAL))
                .orElseThrow(() -> Status.NOT_FOUND
                        .withDescription("there is no broker " + broker)
                        .asRuntimeException());
        return BrokerTrashServiceGrpc.newBlockingStub(connections.channel(address))
                .withMaxInboundMessageSize(RESPONSE_BYTES_MAX)
                .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
                .readTrash(request.setCaller(identity.callerTo(broker)).build());
    }
}
