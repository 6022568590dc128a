package io.weirlog.server.queue.routing;

import com.google.common.collect.Maps;
import io.grpc.MethodDescriptor;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.ChangeQueueResponse;
import io.weirlog.internal.v1.EndTakeRequest;
import io.weirlog.internal.v1.EndTakeResponse;
import io.weirlog.internal.v1.HoldReceiptsRequest;
import io.weirlog.internal.v1.HoldReceiptsResponse;
import io.weirlog.internal.v1.JobOffset;
import io.weirlog.internal.v1.LeaseRangesRequest;
import io.weirlog.internal.v1.LeaseRangesResponse;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.internal.v1.SettleHeldRequest;
import io.weirlog.internal.v1.SettleHeldResponse;
import io.weirlog.internal.v1.SettleRangesRequest;
import io.weirlog.internal.v1.SettleRangesResponse;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.LetterCodec;
import io.weirlog.server.queue.LossCodec;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.QueueConfigurerRecord;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.KickQueueResponse;
import io.weirlog.v1.Leader;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.Routing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Defines the RPCs of a queue's coordinator, and their translation to state machine requests.
public final class QueueRpcs {
    public static final CoordinatorCall<LeaseRangesRequest, LeaseRangesResponse, QueueRequest, QueueReply> LEASE = call(
            QueueCoordinatorServiceGrpc.getLeaseRangesMethod(),
            LeaseRangesRequest::getQueue,
            LeaseMessages::decodeTake,
            (reply, _) -> LeaseMessages.encodeTaken((QueueReply.Taken) reply));
    public static final CoordinatorCall<EndTakeRequest, EndTakeResponse, QueueRequest, QueueReply> END_TAKE = call(
            QueueCoordinatorServiceGrpc.getEndTakeMethod(),
            EndTakeRequest::getQueue,
            QueueRpcs::endTake,
            (_, _) -> EndTakeResponse.getDefaultInstance());
    public static final CoordinatorCall<SettleRangesRequest, SettleRangesResponse, QueueRequest, QueueReply> SETTLE =
            call(
                    QueueCoordinatorServiceGrpc.getSettleRangesMethod(),
                    SettleRangesRequest::getQueue,
                    message -> new QueueRequest.Settle(
                            message.getQueue(), LeaseMessages.decodeSettlements(message.getSettlementsList())),
                    (reply, _) -> SettleRangesResponse.newBuilder()
                            .addAllOutcomes(LeaseMessages.encodeOutcomes(((QueueReply.Settled) reply).outcomes()))
                            .build());
    public static final CoordinatorCall<SettleHeldRequest, SettleHeldResponse, QueueRequest, QueueReply> SETTLE_HELD =
            call(
                    QueueCoordinatorServiceGrpc.getSettleHeldMethod(),
                    SettleHeldRequest::getQueue,
                    QueueRpcs::settleHeld,
                    (_, _) -> SettleHeldResponse.getDefaultInstance());
    public static final CoordinatorCall<HoldReceiptsRequest, HoldReceiptsResponse, QueueRequest, QueueReply> HOLD =
            call(
                    QueueCoordinatorServiceGrpc.getHoldReceiptsMethod(),
                    HoldReceiptsRequest::getQueue,
                    QueueRpcs::hold,
                    (_, _) -> HoldReceiptsResponse.getDefaultInstance());
    public static final CoordinatorCall<ChangeQueueRequest, ChangeQueueResponse, QueueRequest, QueueReply> CHANGE =
            call(
                    QueueCoordinatorServiceGrpc.getChangeQueueMethod(),
                    ChangeQueueRequest::getQueue,
                    QueueRpcs::change,
                    (reply, coordinator) -> ChangeQueueResponse.newBuilder()
                            .setJobs(
                                    reply instanceof QueueReply.Controlled(var jobs)
                                            ? jobs
                                            : reply instanceof QueueReply.Kicked(var letters) ? letters : 0)
                            .addAllConfigurers(configurers(reply))
                            .putAllLosses(
                                    reply instanceof QueueReply.Lost(var partitions)
                                            ? Maps.transformValues(partitions, LossCodec::value)
                                            : Map.of())
                            .setCoordinator(coordinator)
                            .build());
    public static final CoordinatorCall<DescribeQueueRequest, DescribeQueueResponse, QueueRequest, QueueReply>
            DESCRIBE = call(
                    QueueServiceGrpc.getDescribeQueueMethod(),
                    DescribeQueueRequest::getQueue,
                    message -> message.getExport()
                            ? new QueueRequest.Export(message.getQueue())
                            : new QueueRequest.Describe(
                                    message.getQueue(),
                                    message.hasJobs()
                                            ? Optional.of(JobLists.decode(message.getJobs()))
                                            : Optional.empty()),
                    (reply, coordinator) -> reply instanceof QueueReply.Exported exported
                            ? QueueResponses.export(exported, coordinator)
                            : QueueResponses.describe((QueueReply.Described) reply, coordinator));

