package io.weirlog.kafka.group;

import com.google.protobuf.Message;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetDeleteResponse;

/// Deletes a group's committed offsets for topics to which it does not subscribe.
public final class OffsetDeleteHandler extends GroupHandler<OffsetDeleteRequestData, OffsetDeleteResponseData> {
    public OffsetDeleteHandler(ServedBroker broker) {
        super(broker, ApiKeys.OFFSET_DELETE, 0, 0, (data, _) -> new OffsetDeleteResponse(data));
        requires(Operation.DELETE, ResourceType.GROUP, OffsetDeleteRequestData::groupId);
        requiresForEach(
                Operation.READ,
                ResourceType.TOPIC,
                OffsetDeleteRequestData::topics,
                OffsetDeleteRequestTopic::name,
                OffsetDeleteResponseData::topics,
                OffsetDeleteHandler::denied);
    }

    private static OffsetDeleteResponseTopic denied(OffsetDeleteRequestTopic topic, short error) {
        var entry = ResponseEntries.deletedOffsets().setName(topic.name());
        topic.partitions().forEach(partition -> add(entry, partition.partitionIndex(), error));
        return entry;
    }

    private static void add(OffsetDeleteResponseTopic entry, int partition, short error) {
        entry.partitions()
                .add(ResponseEntries.deletedOffset()
                        .setPartitionIndex(partition)
                        .setErrorCode(error));
    }

    @Override
    protected CompletableFuture<Reply> handle(OffsetDeleteRequestData request, RequestContext context) {
        var authorizer = context.connection().authorizer();
        return audited(
                delete(request),
                context,
                status ->
                        authorizer.changed(context.client(), "GroupsService.DeleteOffsets", summary(request), status));
    }

    private static Message summary(OffsetDeleteRequestData request) {
        var summary = DeleteOffsetsRequest.newBuilder().setGroupId(request.groupId());
        for (var topic : request.topics()) {
            var partitions = TopicPartitions.newBuilder().setTopic(topic.name());
            topic.partitions().forEach(partition -> partitions.addPartitions(partition.partitionIndex()));
            summary.addPartitions(partitions);
        }
        return summary.build();
    }

    private CompletableFuture<Reply> delete(OffsetDeleteRequestData request) {
        var answer = new OffsetDeleteResponseData();
        var entries = new HashMap<String, OffsetDeleteResponseTopic>();
        var known = new LinkedHashMap<TopicPartition, OffsetDeleteResponseTopic>();
        for (var topic : request.topics()) {
            for (var wanted : topic.partitions()) {
                var entry = entries.computeIfAbsent(topic.name(), name -> {
                    var first = ResponseEntries.deletedOffsets().setName(name);
                    answer.topics().add(first);
                    return first;
                });
                partitions
                        .find(topic.name(), wanted.partitionIndex())
                        .ifPresentOrElse(
                                id -> known.put(id, entry),
                                () -> add(entry, wanted.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION.code()));
            }
        }
        if (known.isEmpty()) {
            return Reply.now(answer);
        }
        var ids = new ArrayList<>(known.keySet());
        return groups.ask(new GroupRequest.DeleteOffsets(new GroupId(request.groupId()), ids, false))
                .thenApply(reply -> {
                    var results =
                            ((GroupReply.PartitionResults) reply).results().iterator();
                    known.forEach((id, entry) ->
                            add(entry, id.partition(), error(results.next()).code()));
                    return Reply.of(answer);
                });
    }

    private static Errors error(Optional<GroupReply.Refused> refused) {
        return refused.map(GroupReply.Refused::reason)
                .map(reason -> reason == GroupError.GROUP_NOT_EMPTY
                        ? Errors.GROUP_SUBSCRIBED_TO_TOPIC
                        : GroupErrors.of(reason))
                .orElse(Errors.NONE);
    }
}
