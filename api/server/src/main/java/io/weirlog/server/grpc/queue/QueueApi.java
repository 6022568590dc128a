package io.weirlog.server.grpc.queue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.delay.DelayedCensus;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.QueueProblems;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.queue.routing.JobLists;
import io.weirlog.server.queue.routing.QueueNotices;
import io.weirlog.server.queue.routing.QueueResponses;
import io.weirlog.server.queue.routing.RetentionNotices;
import io.weirlog.server.queue.routing.RoutedQueues;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AlterQueueResponse;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateQueueResponse;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.KickQueueResponse;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.ListQueuesResponse;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.SettleResponse;
import io.weirlog.v1.WorkResponse;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// `weirlog.v1.QueueService`. Only the coordinator knows a queue's topics, so the rights to these are checked here and
/// not by the table of RPCs.
public final class QueueApi {
    private final TopicLookup topics;
    private final RoutedQueues queues;
    private final WorkerCalls workers;
    private final Delays delays;
    private final CompletableFuture<Channel> services;

    /// Writes and counts delayed records.
    ///
    /// @param count returns empty if a broker does not answer
    public record Delays(
            Function<PutRequest, CompletableFuture<PutResponse>> put,
            Function<MetadataImage, CompletableFuture<Optional<DelayedCensus>>> count) {}

    QueueApi(RoutedQueues queues, WorkerCalls workers, Delays delays, CompletableFuture<Channel> services) {
        this.services = services;
        this.topics = workers.topics();
        this.queues = queues;
        this.workers = workers;
        this.delays = delays;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(QueueServiceGrpc.getServiceDescriptor())
                .async(QueueServiceGrpc.getPutMethod(), delays.put())
                .async(QueueServiceGrpc.getTakeMethod(), request -> new TakeCall(workers, request).start())
                .async(QueueServiceGrpc.getSettleMethod(), this::settle)
                .add(
                        DataPlane.work(BufferSource.HEAP),
                        ServerCalls.asyncBidiStreamingCall(responses ->
                                new WorkStream(workers, (ServerCallStreamObserver<Framed<WorkResponse>>) responses)))
                .async(QueueServiceGrpc.getCreateQueueMethod(), this::createQueue)
                .async(QueueServiceGrpc.getAlterQueueMethod(), this::alterQueue)
                .async(QueueServiceGrpc.getDescribeQueueMethod(), this::describeQueue)
                .async(QueueServiceGrpc.getListQueuesMethod(), this::listQueues)
                .async(QueueServiceGrpc.getSeekQueueMethod(), request -> queues.seek(request, readCheck()))
                .async(QueueServiceGrpc.getKickQueueMethod(), this::kickQueue)
                .async(QueueServiceGrpc.getControlQueueMethod(), queues.controls()::control)
                .async(QueueServiceGrpc.getDeleteQueueMethod(), request -> queues.delete(request.getQueue()))
                .build();
    }

    private CompletableFuture<SettleResponse> settle(SettleRequest request) {
        var receipts = new Receipts(request.getQueue());
        receipts.add(request.getDoneList(), request.getSettlementsList());
        workers.delivery().authorize(receipts, CallRights.current());
        return queues.settle(request.getQueue(), receipts.settlements())
                .thenApply(outcomes -> SettleResponse.newBuilder()
                        .addAllRefused(receipts.refused(outcomes))
                        .setCoordinator(QueuesTopic.coordinator(request.getQueue(), topics))
                        .build());
    }

    private CompletableFuture<CreateQueueResponse> createQueue(CreateQueueRequest request) {
        if (request.getQueue().chars().anyMatch(Character::isISOControl)) {
            throw new ProblemException(
                    QueueProblems.invalidName(request.getQueue(), "the name of a queue has no control characters"));
        }
        var whole = !ConfigQueues.readsOwnTopic(request)
                ? request
                : request.toBuilder()
                        .addTopics(QueueTopic.newBuilder().setTopic(request.getQueue()))
                        .build();
        var client = RequestOrigin.current().client();
        var holds = new HoldRights(queues.held(), CallRights.current());
        var held = SettingsMessages.heldTopics(whole);
        // The first check precedes the creation of topics, and the second one has the newest metadata.
        var refusal = holds.refusal(held.stream()
                .filter(topic -> topics.image().topic(topic).isPresent())
                .toList());
        if (refusal.isPresent()) {
            // Programs often create their queue at each start, and expect to hear that it exists.
            return requireAbsent(request.getQueue()).thenCompose(_ -> ProblemException.failed(refusal.get()));
        }
        boolean wasRehearsing = topics.image().isRehearsing();
        Function<CreateQueueRequest, CompletableFuture<Void>> absent =
                one -> one.getValidateOnly() ? requireAbsent(one.getQueue()) : CompletableFuture.completedFuture(null);
        return new SafeQueues(topics, queues, services)
                .create(
                        whole,
                        ConfigQueues.readsOwnTopic(request),
                        one -> absent.apply(one)
                                .thenCompose(_ -> queues.create(one, client, () -> {
                                    ProblemException.throwIfPresent(
                                            MirrorProblems.rehearsalChanged(topics.image(), wasRehearsing));
                                    requireTopics(SettingsMessages.asChange(one));
                                    holds.require(held);
                                })));
    }

