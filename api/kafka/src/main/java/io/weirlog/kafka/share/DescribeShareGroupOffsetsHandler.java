package io.weirlog.kafka.share;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.v1.QueuePartition;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
/// Returns the first unfinished offset of share partitions, and their lag (KIP-1226).

public final class DescribeShareGroupOffsetsHandler
        extends BrokerHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {
    private static final long NO_OFFSET = -1;

    private final ShareGroups groups;

    public DescribeShareGroupOffsetsHandler(ServedBroker broker, ShareGroups groups) {
        super(
                broker,
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                0,
                1,
                (data, _) -> new DescribeShareGroupOffsetsResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.GROUP,
                DescribeShareGroupOffsetsRequestData::groups,
                DescribeShareGroupOffsetsRequestGroup::groupId,
                DescribeShareGroupOffsetsResponseData::groups,
                DescribeShareGroupOffsetsHandler::result);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        this.groups = groups;
    }

    private static DescribeShareGroupOffsetsResponseGroup result(
            DescribeShareGroupOffsetsRequestGroup group, short error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group.groupId())
                .setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeShareGroupOffsetsRequestData request, RequestContext context) {
        var response = new DescribeShareGroupOffsetsResponseData();
        for (var group : new LinkedHashSet<>(request.groups())) {
            try {
                groups.requireCoordinator(group.groupId(), context);
                response.groups()
                        .add(result(group, Errors.NONE.code()).setTopics(describe(group, context.authorizer())));
            } catch (ApiException e) {
                response.groups()
                        .add(result(group, Errors.forException(e).code()).setErrorMessage(e.getMessage()));
            }
        }
        return Reply.now(response);
    }

    private List<DescribeShareGroupOffsetsResponseTopic> describe(
            DescribeShareGroupOffsetsRequestGroup group, RequestAuthorizer authorizer) {
        var known = new TreeMap<String, Map<Integer, QueuePartition>>();
        for (var partition : groups.queues().partitions(group.groupId())) {
            if (!partition.getOfDeadTopic()) {
                known.computeIfAbsent(partition.getTopic(), _ -> new TreeMap<>())
                        .put(partition.getPartition(), partition);
            }
        }
        if (group.topics() == null) {
            return known.entrySet().stream()
                    .filter(topic -> authorizer.sees(ResourceType.TOPIC, topic.getKey()))
                    .map(topic -> topic(topic.getKey(), topic.getValue().keySet(), topic.getValue(), Errors.NONE))
                    .toList();
        }
        return group.topics().stream()
                .map(topic -> topic(
                        topic.topicName(),
                        topic.partitions(),
                        known.getOrDefault(topic.topicName(), Map.of()),
                        authorizer.errorFor(Operation.DESCRIBE, ResourceType.TOPIC, topic.topicName())))
                .toList();
    }

    private DescribeShareGroupOffsetsResponseTopic topic(
            String name, Collection<Integer> numbers, Map<Integer, QueuePartition> known, Errors denial) {
        var topic = topics.image().topic(name).filter(_ -> denial == Errors.NONE);
        var result = new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
        topic.ifPresent(found -> result.setTopicId(ClusterView.uuid(found.id())));
        for (int number : numbers) {
            var entry = new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(number)
                    .setStartOffset(NO_OFFSET)
                    .setErrorCode(denial.code());
            var state = known.get(number);
            var partition = topic.flatMap(found -> found.partition(number));
            if (partition.isPresent() && state != null && state.hasStartOffset()) {
                entry.setStartOffset(state.getStartOffset())
                        .setLeaderEpoch(partition.get().leaderEpoch().value());
                if (!state.hasProblem()) {
                    entry.setLag(PartitionGaps.of(topics.image(), name, number)
                                    .between(state.getNextOffset(), state.getEndOffset())
                            + state.getOpenJobs());
                }
            }
            result.partitions().add(entry);
        }
        return result;
    }
}