    public static final CoordinatorCall<KickQueueRequest, KickQueueResponse, QueueRequest, QueueReply> KICK = call(
            QueueServiceGrpc.getKickQueueMethod(),
            KickQueueRequest::getQueue,
            message -> new QueueRequest.Kick(
                    message.getQueue(),
                    LeaseMessages.requestId(message.getRequestId()),
                    message.getMaxJobs() == 0 ? Long.MAX_VALUE : message.getMaxJobs()),
            (reply, coordinator) -> KickQueueResponse.newBuilder()
                    .setKicked(((QueueReply.Kicked) reply).count())
                    .setCoordinator(coordinator)
                    .build());

    private QueueRpcs() {}

    private static QueueRequest endTake(EndTakeRequest message) {
        var request = LeaseMessages.requestId(message.getRequestId());
        if (message.getGivesBackLater()) {
            return new QueueRequest.GiveBackAfter(message.getQueue(), request);
        }
        return message.hasWithdrawnCall()
                ? new QueueRequest.Withdraw(message.getQueue(), request, message.getWithdrawnCall())
                : new QueueRequest.EndWait(message.getQueue(), request);
    }

    private static QueueRequest settleHeld(SettleHeldRequest message) {
        return new QueueRequest.SettleHeld(
                message.getQueue(),
                message.getHolder(),
                message.hasOnly() ? Optional.of(LeaseMessages.decodeAll(message.getOnly())) : Optional.empty(),
                LeaseMessages.decodeVerdict(message.getVerdict()));
    }

    private static QueueRequest hold(HoldReceiptsRequest message) {
        var receipts = message.getReceiptsList().stream()
                .map(bytes -> Receipt.parse(bytes)
                        .orElseThrow(() -> new ProblemException(QueueProblems.invalidReceipt(message.getQueue()))))
                .toList();
        return new QueueRequest.Hold(
                message.getQueue(),
                new QueueRequest.Transaction(message.getProducerId(), message.getTransactionNumber()),
                receipts);
    }

