package io.weirlog.server.queue.routing;

import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.internal.v1.ChangeQueueRequest;
import io.weirlog.internal.v1.ChangeQueueResponse;
import io.weirlog.internal.v1.EndTakeRequest;
import io.weirlog.internal.v1.HoldReceiptsRequest;
import io.weirlog.internal.v1.SettleHeldRequest;
import io.weirlog.internal.v1.SettleRangesRequest;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.mover.LetterRights;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.HeldTopics;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.LetterCodec;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AlterQueueResponse;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.DeleteQueueResponse;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.KickQueueResponse;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.ListQueuesResponse;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SeekQueueResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Implements [Queues] by calls to the coordinators.
public final class RoutedQueues implements Queues {
    /// Stands for the coordinator's answer to a request with `validate_only`.
    static final CompletableFuture<ChangeQueueResponse> CHECKED =
            CompletableFuture.completedFuture(ChangeQueueResponse.getDefaultInstance());

    private final TopicLookup topics;
    private final QueueCalls calls;
    private final QueueListing listing;
    private final QueuePositions positions;
    private final HeldTopics held;
    private final Function<DescribeGroupRequest, CompletableFuture<?>> describeGroup;

    public RoutedQueues(
            HeldTopics held,
            QueueCalls calls,
            QueueListing listing,
            QueuePositions positions,
            Function<DescribeGroupRequest, CompletableFuture<?>> describeGroup) {
        this.topics = held.topics();
        this.held = held;
        this.calls = calls;
        this.listing = listing;
        this.positions = positions;
        this.describeGroup = describeGroup;
    }

    @Override
    public Taking take(
            String queue, UUID request, String holder, List<Settlement> settlements, QueueRequest.Wish wish) {
        return new RoutedTake(
                calls,
                new QueueRequest.Take(
                        queue, request, ThreadLocalRandom.current().nextLong(), holder, settlements, wish));
    }

    @Override
    public CompletableFuture<List<Settlement.Outcome>> settle(String queue, List<Settlement> settlements) {
        var message = SettleRangesRequest.newBuilder()
                .setQueue(queue)
                .addAllSettlements(LeaseMessages.encodeSettlements(settlements));
        return calls.call(QueueRpcs.SETTLE, message.build())
                .thenApply(settled -> LeaseMessages.decodeOutcomes(settled.getOutcomesList()));
    }

