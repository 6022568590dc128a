package io.weirlog.kafka.admin;

import static io.weirlog.metadata.access.Operation.ALTER;
import static io.weirlog.metadata.access.Operation.ALTER_CONFIGS;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE_CONFIGS;
import static io.weirlog.metadata.access.ResourceType.TOPIC;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The gates of APIs that administer topics and configs.
public final class AdminGates {
    /// Since this version, clients may name the topics that they delete by their ids.
    private static final int DELETES_BY_ID_SINCE = 6;

    private static final long UNKNOWN_OFFSET = -1;
    private static final int UNKNOWN = -1;

    private AdminGates() {}

    public static Gate<CreateTopicsRequestData> createTopics() {
        var each = new ItemGate<>(
                CreateTopicsRequestData::duplicate,
                CreateTopicsRequestData::topics,
                (topic, asker) -> asker.mayCreate(topic.name()) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED,
                CreateTopicsResponseData.class,
                (topic, error) ->
                        new CreatableTopicResult().setName(topic.name()).setErrorCode(error),
                (answer, refused) -> answer.topics().addAll(refused));
        return (request, asker, serve) -> each.pass(request, asker, serve)
                .thenApply(reply -> reply.changed(
                        CreateTopicsResponseData.class,
                        answer -> answer.topics().stream()
                                .filter(topic -> topic.errorCode() == Errors.NONE.code())
                                .filter(topic -> !asker.permits(DESCRIBE_CONFIGS, TOPIC, topic.name()))
                                .forEach(AdminGates::hideConfigs)));
    }

    private static void hideConfigs(CreatableTopicResult topic) {
        topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setConfigs(List.of())
                .setNumPartitions(UNKNOWN)
                .setReplicationFactor((short) UNKNOWN);
    }

    public static Gate<DeleteTopicsRequestData> deleteTopics(TopicNaming topics) {
        var byName = new ItemGate<>(
                DeleteTopicsRequestData::duplicate,
                DeleteTopicsRequestData::topicNames,
                (topic, asker) -> asker.refusal(DELETE, TOPIC, topic),
                DeleteTopicsResponseData.class,
                (topic, error) -> new DeleteTopicsResponseData.DeletableTopicResult()
                        .setName(topic)
                        .setErrorCode(error),
                (answer, refused) -> answer.responses().addAll(refused));
        var byEither = new ItemGate<>(
                DeleteTopicsRequestData::duplicate,
                DeleteTopicsRequestData::topics,
                // One that is named twice is a mistake, which the handler tells of.
                (topic, asker) -> topic.name() == null
                        ? topics.refusal(asker, DELETE, topic.topicId(), "")
                        : asker.refusal(DELETE, TOPIC, topic.name()),
                DeleteTopicsResponseData.class,
                (topic, error) -> new DeleteTopicsResponseData.DeletableTopicResult()
                        .setName(topic.name())
                        .setTopicId(topic.topicId())
                        .setErrorCode(error),
                (answer, refused) -> answer.responses().addAll(refused));
        return (request, asker, serve) -> {
            if (asker.version() < DELETES_BY_ID_SINCE) {
                return byName.pass(request, asker, serve);
            }
            var ids = request.topics().stream()
                    .map(DeleteTopicsRequestData.DeleteTopicState::topicId)
                    .toList();
            return topics.onceKnown(ids).thenCompose(_ -> byEither.pass(request, asker, serve));
        };
    }

    public static Gate<CreatePartitionsRequestData> createPartitions() {
        return new ItemGate<>(
                CreatePartitionsRequestData::duplicate,
                CreatePartitionsRequestData::topics,
                (topic, asker) -> asker.refusal(ALTER, TOPIC, topic.name()),
                CreatePartitionsResponseData.class,
                (topic, error) -> new CreatePartitionsResponseData.CreatePartitionsTopicResult()
                        .setName(topic.name())
                        .setErrorCode(error),
                (answer, refused) -> answer.setResults(ItemGate.joined(answer.results(), refused)));
    }

    public static Gate<DeleteRecordsRequestData> deleteRecords() {
        return new ItemGate<>(
                DeleteRecordsRequestData::duplicate,
                DeleteRecordsRequestData::topics,
                (topic, asker) -> asker.refusal(DELETE, TOPIC, topic.name()),
                DeleteRecordsResponseData.class,
                (topic, error) -> {
                    var told = new DeleteRecordsResponseData.DeleteRecordsTopicResult().setName(topic.name());
                    topic.partitions()
                            .forEach(partition -> told.partitions()
                                    .add(new DeleteRecordsResponseData.DeleteRecordsPartitionResult()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setLowWatermark(UNKNOWN_OFFSET)
                                            .setErrorCode(error)));
                    return told;
                },
                (answer, refused) -> answer.topics().addAll(refused));
    }

    public static Gate<DescribeConfigsRequestData> describeConfigs() {
        return new ItemGate<>(
                DescribeConfigsRequestData::duplicate,
                DescribeConfigsRequestData::resources,
                (one, asker) -> refusal(asker, DESCRIBE_CONFIGS, one.resourceType(), one.resourceName()),
                DescribeConfigsResponseData.class,
                (one, error) -> new DescribeConfigsResponseData.DescribeConfigsResult()
                        .setResourceType(one.resourceType())
                        .setResourceName(one.resourceName())
                        .setErrorCode(error),
                (answer, refused) -> answer.setResults(ItemGate.joined(answer.results(), refused)));
    }

    public static Gate<AlterConfigsRequestData> replaceConfigs() {
        return new ItemGate<>(
                AlterConfigsRequestData::duplicate,
                AlterConfigsRequestData::resources,
                (one, asker) -> refusal(asker, ALTER_CONFIGS, one.resourceType(), one.resourceName()),
                AlterConfigsResponseData.class,
                (one, error) -> new AlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(one.resourceType())
                        .setResourceName(one.resourceName())
                        .setErrorCode(error),
                (answer, refused) -> answer.setResponses(ItemGate.joined(answer.responses(), refused)));
    }

    public static Gate<IncrementalAlterConfigsRequestData> changeConfigs() {
        return new ItemGate<>(
                IncrementalAlterConfigsRequestData::duplicate,
                IncrementalAlterConfigsRequestData::resources,
                (one, asker) -> refusal(asker, ALTER_CONFIGS, one.resourceType(), one.resourceName()),
                IncrementalAlterConfigsResponseData.class,
                (one, error) -> new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(one.resourceType())
                        .setResourceName(one.resourceName())
                        .setErrorCode(error),
                (answer, refused) -> answer.setResponses(ItemGate.joined(answer.responses(), refused)));
    }

    /// All but topics and groups is a matter of the cluster.
    private static Errors refusal(RequestAuthorizer asker, Operation operation, byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> asker.refusal(operation, TOPIC, name);
            case GROUP -> asker.refusal(operation, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN ->
                asker.refusal(operation, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
        };
    }
}
