package io.weirlog.kafka.share;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.StartPosition;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;

/// Moves an empty share group to other offsets, and creates it if necessary. Its open records there are forgotten.
public final class AlterShareGroupOffsetsHandler
        extends BrokerHandler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {
    private final ShareGroups groups;

    public AlterShareGroupOffsetsHandler(ServedBroker broker, ShareGroups groups) {
        super(broker, ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0, (data, _) -> new AlterShareGroupOffsetsResponse(data));
        requires(Operation.READ, ResourceType.GROUP, AlterShareGroupOffsetsRequestData::groupId);
        declares(Operation.READ, ResourceType.TOPIC);
        this.groups = groups;
    }

    /// Kafka's class counts only the errors of partitions.
    @Override
    public Errors firstError(ApiMessage response, short version) {
        var error = Errors.forCode(asResponse(response).errorCode());
        return error == Errors.NONE ? super.firstError(response, version) : error;
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterShareGroupOffsetsRequestData request, RequestContext context) {
        var group = request.groupId();
        groups.requireCoordinator(group, context);
        groups.requireEmpty(group, groups.queues().current(group));
        topics.onceKnown(request.topics().stream()
                        .map(topic -> topicRef(topic.topicName()))
                        .toList())
                .join();
        var response = new AlterShareGroupOffsetsResponseData();
        var seek = SeekQueueRequest.newBuilder().setQueue(group);
        request.topics().forEach(topic -> response.responses().add(plan(topic, context.authorizer(), seek)));
        if (seek.getSeeksCount() > 0) {
            groups.queues()
                    .attach(
                            group,
                            seek.getSeeksList().stream()
                                    .map(QueueSeek::getTopic)
                                    .toList(),
                            context);
            groups.queues().seek(seek, context);
        }
        return Reply.now(response);
    }

    /// Adds the valid partitions of a topic to the seek, and returns the topic's answer.
    private AlterShareGroupOffsetsResponseTopic plan(
            AlterShareGroupOffsetsRequestTopic wanted, RequestAuthorizer authorizer, SeekQueueRequest.Builder seek) {
        var name = wanted.topicName();
        var denial = authorizer.errorFor(Operation.READ, ResourceType.TOPIC, name);
        var topic = topics.image().topic(name).filter(_ -> denial == Errors.NONE);
        var result = ResponseEntries.alteredShareOffsets().setTopicName(name);
        topic.ifPresent(found -> result.setTopicId(ClusterView.uuid(found.id())));
        for (var partition : wanted.partitions()) {
            int number = partition.partitionIndex();
            var error = Errors.NONE;
            if (topic.flatMap(found -> found.partition(number)).isEmpty()) {
                error = denial == Errors.NONE ? Errors.UNKNOWN_TOPIC_OR_PARTITION : denial;
            } else if (partition.startOffset() < 0) {
                error = Errors.OFFSET_OUT_OF_RANGE;
            } else {
                seek.addSeeks(QueueSeek.newBuilder()
                        .setTopic(name)
                        .setPartition(number)
                        .setPosition(StartPosition.newBuilder().setOffset(partition.startOffset())));
            }
            result.partitions()
                    .add(new AlterShareGroupOffsetsResponsePartition()
                            .setPartitionIndex(number)
                            .setErrorCode(error.code())
                            .setErrorMessage(error == Errors.NONE ? null : error.message()));
        }
        return result;
    }
}
