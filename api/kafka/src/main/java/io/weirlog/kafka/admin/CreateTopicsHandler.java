package io.weirlog.kafka.admin;

import io.weirlog.common.TopicId;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Replicas;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.jspecify.annotations.Nullable;

/// Creates topics. Each topic of a request succeeds or fails individually.
public final class CreateTopicsHandler extends BrokerHandler<CreateTopicsRequestData, CreateTopicsResponseData> {
    /// Requests the broker's default partition count or replication factor.
    private static final int BROKER_DEFAULT = -1;

    private static final int UNKNOWN = -1;

    public CreateTopicsHandler(ServedBroker broker) {
        super(broker, ApiKeys.CREATE_TOPICS, 2, 7, (data, _) -> new CreateTopicsResponse(data));
        declares(Operation.CREATE, ResourceType.TOPIC);
    }

    @Override
    protected CompletableFuture<Reply> authorize(CreateTopicsRequestData request, RequestContext context) {
        return filterItems(
                request,
                context,
                CreateTopicsRequestData::topics,
                topic -> context.authorizer().mayCreate(topic.name()) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED,
                CreateTopicsResponseData::topics,
                (topic, error) ->
                        ResponseEntries.createdTopic().setName(topic.name()).setErrorCode(error),
                allowed -> handle(allowed, context));
    }

    @Override
    public void filterResponse(
            CreateTopicsResponseData response, CreateTopicsRequestData request, RequestAuthorizer authorizer) {
        for (var topic : response.topics()) {
            if (topic.errorCode() == Errors.NONE.code()
                    && !authorizer.permits(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
                topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setConfigs(List.of())
                        .setNumPartitions(UNKNOWN)
                        .setReplicationFactor((short) UNKNOWN);
            }
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(CreateTopicsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
        var answer = new CreateTopicsResponseData();
        AdminCalls.each(
                        request.topics(),
                        CreatableTopic::name,
                        topic -> create(calls, topic, request.validateOnly()),
                        (topic, error) -> ResponseEntries.createdTopic()
                                .setName(topic.name())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))
                .forEach(answer.topics()::add);
        return Reply.now(answer);
    }

    private CreatableTopicResult create(AdminCalls calls, CreatableTopic topic, boolean validateOnly) {
        var replicas = replicas(topic);
        var partitions = replicas.isEmpty() ? broker.config().newTopics().partitions() : replicas.size();
        var factor = replicas.isEmpty()
                ? broker.config().newTopics().replicationFactor(broker.topics().image())
                : replicas.getFirst().getBrokerIdsCount();
        var wanted = new HashMap<String, @Nullable String>();
        topic.configs().forEach(config -> wanted.put(config.name(), config.value()));
        var builder = CreateTopicRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.numPartitions() == BROKER_DEFAULT ? partitions : topic.numPartitions())
                .addAllReplicas(replicas)
                .putAllConfigs(KafkaTopicConfigs.toSet(wanted))
                .setLenientConfigs(true)
                .setValidateOnly(validateOnly);
        if (topic.replicationFactor() != BROKER_DEFAULT) {
            factor = topic.replicationFactor();
            builder.setReplicationFactor(factor);
        }
        var request = builder.build();
        var created = calls.ask(service -> service.createTopic(request)).getTopic();
        var result = ResponseEntries.createdTopic().setName(topic.name()).setErrorMessage(null);
        if (!created.getTopicId().isEmpty()) {
            result.setTopicId(
                    ClusterView.uuid(TopicId.fromBytes(created.getTopicId().toByteArray())));
        }
        return result.setNumPartitions(request.getPartitions())
                .setReplicationFactor((short) factor)
                .setConfigs(configs(request, factor));
    }

    private List<CreatableTopicConfigs> configs(CreateTopicRequest request, int replicas) {
        var image = topics.image();
        var stored = broker.config().newTopics().stored(request.getConfigsMap());
        var shown = SafeDefaults.shown(image.state(), request.getName(), stored, replicas);
        return KafkaTopicConfigs.describe(shown).stream()
                .map(config -> new CreatableTopicConfigs()
                        .setName(config.name())
                        .setValue(config.value())
                        .setConfigSource(config.configSource())
                        .setReadOnly(config.readOnly()))
                .toList();
    }

    /// The brokers of each partition; empty if the cluster has to place them.
    private static List<Replicas> replicas(CreatableTopic topic) {
        if (topic.assignments().isEmpty()) {
            return List.of();
        }
        if (topic.numPartitions() != BROKER_DEFAULT || topic.replicationFactor() != BROKER_DEFAULT) {
            throw Errors.INVALID_REQUEST.exception("with assigned replicas, the numbers of partitions and replicas must"
                    + " be -1: they follow from the assignment");
        }
        return inOrder(topic.assignments());
    }

    private static List<Replicas> inOrder(Collection<CreatableReplicaAssignment> assignments) {
        var byPartition = new TreeMap<Integer, Replicas>();
        for (var assignment : assignments) {
            var replicas = Replicas.newBuilder()
                    .addAllBrokerIds(assignment.brokerIds())
                    .build();
            if (replicas.getBrokerIdsCount() == 0 || byPartition.put(assignment.partitionIndex(), replicas) != null) {
                throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
                        "partition " + assignment.partitionIndex() + " must have replicas, and be assigned once");
            }
        }
        if (byPartition.firstKey() != 0 || byPartition.lastKey() != byPartition.size() - 1) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
                    "replicas must be assigned to all partitions from 0 on, not to " + byPartition.keySet());
        }
        return List.copyOf(byPartition.values());
    }
}
