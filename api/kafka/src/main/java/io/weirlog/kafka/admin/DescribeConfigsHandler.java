package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.GroupConfigs;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.server.listener.ServedBroker;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/// Describes the configs of topics, of share groups and of this broker.
public final class DescribeConfigsHandler
        extends BrokerHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
    /// The estimated heap of all configs of a topic in an answer.
    private static final long TOPIC_BYTES = 12 << 10;

    private final GroupConfigs groupConfigs;

    public DescribeConfigsHandler(ServedBroker broker, GroupConfigs groupConfigs) {
        super(broker, ApiKeys.DESCRIBE_CONFIGS, 1, 4, (data, _) -> new DescribeConfigsResponse(data));
        declares(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC);
        declares(Operation.DESCRIBE_CONFIGS, ResourceType.CLUSTER);
        declares(Operation.DESCRIBE_CONFIGS, ResourceType.GROUP);
        this.groupConfigs = groupConfigs;
    }

    @Override
    protected CompletableFuture<Reply> authorize(DescribeConfigsRequestData request, RequestContext context) {
        return filterItems(
                request,
                context,
                DescribeConfigsRequestData::resources,
                one -> context.authorizer()
                        .errorForConfigs(Operation.DESCRIBE_CONFIGS, one.resourceType(), one.resourceName()),
                DescribeConfigsResponseData::results,
                (one, error) -> result(one).setErrorCode(error),
                allowed -> handle(allowed, context));
    }

    @Override
    protected Optional<WorkMemory.Lease> reserveFor(DescribeConfigsRequestData request, RequestContext context) {
        var image = topics.image();
        long described = request.resources().stream()
                .filter(one -> one.resourceType() == ConfigResource.Type.TOPIC.id())
                .filter(one -> image.topic(one.resourceName()).isPresent())
                .count();
        return awaitHeap(TOPIC_BYTES * described);
    }

    private static DescribeConfigsResult result(DescribeConfigsResource resource) {
        return new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeConfigsRequestData request, RequestContext context) {
        var named = request.resources().stream()
                .filter(resource -> resource.resourceType() == ConfigResource.Type.TOPIC.id())
                .map(resource -> topicRef(resource.resourceName()))
                .toList();
        topics.onceKnown(named).join();
        var answer = new DescribeConfigsResponseData();
        request.resources().stream()
                .distinct()
                .takeWhile(one -> one.resourceType() != ConfigResource.Type.GROUP.id()
                        || !context.connection().closed().isDone())
                .forEach(one -> answer.results().add(describe(one, request)));
        return Reply.now(answer);
    }

    private DescribeConfigsResult describe(DescribeConfigsResource resource, DescribeConfigsRequestData request) {
        var result = result(resource);
        try {
            var wanted = resource.configurationKeys();
            return result.setConfigs(configs(resource).stream()
                    .filter(config -> wanted == null || wanted.isEmpty() || wanted.contains(config.name()))
                    .map(config -> request.includeSynonyms() ? config : config.setSynonyms(List.of()))
                    .map(config -> request.includeDocumentation() ? config : config.setDocumentation(null))
                    .toList());
        } catch (ApiException e) {
            var error = ApiError.fromThrowable(e);
            return result.setErrorCode(error.error().code()).setErrorMessage(error.messageWithFallback());
        }
    }

    private List<DescribeConfigsResourceResult> configs(DescribeConfigsResource resource) {
        var name = resource.resourceName();
        return switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC ->
                topics.image()
                        .topic(name)
                        .map(topic -> KafkaTopicConfigs.describe(SafeDefaults.shown(
                                topics.image().state(), topic.name(), topic.configs(), topic.replicationFactor())))
                        .orElseThrow(() -> ClusterView.unknown(name).exception());
            // The empty name stands for the defaults of all brokers.
            case BROKER ->
                name.isEmpty()
                        ? KafkaBrokerConfigs.describeCluster(
                                broker.liveConfig(), topics.image().state().settings())
                        : ofBroker(name);
            case BROKER_LOGGER -> {
                checkIsThis(name);
                yield KafkaLoggers.describe(broker.config());
            }
            case GROUP -> groupConfigs.describe(name);
            case CLIENT_METRICS, UNKNOWN ->
                throw Errors.INVALID_REQUEST.exception("only topics, groups and brokers have configs");
        };
    }

    private List<DescribeConfigsResourceResult> ofBroker(String name) {
        checkIsThis(name);
        var configs = KafkaBrokerConfigs.describe(
                broker.liveConfig().refresh(), broker.topics().image());
        return Stream.concat(configs.stream(), Stream.of(new CordonedLogDirs(broker, topics).describe()))
                .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
                .toList();
    }

    /// Each broker describes itself only.
    private void checkIsThis(String broker) {
        if (!broker.equals(topics.self().toString())) {
            throw Errors.INVALID_REQUEST.exception(
                    "this is broker " + topics.self() + ": ask broker \"" + broker + "\" for its own configs");
        }
    }
}
