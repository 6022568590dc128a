package io.weirlog.kafka.share;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterQueueRequest;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
/// Removes topics from an empty share group. A later member begins there as `share.auto.offset.reset` says.

public final class DeleteShareGroupOffsetsHandler
        extends BrokerHandler<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> {
    private final ShareGroups groups;

    public DeleteShareGroupOffsetsHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0, (data, _) -> new DeleteShareGroupOffsetsResponse(data));
        requires(Operation.DELETE, ResourceType.GROUP, DeleteShareGroupOffsetsRequestData::groupId);
        requiresForEach(
                Operation.READ,
                ResourceType.TOPIC,
                DeleteShareGroupOffsetsRequestData::topics,
                DeleteShareGroupOffsetsRequestTopic::topicName,
                DeleteShareGroupOffsetsResponseData::responses,
                DeleteShareGroupOffsetsHandler::result);
        this.groups = groups;
    }

    private static DeleteShareGroupOffsetsResponseTopic result(DeleteShareGroupOffsetsRequestTopic topic, short error) {
        return new DeleteShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(DeleteShareGroupOffsetsRequestData request, RequestContext context) {
        var group = request.groupId();
        groups.requireCoordinator(group, context);
        var view = groups.require(group);
        groups.requireEmpty(group, view);
        var response = new DeleteShareGroupOffsetsResponseData();
        var change = AlterQueueRequest.newBuilder().setQueue(group);
        for (var topic : new LinkedHashSet<>(request.topics())) {
            if (view.topics().contains(topic.topicName())) {
                change.addRemoveTopics(topic.topicName());
                var id = topics.image().topic(topic.topicName()).map(found -> ClusterView.uuid(found.id()));
                response.responses().add(result(topic, Errors.NONE.code()).setTopicId(id.orElse(Uuid.ZERO_UUID)));
            } else {
                response.responses()
                        .add(
                                result(topic, Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                        .setErrorMessage(
                                                "There is no offset information to delete. the group has no offsets in this topic"));
            }
        }
        if (change.getRemoveTopicsCount() > 0) {
            groups.queues().alter(change.build(), context);
        }
        return Reply.now(response);
    }
}