    private CompletableFuture<Void> requireAbsent(String queue) {
        return queues.describe(queue).handle((_, failure) -> {
            var problem = failure == null ? QueueProblems.exists(queue) : Relay.problem(topics.self(), failure);
            ProblemException.throwIfPresent(
                    Optional.of(problem).filter(one -> one.getReason() != ErrorReason.ERROR_REASON_UNKNOWN_QUEUE));
            return null;
        });
    }

    /// Dead letters copy records, so the caller must be allowed to read all sources and to write to the dead topic.
    private CompletableFuture<AlterQueueResponse> alterQueue(AlterQueueRequest request) {
        var rights = CallRights.current();
        var read = readCheck();
        var client = RequestOrigin.current().client();
        return new SafeQueues(topics, queues, services)
                .alter(
                        request,
                        one -> queues.alter(one, client, (before, after) -> {
                            before.topics().keySet().forEach(read);
                            ProblemException.throwIfPresent(
                                    after.deadTopic().flatMap(topic -> rights.writeRefusal(topic, "")));
                            requireTopics(request);
                            new HoldRights(queues.held(), rights).require(after.heldSince(before));
                        }));
    }

    private void requireTopics(AlterQueueRequest change) {
        SettingsMessages.namedTopics(change)
                .forEach(topic -> topics.require(topic, ByteString.EMPTY, OptionalInt.empty()));
    }

    /// Leaves out the topics that the caller of the current call may not describe.
    public CompletableFuture<DescribeQueueResponse> describeQueue(DescribeQueueRequest request) {
        var rights = CallRights.current();
        var image = topics.image();
        if (request.getExport()) {
            return export(request, Feature.QUEUE_PROGRESS.isIn(image.featureLevel()), rights);
        }
        // Delayed jobs are counted first, so that one that enters its topic meanwhile is not missed.
        return delays.count()
                .apply(image)
                .thenCompose(delayed -> queues.measure(JobLists.visible(request, rights))
                        .thenApply(queue -> QueueResponses.visible(queues.held().shown(queue), rights))
                        .thenApply(queue -> delayed.map(census -> census.addTo(queue, image))
                                .orElse(queue)));
    }

    /// The progress has the hashes of keys and the reasons of deaths, so it is only for readers of the topics. Others
    /// get the rest, because a mirror may lack the right to a topic that it skips.
    private CompletableFuture<DescribeQueueResponse> export(
            DescribeQueueRequest request, boolean hasProgress, CallRights rights) {
        return queues.measure(
                        request.toBuilder().setExport(hasProgress).clearJobs().build())
                .thenApply(queue -> {
                    var allowed = queue.toBuilder();
                    allowed.getPartitionsBuilderList().stream()
                            .filter(one -> !rights.mayRead(one.getTopic()))
                            .forEach(one -> one.clearProgress());
                    return QueueResponses.visible(queues.held().shown(allowed.build()), rights);
                });
    }

    /// Leaves out the queues and topics that the caller of the current call may not describe.
    public CompletableFuture<ListQueuesResponse> listQueues(ListQueuesRequest request) {
        var rights = CallRights.current();
        return queues.list(request)
                .thenApply(page -> page.toBuilder()
                        .clearQueues()
                        .addAllQueues(page.getQueuesList().stream()
                                .map(queue ->
                                        QueueResponses.visible(queues.held().shown(queue), rights))
                                .toList())
                        .build());
    }

    private CompletableFuture<KickQueueResponse> kickQueue(KickQueueRequest request) {
        var read = readCheck();
        return queues.describe(request.getQueue()).thenCompose(queue -> {
            SettingsMessages.decode(queue).deadTopic().ifPresent(read);
            return queues.kick(request);
        });
    }

    /// Returns the notices of a health report, about the queues that the caller of the current call may describe.
    public CompletableFuture<List<String>> notices() {
        var retention = RetentionNotices.ofHealth(topics.image(), queues, CallRights.current());
        return QueuesTopic.in(topics.image()).isEmpty()
                ? retention
                : QueueNotices.ofHealth(topics.image(), this::listQueues)
                        .thenCombine(
                                retention,
                                (some, more) -> Stream.concat(some.stream(), more.stream())
                                        .toList());
    }

    private static Consumer<String> readCheck() {
        var rights = CallRights.current();
        return topic -> ProblemException.throwIfPresent(rights.readRefusal(topic));
    }
}
