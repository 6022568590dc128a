package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.RestoredTopics;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;

/// Describes brokers, topics and leaders. A client that may not describe a topic gets the same response whether the
/// topic exists or not.
public final class MetadataHandler extends BrokerHandler<MetadataRequestData, MetadataResponseData> {
    /// From this version on topics may be asked for by their ids.
    private static final int IDS_SINCE = 12;
    /// The estimated heap of a topic or a partition in an answer.
    private static final long ENTRY_BYTES = 256;

    private final AutoTopicCreation autoCreation;

    public MetadataHandler(ServedBroker broker) {
        super(broker, ApiKeys.METADATA, 0, 13, MetadataResponse::new);
        declares(Operation.DESCRIBE, ResourceType.TOPIC);
        reportsOperations();
        this.autoCreation = new AutoTopicCreation(broker);
    }

    @Override
    protected CompletableFuture<Reply> authorize(MetadataRequestData request, RequestContext context) {
        if (namesNoTopic(request)) {
            return handle(request, context);
        }
        // The setting is read once, so that no topic is created without the check of the right to create it.
        var creates = createsTopics() && request.allowAutoTopicCreation();
        return filterItems(
                request,
                context,
                MetadataRequestData::topics,
                topic -> topic.name() == null ? Errors.NONE : error(topic.name(), creates, context.authorizer()),
                MetadataResponseData::topics,
                (topic, error) ->
                        ResponseEntries.metadata().setName(topic.name()).setErrorCode(error),
                // In version 0 a request without topics would ask for all of them.
                allowed -> allowed.topics().isEmpty()
                        ? Reply.now(metadata(topics.image(), List.of()))
                        : answer(allowed, context, creates));
    }

    @Override
    protected Optional<WorkMemory.Lease> reserveFor(MetadataRequestData request, RequestContext context) {
        var image = topics.image();
        var shown = wantsAll(request, context)
                ? image.topics().stream()
                : request.topics().stream()
                        .distinct()
                        .flatMap(one -> (isById(one)
                                        ? image.topic(ClusterView.id(one.topicId()))
                                        : image.topic(one.name()))
                                .stream());
        return awaitHeap(ENTRY_BYTES
                * shown.mapToLong(topic -> 1L + topic.partitions().size()).sum());
    }

    private static boolean wantsAll(MetadataRequestData request, RequestContext context) {
        return request.topics() == null || (request.topics().isEmpty() && context.version() == 0);
    }

    private static boolean namesNoTopic(MetadataRequestData request) {
        return request.topics() == null || request.topics().isEmpty();
    }

    private Errors error(String topic, boolean creates, RequestAuthorizer authorizer) {
        var unseen = authorizer.errorFor(Operation.DESCRIBE, ResourceType.TOPIC, topic);
        var isToCreate = creates
                && unseen == Errors.NONE
                && topics.image().topic(topic).isEmpty()
                && TopicNames.problem(topic).isEmpty();
        return isToCreate && !authorizer.mayCreate(topic) ? Errors.TOPIC_AUTHORIZATION_FAILED : unseen;
    }

