package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.Replicas;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InconsistentTopicIdException;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// Deletes topics, and adds partitions to them.
final class TopicChanges {
    /// Since this version, clients may name topics by their ids.
    private static final int IDS_SINCE = 6;

    private final ServedBroker.Entries entries;
    private final TopicLookup topics;

    TopicChanges(ServedBroker.Entries entries, TopicLookup topics) {
        this.entries = entries;
        this.topics = topics;
    }

    CompletableFuture<Reply> delete(DeleteTopicsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, request.timeoutMs());
        var wanted = context.version() >= IDS_SINCE
                ? request.topics()
                : request.topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
        var answer = new DeleteTopicsResponseData();
        AdminCalls.each(
                        wanted,
                        topic -> List.of(Optional.ofNullable(topic.name()), topic.topicId()),
                        topic -> delete(calls, topic),
                        (topic, error) -> new DeletableTopicResult()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))
                .forEach(answer.responses()::add);
        return Reply.now(answer);
    }

    private DeletableTopicResult delete(AdminCalls calls, DeleteTopicState wanted) {
        var isById = !wanted.topicId().equals(Uuid.ZERO_UUID);
        if (isById == (wanted.name() != null)) {
            throw Errors.INVALID_REQUEST.exception("name a topic either by its name or by its id");
        }
        var request = DeleteTopicRequest.newBuilder();
        if (isById) {
            var id = ClusterView.id(wanted.topicId());
            topics.onceKnown(List.of(), List.of(id)).join();
            var topic = topics.image().topic(id).orElseThrow(() -> Errors.UNKNOWN_TOPIC_ID.exception());
            request.setName(topic.name()).setTopicId(TopicLookup.bytes(topic.id()));
        } else {
            request.setName(wanted.name());
        }
        var found = topics.image().topic(request.getName()).map(TopicImage::id);
        try {
            calls.ask(service -> service.deleteTopic(request.build()));
        } catch (InconsistentTopicIdException e) {
            // Somebody else has deleted the topic meanwhile, and created another one.
            throw Errors.UNKNOWN_TOPIC_ID.exception(e.getMessage());
        }
        var result = new DeletableTopicResult().setName(request.getName());
        found.ifPresent(known -> result.setTopicId(ClusterView.uuid(known)));
        return result;
    }

    CompletableFuture<Reply> addPartitions(CreatePartitionsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, request.timeoutMs());
        return Reply.now(new CreatePartitionsResponseData()
                .setResults(AdminCalls.each(
                        request.topics(),
                        CreatePartitionsTopic::name,
                        topic -> addPartitions(calls, topic, request.validateOnly()),
                        (topic, error) -> new CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))));
    }

    private static CreatePartitionsTopicResult addPartitions(
            AdminCalls calls, CreatePartitionsTopic topic, boolean validateOnly) {
        var request = CreatePartitionsRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.count())
                .addAllReplicas(replicas(topic))
                .setValidateOnly(validateOnly)
                .build();
        calls.ask(service -> service.createPartitions(request));
        return new CreatePartitionsTopicResult().setName(topic.name());
    }

    private static List<Replicas> replicas(CreatePartitionsTopic topic) {
        return Optional.ofNullable(topic.assignments()).stream()
                .flatMap(List::stream)
                .map(assignment -> Replicas.newBuilder()
                        .addAllBrokerIds(assignment.brokerIds())
                        .build())
                .toList();
    }
}
