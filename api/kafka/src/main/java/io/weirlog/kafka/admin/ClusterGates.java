package io.weirlog.kafka.admin;

import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.ResourceType.TOPIC;

import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ItemGate;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// The gates of APIs that show topics. Whoever may not see a topic gets the same answer whether it exists or not.
public final class ClusterGates {
    private static final Gate<DescribeTopicPartitionsRequestData> PAGES = new ItemGate<>(
            DescribeTopicPartitionsRequestData::duplicate,
            DescribeTopicPartitionsRequestData::topics,
            (topic, asker) -> asker.refusal(DESCRIBE, TOPIC, topic.name()),
            DescribeTopicPartitionsResponseData.class,
            (topic, error) -> new DescribeTopicPartitionsResponseTopic()
                    .setName(topic.name())
                    .setErrorCode(error),
            (answer, refused) -> answer.topics().addAll(refused));

    private final TopicNaming topics;
    private final boolean createsTopics;
    private final ItemGate<MetadataRequestData, MetadataRequestTopic, MetadataResponseData, MetadataResponseTopic>
            looking = named(false);
    private final ItemGate<MetadataRequestData, MetadataRequestTopic, MetadataResponseData, MetadataResponseTopic>
            creating = named(true);

    /// @param createsTopics whether a lookup can create topics
    public ClusterGates(TopicNaming topics, boolean createsTopics) {
        this.topics = topics;
        this.createsTopics = createsTopics;
    }

    private ItemGate<MetadataRequestData, MetadataRequestTopic, MetadataResponseData, MetadataResponseTopic> named(
            boolean creates) {
        return new ItemGate<>(
                MetadataRequestData::duplicate,
                MetadataRequestData::topics,
                (topic, asker) -> topic.name() == null ? Errors.NONE : refusal(topic.name(), creates, asker),
                MetadataResponseData.class,
                (topic, error) ->
                        new MetadataResponseTopic().setName(topic.name()).setErrorCode(error),
                (answer, refused) -> answer.topics().addAll(refused));
    }

    private Errors refusal(String topic, boolean creates, RequestAuthorizer asker) {
        var unseen = asker.refusal(DESCRIBE, TOPIC, topic);
        var isToCreate = creates
                && unseen == Errors.NONE
                && topics.topics().image().topic(topic).isEmpty()
                && TopicNames.problem(topic).isEmpty();
        return isToCreate && !asker.mayCreate(topic) ? Errors.TOPIC_AUTHORIZATION_FAILED : unseen;
    }

    public CompletableFuture<Reply> metadata(
            MetadataRequestData request,
            RequestAuthorizer asker,
            Function<MetadataRequestData, CompletableFuture<Reply>> serve) {
        var wanted = request.topics();
        if (wanted == null || (wanted.isEmpty() && asker.version() == 0)) {
            return serve.apply(request)
                    .thenApply(reply -> reply.changed(MetadataResponseData.class, answer -> {
                        answer.topics().removeIf(topic -> !asker.sees(TOPIC, topic.name()));
                        addOperations(request, answer, asker);
                    }));
        }
        var gate = createsTopics && request.allowAutoTopicCreation() ? creating : looking;
        return gate.pass(
                        request,
                        asker,
                        some -> some.topics().isEmpty() ? withoutTopics(some, serve) : serve.apply(some))
                .thenApply(reply -> reply.changed(MetadataResponseData.class, answer -> {
                    hideThoseById(request, answer, asker);
                    addOperations(request, answer, asker);
                }));
    }

    /// Version 0 takes a request that names no topic for one about all.
    private static CompletableFuture<Reply> withoutTopics(
            MetadataRequestData request, Function<MetadataRequestData, CompletableFuture<Reply>> serve) {
        return serve.apply(request)
                .thenApply(reply -> reply.changed(
                        MetadataResponseData.class, answer -> answer.topics().clear()));
    }

    /// Their names are known only now.
    private static void hideThoseById(
            MetadataRequestData request, MetadataResponseData answer, RequestAuthorizer asker) {
        var ids = request.topics().stream()
                .map(MetadataRequestTopic::topicId)
                .filter(id -> !id.equals(Uuid.ZERO_UUID))
                .collect(Collectors.toSet());
        if (ids.isEmpty()) {
            return;
        }
        var hidden = answer.topics().stream()
                .filter(topic -> ids.contains(topic.topicId()) && topic.name() != null)
                .filter(topic -> !asker.may(DESCRIBE, TOPIC, topic.name()))
                .map(MetadataResponseTopic::topicId)
                .collect(Collectors.toSet());
        answer.topics().removeIf(topic -> hidden.contains(topic.topicId()));
        hidden.forEach(id -> answer.topics()
                .add(new MetadataResponseTopic()
                        .setName(null)
                        .setTopicId(id)
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())));
    }

    private static void addOperations(
            MetadataRequestData request, MetadataResponseData answer, RequestAuthorizer asker) {
        if (request.includeTopicAuthorizedOperations()) {
            answer.topics().stream()
                    .filter(topic -> topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .filter(topic -> topic.name() != null)
                    .forEach(topic -> topic.setTopicAuthorizedOperations(asker.operations(TOPIC, topic.name())));
        }
        if (request.includeClusterAuthorizedOperations()) {
            answer.setClusterAuthorizedOperations(asker.clusterOperations());
        }
    }

    /// A page counts partitions, and names the topic that the next one begins with: hidden topics must not be among
    /// them.
    public CompletableFuture<Reply> pages(
            DescribeTopicPartitionsRequestData request,
            RequestAuthorizer asker,
            Function<DescribeTopicPartitionsRequestData, CompletableFuture<Reply>> serve) {
        Function<DescribeTopicPartitionsRequestData, CompletableFuture<Reply>> serveSome = some ->
                some.topics().isEmpty() ? Reply.now(new DescribeTopicPartitionsResponseData()) : serve.apply(some);
        var served = request.topics().isEmpty()
                ? serveSome.apply(request.duplicate().setTopics(visible(asker)))
                : PAGES.pass(request, asker, serveSome);
        return served.thenApply(reply -> reply.changed(
                DescribeTopicPartitionsResponseData.class,
                answer -> answer.topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.NONE.code())
                        .forEach(topic -> topic.setTopicAuthorizedOperations(
                                asker.operations(TOPIC, Objects.requireNonNull(topic.name()))))));
    }

    private List<TopicRequest> visible(RequestAuthorizer asker) {
        return topics.topics().image().topics().stream()
                .map(TopicImage::name)
                .filter(name -> asker.sees(TOPIC, name))
                .map(name -> new TopicRequest().setName(name))
                .toList();
    }

    /// Whoever has logged in may know the brokers: clients need them.
    public static CompletableFuture<Reply> brokers(
            DescribeClusterRequestData request,
            RequestAuthorizer asker,
            Function<DescribeClusterRequestData, CompletableFuture<Reply>> serve) {
        var served = serve.apply(request);
        return request.includeClusterAuthorizedOperations()
                ? served.thenApply(reply -> reply.changed(
                        DescribeClusterResponseData.class,
                        answer -> answer.setClusterAuthorizedOperations(asker.clusterOperations())))
                : served;
    }
}
