package io.weirlog.kafka.admin;

import com.google.protobuf.ByteString;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.partition.TopicLookup;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Describes the configs of topics and of this broker.
final class ConfigDescriptions {
    private static final List<ConfigResource.Type> LISTED_TYPES = List.of(
            ConfigResource.Type.TOPIC,
            ConfigResource.Type.BROKER,
            ConfigResource.Type.BROKER_LOGGER,
            ConfigResource.Type.CLIENT_METRICS,
            ConfigResource.Type.GROUP);

    private final TopicLookup topics;
    private final NodeConfig config;

    /// @param config this broker's own
    ConfigDescriptions(TopicLookup topics, NodeConfig config) {
        this.topics = topics;
        this.config = config;
    }

    /// Lists what has configs. Version 0 asks only for subscriptions to client metrics, and there are none.
    CompletableFuture<Reply> list(ListConfigResourcesRequestData request, RequestContext context) {
        var answer = new ListConfigResourcesResponseData();
        if (context.version() > 0) {
            var types = request.resourceTypes().isEmpty()
                    ? LISTED_TYPES
                    : request.resourceTypes().stream()
                            .map(ConfigResource.Type::forId)
                            .distinct()
                            .toList();
            for (var type : types) {
                names(type)
                        .forEach(name -> answer.configResources()
                                .add(new ListConfigResourcesResponseData.ConfigResource()
                                        .setResourceType(type.id())
                                        .setResourceName(name)));
            }
        }
        return Reply.now(answer);
    }

    private Stream<String> names(ConfigResource.Type type) {
        return switch (type) {
            case TOPIC -> topics.image().topics().stream().map(TopicImage::name);
            case BROKER, BROKER_LOGGER ->
                liveBrokers().map(broker -> broker.id().toString());
            case GROUP, CLIENT_METRICS -> Stream.empty();
            case UNKNOWN -> throw Errors.UNSUPPORTED_VERSION.exception("the type of resource is unknown");
        };
    }

    private Stream<BrokerImage> liveBrokers() {
        return topics.image().brokers().stream().filter(broker -> !broker.fenced());
    }

    CompletableFuture<Reply> describe(DescribeConfigsRequestData request, RequestContext context) {
        var named = request.resources().stream()
                .filter(resource -> resource.resourceType() == ConfigResource.Type.TOPIC.id())
                .map(resource -> new TopicLookup.Named(resource.resourceName(), ByteString.EMPTY, OptionalInt.empty()))
                .toList();
        return topics.onceKnown(named)
                .thenApply(_ -> Reply.of(new DescribeConfigsResponseData()
                        .setResults(request.resources().stream()
                                .distinct()
                                .map(resource -> describe(resource, request))
                                .toList())));
    }

    private DescribeConfigsResult describe(DescribeConfigsResource resource, DescribeConfigsRequestData request) {
        var result = new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
        try {
            var wanted = resource.configurationKeys();
            return result.setConfigs(configs(resource).stream()
                    .filter(config -> wanted == null || wanted.isEmpty() || wanted.contains(config.name()))
                    .map(config -> request.includeSynonyms() ? config : config.setSynonyms(List.of()))
                    .map(config -> request.includeDocumentation() ? config : config.setDocumentation(null))
                    .toList());
        } catch (ApiException e) {
            var error = ApiError.fromThrowable(e);
            return result.setErrorCode(error.error().code()).setErrorMessage(error.message());
        }
    }

    private List<DescribeConfigsResourceResult> configs(DescribeConfigsResource resource) {
        var name = resource.resourceName();
        return switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC ->
                topics.image()
                        .topic(name)
                        .map(topic -> KafkaTopicConfigs.describe(topic.configs()))
                        .orElseThrow(() -> ClusterView.unknown(name).exception());
            // The empty name stands for the defaults of all brokers, and there are none.
            case BROKER -> name.isEmpty() ? List.of() : ofBroker(name);
            case BROKER_LOGGER -> {
                checkIsThis(name);
                // Log levels can be neither read nor changed through the port.
                yield List.of();
            }
            case GROUP, CLIENT_METRICS, UNKNOWN ->
                throw Errors.INVALID_REQUEST.exception("only topics and brokers have configs");
        };
    }

    private List<DescribeConfigsResourceResult> ofBroker(String name) {
        checkIsThis(name);
        return KafkaBrokerConfigs.describe(config, (int) liveBrokers().count());
    }

    /// Each broker describes itself only.
    private void checkIsThis(String broker) {
        if (!broker.equals(topics.self().toString())) {
            throw Errors.INVALID_REQUEST.exception(
                    "this is broker " + topics.self() + ": ask broker \"" + broker + "\" for its own configs");
        }
    }
}
