package io.weirlog.kafka.share;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;

/// Settles a member's records without fetching. The queue's coordinator decides, so a former leader accepts them too.
public final class ShareAcknowledgeHandler
        extends BrokerHandler<ShareAcknowledgeRequestData, ShareAcknowledgeResponseData> {
    private final ShareGroups groups;

    public ShareAcknowledgeHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, (data, _) -> new ShareAcknowledgeResponse(data));
        requires(Operation.READ, ResourceType.GROUP, request -> Objects.requireNonNullElse(request.groupId(), ""));
        declares(Operation.READ, ResourceType.TOPIC);
        this.groups = groups;
    }

    @Override
    public Pipelining pipelining() {
        return Pipelining.SERIAL_INLINE;
    }

    @Override
    protected CompletableFuture<Reply> handle(ShareAcknowledgeRequestData request, RequestContext context) {
        var key = ShareSessions.Key.of(request.groupId(), request.memberId(), context);
        int epoch = request.shareSessionEpoch();
        if (epoch == ShareSessions.OPENS) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception("only a fetch opens a session");
        }
        var session = groups.sessions().next(key, epoch, List.of(), List.of());
        return groups.renewal(key.group(), request.isRenewAck()).thenCompose(renewal -> {
            var acknowledgements = new Acknowledgements(session.holder(), renewal);
            var access = new PartitionAccess(partitions, context);
            for (var topic : request.topics()) {
                for (var partition : topic.partitions()) {
                    acknowledgements.add(
                            new SharePartition(topic.topicId(), partition.partitionIndex()),
                            access::error,
                            partition.acknowledgementBatches().stream()
                                    .map(one -> new Acknowledgements.Batch(
                                            one.firstOffset(), one.lastOffset(), one.acknowledgeTypes()))
                                    .toList());
                }
            }
            return groups.acknowledge(session, acknowledgements, epoch == ShareSessions.CLOSES)
                    .thenCompose(_ -> groups.leaseMillis(session))
                    .thenApply(leaseMillis ->
                            Reply.of(response(acknowledgements).setAcquisitionLockTimeoutMs(leaseMillis)));
        });
    }

    private static ShareAcknowledgeResponseData response(Acknowledgements acknowledgements) {
        var response = new ShareAcknowledgeResponseData();
        acknowledgements.errors().forEach((partition, error) -> {
            var topic = response.responses().find(partition.topic());
            if (topic == null) {
                topic = new ShareAcknowledgeTopicResponse().setTopicId(partition.topic());
                response.responses().add(topic);
            }
            topic.partitions()
                    .add(new PartitionData()
                            .setPartitionIndex(partition.number())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        });
        return response;
    }
}
