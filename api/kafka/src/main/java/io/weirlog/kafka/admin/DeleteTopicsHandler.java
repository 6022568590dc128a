package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.DeleteTopicRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InconsistentTopicIdException;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsResponse;

/// Deletes topics, by name or by id.
public final class DeleteTopicsHandler extends BrokerHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
    /// Since this version, clients may name topics by their ids.
    private static final int IDS_SINCE = 6;

    public DeleteTopicsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DELETE_TOPICS, 1, 6, (data, _) -> new DeleteTopicsResponse(data));
        declares(Operation.DELETE, ResourceType.TOPIC);
    }

    @Override
    protected CompletableFuture<Reply> authorize(DeleteTopicsRequestData request, RequestContext context) {
        var authorizer = context.authorizer();
        if (context.version() < IDS_SINCE) {
            return filterItems(
                    request,
                    context,
                    DeleteTopicsRequestData::topicNames,
                    topic -> authorizer.errorFor(Operation.DELETE, ResourceType.TOPIC, topic),
                    DeleteTopicsResponseData::responses,
                    (topic, error) ->
                            ResponseEntries.deletedTopic().setName(topic).setErrorCode(error),
                    allowed -> handle(allowed, context));
        }
        var ids = request.topics().stream().map(DeleteTopicState::topicId).toList();
        return partitions
                .onceKnown(ids)
                .thenCompose(_ -> filterItems(
                        request,
                        context,
                        DeleteTopicsRequestData::topics,
                        // An item with both a name and an id is rejected later.
                        topic -> topic.name() == null
                                ? partitions.errorFor(authorizer, Operation.DELETE, topic.topicId(), "")
                                : authorizer.errorFor(Operation.DELETE, ResourceType.TOPIC, topic.name()),
                        DeleteTopicsResponseData::responses,
                        DeleteTopicsHandler::failed,
                        allowed -> handle(allowed, context)));
    }

    private static DeletableTopicResult failed(DeleteTopicState topic, short error) {
        return ResponseEntries.deletedTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setErrorCode(error);
    }

    @Override
    protected CompletableFuture<Reply> handle(DeleteTopicsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, request.timeoutMs());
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
                        (topic, error) ->
                                failed(topic, error.error().code()).setErrorMessage(error.messageWithFallback()))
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
            request.setName(topic.name()).setTopicId(Uuids.bytes(topic.id()));
        } else {
            request.setName(wanted.name());
        }
        var found = topics.image().topic(request.getName()).map(TopicImage::id);
        try {
            calls.deleteTopic(request);
        } catch (InconsistentTopicIdException e) {
            // Another client has deleted the topic meanwhile, and created another one.
            throw Errors.UNKNOWN_TOPIC_ID.exception(e.getMessage());
        }
        var result = ResponseEntries.deletedTopic().setName(request.getName());
        found.ifPresent(known -> result.setTopicId(ClusterView.uuid(known)));
        return result;
    }
}
