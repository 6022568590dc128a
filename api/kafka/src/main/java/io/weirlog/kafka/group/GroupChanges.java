package io.weirlog.kafka.group;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.kafka.api.AnswerErrors;
import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.server.security.Authorizer;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.TopicPartitions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Records changes of groups in the audit trail, in the terms of the gRPC calls that do the same. These handlers ask
/// the coordinator directly, so no gRPC call records them.
final class GroupChanges {
    private final Authorizer guard;
    private final TopicNaming topics;

    GroupChanges(Authorizer guard, TopicNaming topics) {
        this.guard = guard;
        this.topics = topics;
    }

    ApiHandler<DeleteGroupsRequestData> ofGroups(ApiHandler<DeleteGroupsRequestData> handler) {
        return (request, context) -> handler.answer(request, context)
                .thenApply(reply -> reply.changed(DeleteGroupsResponseData.class, answer -> {
                    for (var group : answer.results()) {
                        var asked = DeleteGroupRequest.newBuilder().setGroupId(group.groupId());
                        var outcome = status(Errors.forCode(group.errorCode()));
                        guard.changed(context.client(), "GroupsService.DeleteGroup", asked.build(), outcome);
                    }
                }));
    }

    ApiHandler<OffsetDeleteRequestData> ofOffsets(ApiHandler<OffsetDeleteRequestData> handler) {
        return (request, context) -> onEnd(
                handler.answer(request, context),
                context,
                outcome -> guard.changed(context.client(), "GroupsService.DeleteOffsets", summary(request), outcome));
    }

    /// A reset is a commit without a member. Consumers that assign their partitions themselves commit in the same way.
    ApiHandler<OffsetCommitRequestData> ofResets(ApiHandler<OffsetCommitRequestData> handler) {
        return (request, context) -> {
            var answer = handler.answer(request, context);
            if (!guard.isOn() || !request.memberId().isEmpty()) {
                return answer;
            }
            return onEnd(
                    answer,
                    context,
                    outcome -> guard.changedRoutinely(
                            context.client(),
                            "GroupsService.CommitOffsets",
                            request.groupId(),
                            summary(request),
                            outcome));
        };
    }

    private static CompletableFuture<Reply> onEnd(
            CompletableFuture<Reply> answer, RequestContext context, Consumer<Status> outcomes) {
        return answer.whenComplete((reply, failure) -> {
            if (failure != null) {
                outcomes.accept(status(Errors.forException(failure)));
            } else if (reply instanceof Reply.Body body) {
                outcomes.accept(status(AnswerErrors.first(body.message(), context.version())));
            }
        });
    }

    private static Status status(Errors error) {
        return error == Errors.NONE ? Status.OK : Status.UNKNOWN.withDescription(error.name());
    }

    private static Message summary(OffsetDeleteRequestData request) {
        var summary = DeleteOffsetsRequest.newBuilder().setGroupId(request.groupId());
        for (var topic : request.topics()) {
            var partitions = TopicPartitions.newBuilder().setTopic(topic.name());
            topic.partitions().forEach(partition -> partitions.addPartitions(partition.partitionIndex()));
            summary.addPartitions(partitions);
        }
        return summary.build();
    }

    private Message summary(OffsetCommitRequestData request) {
        var summary = CommitOffsetsRequest.newBuilder().setGroupId(request.groupId());
        for (var topic : request.topics()) {
            var name = topics.name(topic.topicId(), topic.name()).orElse("");
            for (var partition : topic.partitions()) {
                summary.addOffsets(OffsetCommit.newBuilder()
                        .setTopic(name)
                        .setPartition(partition.partitionIndex())
                        .setNextOffset(partition.committedOffset()));
            }
        }
        return summary.build();
    }
}