    @Override
    public CompletableFuture<Void> settleHeld(QueueRequest.SettleHeld request) {
        var message = SettleHeldRequest.newBuilder()
                .setQueue(request.queue())
                .setHolder(request.holder())
                .setVerdict(LeaseMessages.encodeVerdict(request.verdict()));
        request.partitions().ifPresent(only -> message.setOnly(LeaseMessages.encodeAll(only)));
        return calls.callBeforeStop(QueueRpcs.SETTLE_HELD, message.build()).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Void> giveBackAfter(String queue, UUID request) {
        var message = EndTakeRequest.newBuilder()
                .setQueue(queue)
                .setRequestId(Uuids.bytes(request))
                .setGivesBackLater(true);
        return calls.call(QueueRpcs.END_TAKE, message.build()).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Void> hold(QueueRequest.Hold request, long waitMillisMax) {
        var message = HoldReceiptsRequest.newBuilder()
                .setQueue(request.queue())
                .setProducerId(request.transaction().producerId())
                .setTransactionNumber(request.transaction().number());
        request.receipts().forEach(receipt -> message.addReceipts(receipt.toBytes()));
        return calls.call(QueueRpcs.HOLD, message.build(), waitMillisMax).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<CreateQueueResponse> create(CreateQueueRequest request, ClientIdentity client) {
        return create(request, client, () -> {});
    }

    /// @param check runs last before the queue is created, and may throw a [ProblemException]
    public CompletableFuture<CreateQueueResponse> create(
            CreateQueueRequest request, ClientIdentity client, Runnable check) {
        var queue = request.getQueue();
        var given = SettingsMessages.asChange(request);
        var message = change(queue).setUser(client.principalName());
        return topics.newest()
                .thenCompose(_ -> {
                    ProblemException.throwIfPresent(calls.refusal(queue));
                    if (request.hasRequestId()) {
                        message.setRequestId(Uuids.bytes(LeaseMessages.requestId(request.getRequestId())));
                    }
                    var change = held.storable(given);
                    var settings = changed(change, QueueSettings.DEFAULT);
                    message.setCreate(SettingsMessages.withRetries(change, settings));
                    var isConfigs = ConfigQueues.storesOnlyConfigs(request.getSettings(), request.getTopicsList());
                    return (isConfigs ? CompletableFuture.<Void>completedFuture(null) : refuseGroup(queue))
                            .thenRun(check)
                            .thenCompose(_ -> held.mark(
                                    request.getValidateOnly() ? List.of() : settings.heldSince(QueueSettings.DEFAULT)))
                            .thenCompose(_ -> positions.letterStarts(request))
                            .thenAccept(found -> found.forEach(one -> message.addOffsets(one.offset())))
                            .thenCompose(_ -> positions.starts(queue, QueueSettings.DEFAULT, settings));
                })
                .thenCompose(offsets -> {
                    check.run(); // Again, because the steps before may have waited.
                    return request.getValidateOnly()
                            ? CHECKED
                            : calls.create(signed(message, client)
                                    .addAllOffsets(offsets)
                                    .build());
                })
                .thenApply(done -> CreateQueueResponse.newBuilder()
                        .addAllWarnings(QueueNotices.warnings(
                                queue, request.getSettings().getDeadTopic().isEmpty()))
                        .addAllWarnings(QueueNotices.ofIgnoredHold(given, message.getCreate()))
                        .setCoordinator(done.getCoordinator())
                        .build());
    }

    /// Fails if the change would make a working queue of one that stores the configs of a consumer group.
    private CompletableFuture<Void> refuseGroup(DescribeQueueResponse queue, AlterQueueRequest change) {
        var after =
                queue.getSettings().toBuilder().mergeFrom(change.getSettings()).build();
        return ConfigQueues.storesOnlyConfigs(
                                queue.getSettings(), queue.getSummary().getTopicsList())
                        && !ConfigQueues.storesOnlyConfigs(after, change.getSetTopicsList())
                ? refuseGroup(change.getQueue())
                : CompletableFuture.completedFuture(null);
    }

    /// Fails if a consumer group has the queue's name, because Kafka's tools and the access rules use one namespace for
    /// both. The two coordinators can race; a group and a queue of the same name then work side by side.
    private CompletableFuture<Void> refuseGroup(String queue) {
        if (OffsetsTopic.in(topics.image()).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        var request = DescribeGroupRequest.newBuilder()
                .setGroupId(queue)
                .setWithoutOffsets(true)
                .build();
        return describeGroup.apply(request).handle((_, failure) -> {
            var problem = failure == null
                    ? QueueProblems.invalidName(
                            queue, "a consumer group has this name: delete it, or choose another name")
                    : Relay.problem(topics.self(), failure);
            if (problem.getReason() != ErrorReason.ERROR_REASON_UNKNOWN_GROUP
                    && problem.getReason() != ErrorReason.ERROR_REASON_INVALID_GROUP) {
                throw new ProblemException(problem);
            }
            return null;
        });
    }

    @Override
    public CompletableFuture<AlterQueueResponse> alter(
            AlterQueueRequest request, ClientIdentity client, BiConsumer<QueueSettings, QueueSettings> check) {
        var message = signed(change(request.getQueue()), client);
        return topics.newest()
                .thenCompose(_ -> describe(request.getQueue()))
                .thenCompose(queue -> {
                    var before = SettingsMessages.decode(queue);
                    message.setAlter(held.storable(request));
                    var after = changed(message.getAlter(), before);
                    if (request.getValidateOnly()) {
                        long open = queue.getPartitionsList().stream()
                                .mapToLong(QueuePartition::getOpenJobs)
                                .sum();
                        ProblemException.throwIfPresent(
                                RequestChecks.orderProblem(before, after, open).map(ServerProblems::invalidRequest));
                    }
                    check.accept(before, after);
                    if (held.areOn()) {
                        message.getCheckedHoldsBuilder().addAllTopics(after.heldSince(before));
                    }
                    return refuseGroup(queue, request)
                            .thenCompose(
                                    _ -> held.mark(request.getValidateOnly() ? List.of() : after.heldSince(before)))
                            .thenCompose(_ -> positions.starts(request.getQueue(), before, after));
                })
                .thenCompose(offsets -> request.getValidateOnly()
                        ? CHECKED
                        : calls.call(
                                QueueRpcs.CHANGE, message.addAllOffsets(offsets).build()))
                .thenApply(done -> AlterQueueResponse.newBuilder()
                        .addAllWarnings(QueueNotices.warnings(
                                request.getQueue(),
                                request.getSettings().hasDeadTopic()
                                        && request.getSettings().getDeadTopic().isEmpty()))
                        .addAllWarnings(QueueNotices.ofIgnoredHold(request, message.getAlter()))
                        .setCoordinator(done.getCoordinator())
                        .build());
    }

    private static ChangeQueueRequest.Builder signed(ChangeQueueRequest.Builder change, ClientIdentity client) {
        return change.setConfigurer(LetterCodec.value(LetterRights.configurer(client)));
    }

    /// Validates early, so that a refused request creates no topic.
    private static QueueSettings changed(AlterQueueRequest change, QueueSettings before) {
        SettingsMessages.check(change);
        var after = SettingsMessages.apply(change, before);
        ProblemException.throwIfPresent(after.problem().map(ServerProblems::invalidRequest));
        if (change.getSettings().getHold() && !after.holds()) {
            throw ProblemException.invalid("a share group holds nothing: create a queue for its workers instead");
        }
        return after;
    }

    @Override
    public CompletableFuture<DescribeQueueResponse> describe(String queue) {
        return calls.call(
                QueueRpcs.DESCRIBE,
                DescribeQueueRequest.newBuilder().setQueue(queue).build());
    }

    @Override
    public CompletableFuture<DescribeQueueResponse> measure(String queue) {
        return measure(DescribeQueueRequest.newBuilder().setQueue(queue).build());
    }

    public CompletableFuture<DescribeQueueResponse> measure(DescribeQueueRequest request) {
        return calls.call(QueueRpcs.DESCRIBE, request).thenCompose(positions::withEnds);
    }

    @Override
    public CompletableFuture<ListQueuesResponse> list(ListQueuesRequest request) {
        return listing.everywhere(request, CallRights.current());
    }

    @Override
    public CompletableFuture<SeekQueueResponse> seek(SeekQueueRequest request) {
        return seek(request, _ -> {});
    }

    /// @param check gets each topic that is moved, and may throw a [ProblemException]
    public CompletableFuture<SeekQueueResponse> seek(SeekQueueRequest request, Consumer<String> check) {
        var client = RequestOrigin.current().client();
        return describe(request.getQueue())
                .thenCompose(queue -> positions
                        .seek(queue, request.getSeeksList(), check)
                        .thenCompose(found -> {
                            var response = SeekQueueResponse.newBuilder()
                                    .setCoordinator(QueuesTopic.coordinator(request.getQueue(), topics));
                            var message =
                                    signed(change(request.getQueue()), client).setSeek(true);
                            for (var one : found) {
                                response.addPositions(one.position());
                                message.addOffsets(one.offset());
                            }
                            positions.markRestore(request.getSeeksList(), message);
                            response.setDroppedJobs(QueueControls.skippedJobs(queue, response.getPositionsList()));
                            return request.getValidateOnly() || found.isEmpty()
                                    ? CompletableFuture.completedFuture(response.build())
                                    : positions
                                            .withImports(request.getSeeksList(), found, message)
                                            .thenCompose(change -> positions.withLogStarts(found, change))
                                            .thenCompose(change -> calls.call(QueueRpcs.CHANGE, change))
                                            .thenApply(done -> response.setImportedPartitions((int) done.getJobs())
                                                    .build());
                        }));
    }

    @Override
    public CompletableFuture<KickQueueResponse> kick(KickQueueRequest request) {
        return request.getValidateOnly()
                ? CompletableFuture.completedFuture(KickQueueResponse.getDefaultInstance())
                : calls.call(
                        QueueRpcs.KICK,
                        request.hasRequestId()
                                ? request
                                : request.toBuilder()
                                        .setRequestId(Uuids.bytes(UUID.randomUUID()))
                                        .build());
    }

    @Override
    public CompletableFuture<DeleteQueueResponse> delete(String queue) {
        var call = QueueRpcs.CHANGE.removing(
                ErrorReason.ERROR_REASON_UNKNOWN_QUEUE, ChangeQueueResponse.getDefaultInstance());
        return calls.call(call, change(queue).setDelete(true).build())
                .thenApply(done -> DeleteQueueResponse.newBuilder()
                        .setCoordinator(done.getCoordinator())
                        .build());
    }

    public HeldTopics held() {
        return held;
    }

    public QueueControls controls() {
        return new QueueControls(calls, this, topics);
    }

    static ChangeQueueRequest.Builder change(String queue) {
        return ChangeQueueRequest.newBuilder().setQueue(queue).setRequestId(Uuids.bytes(UUID.randomUUID()));
    }
}
