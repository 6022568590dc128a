package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;

/// Describes topics in pages, ordered by name (KIP-966).
public final class DescribeTopicPartitionsHandler
        extends BrokerHandler<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> {
    private static final int PARTITIONS_MAX = 2_000;
    /// The version of Metadata that has all fields of a partition used here.
    private static final int METADATA_VERSION = 12;

    public DescribeTopicPartitionsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0, (data, _) -> new DescribeTopicPartitionsResponse(data));
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        reportsOperations();
    }

    /// A page counts partitions and names the first topic of the next page, so hidden topics are removed before paging.
    @Override
    protected CompletableFuture<Reply> authorize(DescribeTopicPartitionsRequestData request, RequestContext context) {
        var authorizer = context.authorizer();
        Function<DescribeTopicPartitionsRequestData, CompletableFuture<Reply>> next =
                allowed -> allowed.topics().isEmpty()
                        ? Reply.now(new DescribeTopicPartitionsResponseData())
                        : handle(allowed, context);
        if (request.topics().isEmpty()) {
            return next.apply(request.duplicate().setTopics(visible(authorizer)));
        }
        return filterItems(
                request,
                context,
                DescribeTopicPartitionsRequestData::topics,
                topic -> authorizer.errorFor(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()),
                DescribeTopicPartitionsResponseData::topics,
                (topic, error) ->
                        ResponseEntries.describedTopic().setName(topic.name()).setErrorCode(error),
                next);
    }

    private List<TopicRequest> visible(RequestAuthorizer authorizer) {
        return topics.image().topics().stream()
                .map(TopicImage::name)
                .filter(name -> authorizer.sees(ResourceType.TOPIC, name))
                .map(name -> new TopicRequest().setName(name))
                .toList();
    }

    @Override
    public void filterResponse(
            DescribeTopicPartitionsResponseData response,
            DescribeTopicPartitionsRequestData request,
            RequestAuthorizer authorizer) {
        for (var topic : response.topics()) {
            if (topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
                topic.setTopicAuthorizedOperations(
                        authorizer.operations(ResourceType.TOPIC, Objects.requireNonNull(topic.name())));
            }
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeTopicPartitionsRequestData request, RequestContext context) {
        var named =
                request.topics().stream().map(topic -> topicRef(topic.name())).toList();
        return topics.onceKnown(named).thenApply(_ -> Reply.of(page(request)));
    }

    private DescribeTopicPartitionsResponseData page(DescribeTopicPartitionsRequestData request) {
        var image = topics.image();
        var cursor = request.cursor();
        var from = cursor == null ? "" : cursor.topicName();
        var all = request.topics().isEmpty()
                ? image.topics().stream().map(TopicImage::name)
                : request.topics().stream().map(TopicRequest::name).distinct().sorted();
        var answer = new DescribeTopicPartitionsResponseData();
        var left = Math.clamp(request.responsePartitionLimit(), 1, PARTITIONS_MAX);
        for (var name : all.filter(name -> name.compareTo(from) >= 0).toList()) {
            var found = image.topic(name).map(TopicImage::partitions).orElseGet(List::of);
            var first = cursor != null && name.equals(from) ? Math.clamp(cursor.partitionIndex(), 0, found.size()) : 0;
            var end = Math.min(found.size(), first + left);
            if (left > 0 || found.isEmpty()) {
                answer.topics().add(describe(image, name, found.subList(first, end)));
                left -= end - first;
            }
            if (end < found.size()) {
                return answer.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
            }
        }
        return answer;
    }

    private DescribeTopicPartitionsResponseTopic describe(
            MetadataImage image, String name, List<PartitionImage> partitions) {
        var topic = ResponseEntries.describedTopic().setName(name);
        image.topic(name)
                .ifPresentOrElse(
                        found -> topic.setTopicId(ClusterView.uuid(found.id()))
                                .setIsInternal(InternalTopics.isReadOnly(name))
                                .setPartitions(partitions.stream()
                                        .map(partition -> describe(image, partition))
                                        .toList()),
                        () -> topic.setErrorCode(ClusterView.unknown(name).code()));
        return topic;
    }

    private DescribeTopicPartitionsResponsePartition describe(MetadataImage image, PartitionImage partition) {
        var known = cluster.partition(image, partition, METADATA_VERSION);
        // Unlike Metadata, this API reports a partition without a leader by the leader's id alone.
        return new DescribeTopicPartitionsResponsePartition()
                .setErrorCode(partition.leader().isEmpty() ? Errors.NONE.code() : known.errorCode())
                .setPartitionIndex(known.partitionIndex())
                .setLeaderId(known.leaderId())
                .setLeaderEpoch(known.leaderEpoch())
                .setReplicaNodes(known.replicaNodes())
                .setIsrNodes(known.isrNodes())
                .setEligibleLeaderReplicas(ClusterView.ids(partition.eligibleLeaderReplicas()))
                .setLastKnownElr(List.of())
                .setOfflineReplicas(known.offlineReplicas());
    }
}
