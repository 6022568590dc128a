package io.weirlog.kafka.transaction;

import com.google.protobuf.Message;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.group.GroupCalls;
import io.weirlog.kafka.group.GroupErrors;
import io.weirlog.kafka.group.GroupHandler;
import io.weirlog.kafka.share.ConsumerGroups;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import io.weirlog.v1.CommitOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;

/// Commits a group's offsets within a transaction, after its coordinator has confirmed that the transaction is open.
public final class TxnOffsetCommitHandler
        extends GroupHandler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
    /// From this version on the request makes the group a part of the transaction. Before, AddOffsetsToTxn does.
    private static final int JOINS_SINCE = 5;
    /// The first version whose clients understand `TRANSACTION_ABORTABLE`.
    private static final int ABORTABLE_SINCE = 4;
    /// From this version on the request has topic ids, and clients understand `STALE_MEMBER_EPOCH` (KIP-1319).
    private static final int TOPIC_IDS_SINCE = 6;

    private final ConsumerGroups consumerGroups;

    public TxnOffsetCommitHandler(ServedBroker broker, ConsumerGroups consumerGroups) {
        super(broker, ApiKeys.TXN_OFFSET_COMMIT, 0, 6, (data, _) -> new TxnOffsetCommitResponse(data));
        this.consumerGroups = consumerGroups;
        requires(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, TxnOffsetCommitRequestData::transactionalId);
        requires(Operation.READ, ResourceType.GROUP, TxnOffsetCommitRequestData::groupId);
        declares(Operation.READ, ResourceType.TOPIC);
    }

    @Override
    protected CompletableFuture<Reply> authorize(TxnOffsetCommitRequestData request, RequestContext context) {
        return partitions
                .onceKnown(topicIds(request))
                .thenCompose(_ -> filterItems(
                        request,
                        context,
                        TxnOffsetCommitRequestData::topics,
                        topic -> partitions.errorFor(
                                context.authorizer(), Operation.READ, topic.topicId(), topic.name()),
                        TxnOffsetCommitResponseData::topics,
                        TxnOffsetCommitHandler::denied,
                        allowed -> handle(allowed, context)));
    }

    private static List<Uuid> topicIds(TxnOffsetCommitRequestData request) {
        return request.topics().stream()
                .map(TxnOffsetCommitRequestTopic::topicId)
                .toList();
    }

    private static TxnOffsetCommitResponseTopic denied(TxnOffsetCommitRequestTopic topic, short error) {
        return new TxnOffsetCommitResponseTopic()
                .setTopicId(topic.topicId())
                .setName(topic.name())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new TxnOffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error))
                        .toList());
    }

    @Override
    protected CompletableFuture<Reply> handle(TxnOffsetCommitRequestData request, RequestContext context) {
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

    private Message summary(TxnOffsetCommitRequestData request) {
        var summary = CommitOffsetsRequest.newBuilder().setGroupId(request.groupId());
        summary.getTransactionBuilder().setTransactionalId(request.transactionalId());
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                summary.addOffsetsBuilder()
                        .setTopic(partitions.name(topic.topicId(), topic.name()).orElse(""))
                        .setPartition(partition.partitionIndex())
                        .setNextOffset(partition.committedOffset());
            }
        }
        return summary.build();
    }

    private CompletableFuture<Reply> commitKnown(TxnOffsetCommitRequestData request, RequestContext context) {
        var version = context.version();
        var answer = new TxnOffsetCommitResponseData();
        List<GroupRequest.OffsetCommit> offsets = new ArrayList<>();
        List<TxnOffsetCommitResponsePartition> responses = new ArrayList<>();
        for (var topic : request.topics()) {
            var named = partitions.topic(topic.topicId(), topic.name());
            var entry = new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            answer.topics().add(entry);
            for (var wanted : topic.partitions()) {
                var response = new TxnOffsetCommitResponsePartition().setPartitionIndex(wanted.partitionIndex());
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
        var coordinators = broker.entries().groups();
        return coordinators
                .confirm(
                        request.transactionalId(),
                        request.producerId(),
                        request.producerEpoch(),
                        new GroupId(request.groupId()),
                        version >= JOINS_SINCE)
                .thenCompose(confirmation -> switch (confirmation) {
                    case Confirmation.Open(var number) ->
                        commit(
                                groups.from(context).checking(consumerGroups),
                                request,
                                offsets,
                                new GroupRequest.Transaction(request.producerId(), number),
                                version >= TOPIC_IDS_SINCE ? Errors.STALE_MEMBER_EPOCH : Errors.ILLEGAL_GENERATION);
                    case Confirmation.NotOpen() ->
                        throw (version >= ABORTABLE_SINCE
                                        ? Errors.TRANSACTION_ABORTABLE
                                        : Errors.INVALID_PRODUCER_EPOCH)
                                .exception("the transaction is not open, or was aborted for its timeout");
                    case Confirmation.Fenced _ -> throw Errors.INVALID_PRODUCER_EPOCH.exception();
                    case Confirmation.Unavailable(var why) -> throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(why);
                })
                .thenApply(reply -> {
                    var errors = partitionErrors(reply).iterator();
                    responses.forEach(
                            response -> response.setErrorCode(errors.next().code()));
                    return Reply.of(answer);
                });
    }

    /// The request does not say which kind of group it is for: it is tried as a classic member's first.
    private static CompletableFuture<GroupReply> commit(
            GroupCalls groups,
            TxnOffsetCommitRequestData request,
            List<GroupRequest.OffsetCommit> offsets,
            GroupRequest.Transaction transaction,
            Errors staleEpoch) {
        var group = new GroupId(request.groupId());
        var member = new MemberId(request.memberId());
        var epoch = request.generationIdOrMemberEpoch();
        var by = committer(member, epoch, request.groupInstanceId());
        return groups.ask(new ClassicRequest.Commit(group, by, offsets, Optional.of(transaction)))
                .exceptionallyCompose(failure -> {
                    var error = GroupErrors.of(failure);
                    return epoch >= 0 && error instanceof UnknownMemberIdException
                            ? groups.ask(new GroupRequest.CommitOffsets(
                                            group,
                                            Optional.of(new GroupRequest.MemberRef(member, epoch)),
                                            offsets,
                                            Optional.empty(),
                                            Optional.of(transaction)))
                                    .exceptionally(refusal -> {
                                        throw GroupErrors.of(refusal, staleEpoch);
                                    })
                            : CompletableFuture.failedFuture(error);
                });
    }
}