    private static QueueRequest change(ChangeQueueRequest message) {
        var queue = message.getQueue();
        var request = LeaseMessages.requestId(message.getRequestId());
        var offsets = offsets(message.getOffsetsList());
        Function<Action, QueueRequest> control = action -> new QueueRequest.Control(queue, request, action);
        return switch (message.getChangeCase()) {
            case CREATE ->
                new QueueRequest.Create(
                        queue,
                        request,
                        UUID.randomUUID().getLeastSignificantBits(),
                        message.getUser(),
                        configured(message, message.getCreate(), QueueSettings.DEFAULT),
                        offsets);
            case ALTER ->
                new QueueRequest.Alter(
                        queue,
                        request,
                        settings -> configured(message, message.getAlter(), settings),
                        offsets,
                        topic -> !message.hasCheckedHolds()
                                || message.getCheckedHolds().getTopicsList().contains(topic));
            case SEEK -> {
                var starts = new TreeMap<TopicPartition, Start>();
                offsets.forEach((partition, offset) -> starts.put(partition, new Start.At(offset)));
                var seek = new QueueRequest.Seek(
                        queue,
                        request,
                        starts,
                        Optional.empty(),
                        message.getRestores(),
                        offsets(message.getBeginningsList()),
                        offsets(message.getLogStartsList()));
                yield message.getImportsCount() == 0 ? seek : QueueImports.decode(seek, message);
            }
            case DELETE -> new QueueRequest.Delete(queue, request);
            case SET_PAUSED -> control.apply(new Action.SetPaused(message.getSetPaused()));
            case DROP_JOB -> control.apply(onJob(message.getDropJob(), Action.DropJob::new));
            case RETRY_JOB -> control.apply(onJob(message.getRetryJob(), Action.RetryJob::new));
            case RETRY_ALL -> control.apply(new Action.RetryAll());
            case REDRIVE ->
                new QueueRequest.Kick(
                        queue,
                        request,
                        message.getRedrive(),
                        Optional.of(LetterCodec.configurer(message.getConfigurer())));
            case KICK_JOB, CHECK_KICK_JOB -> {
                var job = message.hasKickJob() ? message.getKickJob() : message.getCheckKickJob();
                var single = new QueueRequest.Single(
                        LeaseMessages.decode(job.getPartition()), job.getOffset() + 1, message.hasCheckKickJob());
                yield new QueueRequest.Kick(queue, request, Long.MAX_VALUE, Optional.empty(), Optional.of(single));
            }
            case COUNT_APPLIED -> new QueueRequest.CountApplied(queue, request);
            case READ_CONFIGURERS -> new QueueRequest.Describe(queue);
            case READ_LOSSES_TOPIC_ID ->
                new QueueRequest.DescribeLosses(
                        queue,
                        Uuids.topicId(message.getReadLossesTopicId())
                                .orElseThrow(() -> ProblemException.invalid("the id of a topic has 16 bytes")));
            case RESTORE_CONFIGURER ->
                new QueueRequest.Alter(queue, request, restoring(message.getRestoreConfigurer()), offsets);
            case CHANGE_NOT_SET -> throw ProblemException.invalid("the request names no change");
        };
    }

    private static UnaryOperator<QueueSettings> restoring(QueueConfigurerRecord who) {
        return settings -> LetterCodec.configurer(who).restoredIn(settings, who.getTopicsList());
    }

    private static List<QueueConfigurerRecord> configurers(QueueReply reply) {
        return reply instanceof QueueReply.Described(var queue, var _)
                ? LetterCodec.values(Maps.toMap(
                        queue.settings().topics().keySet(),
                        topic -> Configurer.of(topic, queue.settings(), queue.user())))
                : List.of();
    }

    private static Action onJob(JobOffset job, BiFunction<TopicPartition, Offset, Action> action) {
        return action.apply(LeaseMessages.decode(job.getPartition()), LeaseMessages.offset(job.getOffset()));
    }

    private static Map<TopicPartition, Offset> offsets(List<JobOffset> messages) {
        var offsets = new TreeMap<TopicPartition, Offset>();
        messages.forEach(
                one -> offsets.put(LeaseMessages.decode(one.getPartition()), LeaseMessages.offset(one.getOffset())));
        return offsets;
    }

    private static QueueSettings configured(
            ChangeQueueRequest message, AlterQueueRequest change, QueueSettings before) {
        var after = SettingsMessages.apply(change, before);
        return LetterCodec.configurer(message.getConfigurer())
                .signed(before, after, change.getSettings().hasDeadTopic());
    }

    /// @param reader throws a [ProblemException] for a malformed message
    private static <M, A> CoordinatorCall<M, A, QueueRequest, QueueReply> call(
            MethodDescriptor<M, A> rpc,
            Function<M, String> queue,
            Function<M, QueueRequest> reader,
            BiFunction<QueueReply, Leader, A> writer) {
        return new CoordinatorCall<>(
                rpc,
                queue,
                _ -> Routing.ROUTING_ANY,
                (message, _) -> {
                    try {
                        return new CoordinatorCall.Read.Request<>(reader.apply(message));
                    } catch (ProblemException e) {
                        return new CoordinatorCall.Read.Wrong<>(e.problem());
                    }
                },
                (_, reply, coordinator, _) -> writer.apply(reply, coordinator));
    }
}
