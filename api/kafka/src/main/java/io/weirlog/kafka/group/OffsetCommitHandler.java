package io.weirlog.kafka.group;

import com.google.protobuf.Message;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.ConsumerGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;

/// Commits offsets. Members of both kinds of groups send the same request, and so do tools for groups without members.
/// Offsets beyond the end of a log are accepted, as in Kafka.
public final class OffsetCommitHandler extends GroupHandler<OffsetCommitRequestData, OffsetCommitResponseData> {
    /// From this version on the request may name a member epoch in place of a generation (KIP-848).
    private static final int CONSUMERS_SINCE = 9;

    private final ConsumerMembers consumers;

    private final ConsumerGroups consumerGroups;

    public OffsetCommitHandler(ServedBroker broker, ConsumerMembers consumers, ConsumerGroups consumerGroups) {
        super(broker, ApiKeys.OFFSET_COMMIT, 2, 10, (data, _) -> new OffsetCommitResponse(data));
        requires(Operation.READ, ResourceType.GROUP, OffsetCommitRequestData::groupId);
        declares(Operation.READ, ResourceType.TOPIC);
        this.consumers = consumers;
        this.consumerGroups = consumerGroups;
    }

    @Override
    public Pipelining pipelining() {
        return Pipelining.SERIAL_INLINE;
    }

    @Override
    protected CompletableFuture<Reply> authorize(OffsetCommitRequestData request, RequestContext context) {
        var ids =
                request.topics().stream().map(OffsetCommitRequestTopic::topicId).toList();
        return partitions
                .onceKnown(ids)
                .thenCompose(_ -> filterItems(
                        request,
                        context,
                        OffsetCommitRequestData::topics,
                        topic -> partitions.errorFor(
                                context.authorizer(), Operation.READ, topic.topicId(), topic.name()),
                        OffsetCommitResponseData::topics,
                        OffsetCommitHandler::denied,
                        allowed -> handle(allowed, context)));
    }

    private static OffsetCommitResponseTopic denied(OffsetCommitRequestTopic topic, short error) {
        return new OffsetCommitResponseTopic()
                .setTopicId(topic.topicId())
                .setName(topic.name())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new OffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error))
                        .toList());
    }

    /// Avoids Kafka's count of all errors, since this API is frequent.
    @Override
    public Errors firstError(ApiMessage response, short version) {
        for (var topic : asResponse(response).topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    return Errors.forCode(partition.errorCode());
                }
            }
        }
        return Errors.NONE;
    }

    @Override
    protected CompletableFuture<Reply> handle(OffsetCommitRequestData request, RequestContext context) {
        var wanted = new ArrayList<PartitionLookup.Highest>();
        for (var topic : request.topics()) {
            var highest = -1;
            for (var partition : topic.partitions()) {
                highest = Math.max(highest, partition.partitionIndex());
            }
            wanted.add(new PartitionLookup.Highest(topic.topicId(), topic.name(), highest));
        }
        var answer = partitions.oncePartitionsKnown(wanted).thenCompose(_ -> commitKnown(request, context));
        return request.memberId().isEmpty()
                ? auditedCommit(answer, context, request.groupId(), () -> summary(request))
                : answer;
    }

    private Message summary(OffsetCommitRequestData request) {
        var summary = CommitOffsetsRequest.newBuilder().setGroupId(request.groupId());
        for (var topic : request.topics()) {
            var name = partitions.name(topic.topicId(), topic.name()).orElse("");
            for (var partition : topic.partitions()) {
                summary.addOffsets(OffsetCommit.newBuilder()
                        .setTopic(name)
                        .setPartition(partition.partitionIndex())
                        .setNextOffset(partition.committedOffset()));
            }
        }
        return summary.build();
    }

    private CompletableFuture<Reply> commitKnown(OffsetCommitRequestData request, RequestContext context) {
        var answer = new OffsetCommitResponseData();
        List<GroupRequest.OffsetCommit> offsets = new ArrayList<>();
        List<OffsetCommitResponsePartition> responses = new ArrayList<>();
        for (var topic : request.topics()) {
            var named = partitions.topic(topic.topicId(), topic.name());
            var entry = new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            answer.topics().add(entry);
            for (var wanted : topic.partitions()) {
                var response = new OffsetCommitResponsePartition().setPartitionIndex(wanted.partitionIndex());
                entry.partitions().add(response);
                var offset = named.partition(wanted.partitionIndex())
                        .map(id -> offset(
                                id,
                                wanted.committedOffset(),
                                wanted.committedLeaderEpoch(),
                                wanted.committedMetadata()));
                if (offset.isPresent()) {
                    offsets.add(offset.get());
                    responses.add(response);
                } else {
                    response.setErrorCode(named.unknown().code());
                }
            }
        }
        if (offsets.isEmpty()) {
            return Reply.now(answer);
        }
        return commit(request, context, offsets).thenApply(reply -> {
            var errors = partitionErrors(reply).iterator();
            responses.forEach(response -> response.setErrorCode(errors.next().code()));
            return Reply.of(answer);
        });
    }

    /// The request does not say which kind of group it is for. If the member has not sent a heartbeat of KIP-848 to
    /// this broker, the commit is tried as a classic member's first.
    private CompletableFuture<GroupReply> commit(
            OffsetCommitRequestData request, RequestContext context, List<GroupRequest.OffsetCommit> offsets) {
        var calls = groups.from(context).checking(consumerGroups).respondingTo(context);
        var group = new GroupId(request.groupId());
        var member = new MemberId(request.memberId());
        var epoch = request.generationIdOrMemberEpoch();
        var mayBeConsumer = epoch >= 0 && context.version() >= CONSUMERS_SINCE;
        var asConsumer = new GroupRequest.CommitOffsets(
                group, Optional.of(new GroupRequest.MemberRef(member, epoch)), offsets, Optional.empty());
        if (mayBeConsumer && consumers.find(group, member).isPresent()) {
            return commit(calls, asConsumer);
        }
        var by = committer(member, epoch, request.groupInstanceId());
        return calls.ask(new ClassicRequest.Commit(group, by, offsets, Optional.empty()))
                .exceptionallyCompose(failure -> {
                    var error = GroupErrors.of(failure);
                    return mayBeConsumer && error instanceof UnknownMemberIdException
                            ? commit(calls, asConsumer)
                            : CompletableFuture.failedFuture(error);
                });
    }

    private static CompletableFuture<GroupReply> commit(GroupCalls calls, GroupRequest.CommitOffsets asConsumer) {
        return calls.ask(asConsumer).exceptionally(failure -> {
            throw GroupErrors.of(failure, Errors.STALE_MEMBER_EPOCH);
        });
    }
}