    @Override
    public void filterResponse(
            MetadataResponseData response, MetadataRequestData request, RequestAuthorizer authorizer) {
        if (namesNoTopic(request)) {
            response.topics().removeIf(topic -> !authorizer.sees(ResourceType.TOPIC, topic.name()));
        } else {
            hideTopicsById(request, response, authorizer);
        }
        if (request.includeTopicAuthorizedOperations()) {
            response.topics().stream()
                    .filter(topic -> topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .filter(topic -> topic.name() != null)
                    .forEach(topic -> topic.setTopicAuthorizedOperations(
                            authorizer.operations(ResourceType.TOPIC, topic.name())));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(authorizer.clusterOperations());
        }
    }

    /// Authorizes the topics that were requested by id, whose names are known only in the response.
    private static void hideTopicsById(
            MetadataRequestData request, MetadataResponseData answer, RequestAuthorizer authorizer) {
        var ids = request.topics().stream()
                .map(MetadataRequestTopic::topicId)
                .filter(id -> !id.equals(Uuid.ZERO_UUID))
                .collect(Collectors.toSet());
        if (ids.isEmpty()) {
            return;
        }
        var hidden = answer.topics().stream()
                .filter(topic -> ids.contains(topic.topicId()) && topic.name() != null)
                .filter(topic -> !authorizer.may(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                .map(MetadataResponseTopic::topicId)
                .collect(Collectors.toSet());
        answer.topics().removeIf(topic -> hidden.contains(topic.topicId()));
        hidden.forEach(id -> answer.topics()
                .add(ResponseEntries.metadata()
                        .setName(null)
                        .setTopicId(id)
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())));
    }

    @Override
    protected CompletableFuture<Reply> handle(MetadataRequestData request, RequestContext context) {
        return answer(request, context, createsTopics());
    }

    private boolean createsTopics() {
        return broker.config()
                .network()
                .kafka()
                .filter(NodeConfig.KafkaPort::createsTopics)
                .isPresent();
    }

    private CompletableFuture<Reply> answer(MetadataRequestData request, RequestContext context, boolean creates) {
        if (creates) {
            autoCreation.createMissing(request, context);
        }
        var wanted = request.topics();
        var version = context.version();
        if (wantsAll(request, context)) {
            var image = topics.image();
            return Reply.now(metadata(
                    image,
                    image.topics().stream()
                            .filter(topic -> isShown(image, topic))
                            .map(topic -> topic(image, topic, version))
                            .toList()));
        }
        if (version < IDS_SINCE && wanted.stream().anyMatch(MetadataHandler::isById)) {
            throw new InvalidRequestException("topics are found by their ids from version " + IDS_SINCE + " on");
        }
        var names = wanted.stream()
                .filter(topic -> !isById(topic))
                .map(topic -> topicRef(topic.name()))
                .toList();
        var ids = wanted.stream()
                .filter(MetadataHandler::isById)
                .map(topic -> ClusterView.id(topic.topicId()))
                .toList();
        return topics.onceKnown(names, ids).thenApply(_ -> {
            var image = topics.image();
            return Reply.of(metadata(
                    image,
                    wanted.stream()
                            .distinct()
                            .map(topic -> find(image, topic, version))
                            .toList()));
        });
    }

    private static boolean isById(MetadataRequestTopic topic) {
        return topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    private MetadataResponseData metadata(MetadataImage image, Collection<MetadataResponseTopic> found) {
        var answer = new MetadataResponseData().setClusterId(broker.facts().clusterId());
        for (var node : image.brokers()) {
            var endpoint = cluster.endpoint(node.id()).filter(_ -> !node.fenced());
            endpoint.ifPresent(known -> answer.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(node.id().value())
                            .setHost(known.host())
                            .setPort(known.port())
                            .setRack(node.rack().orElse(null))));
        }
        // Every broker serves the requests that Kafka sends to its controller.
        answer.setControllerId(topics.self().value());
        answer.topics().addAll(found);
        return answer;
    }

    private MetadataResponseTopic find(MetadataImage image, MetadataRequestTopic wanted, int version) {
        var found = isById(wanted) ? image.topic(ClusterView.id(wanted.topicId())) : image.topic(wanted.name());
        return found.filter(topic -> isShown(image, topic))
                .map(topic -> topic(image, topic, version))
                .orElseGet(() -> ResponseEntries.metadata()
                        .setName(isById(wanted) ? null : wanted.name())
                        .setTopicId(wanted.topicId())
                        .setErrorCode(unknown(wanted).code()));
    }

    /// A topic appears when its restore from the trash is complete, so that classic groups do not assign it earlier.
    private static boolean isShown(MetadataImage image, TopicImage topic) {
        return !RestoredTopics.isLeavingTrash(image, topic.id());
    }

    private static Errors unknown(MetadataRequestTopic wanted) {
        return isById(wanted) ? Errors.UNKNOWN_TOPIC_ID : ClusterView.unknown(wanted.name());
    }

    private MetadataResponseTopic topic(MetadataImage image, TopicImage topic, int version) {
        return ResponseEntries.metadata()
                .setName(topic.name())
                .setTopicId(ClusterView.uuid(topic.id()))
                .setIsInternal(InternalTopics.isReadOnly(topic.name()))
                .setPartitions(topic.partitions().stream()
                        .map(partition -> cluster.partition(image, partition, version))
                        .toList());
    }
}
