package io.weirlog.server.grpc.queue;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.internal.v1.LeaseRangesRequest;
import io.weirlog.internal.v1.LeaseRangesResponse;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.memory.FixedPool;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Timers;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.CoordinatorPartitions;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.consume.ConsumerApi;
import io.weirlog.server.grpc.group.GroupsApi;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.queue.HeldTopics;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.LeasedRecords;
import io.weirlog.server.queue.LocalOffers;
import io.weirlog.server.queue.Offers;
import io.weirlog.server.queue.QueueKind;
import io.weirlog.server.queue.QueueRetention;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.queue.routing.QueueCalls;
import io.weirlog.server.queue.routing.QueueListing;
import io.weirlog.server.queue.routing.QueuePositions;
import io.weirlog.server.queue.routing.QueueRpcs;
import io.weirlog.server.queue.routing.RoutedQueues;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.wire.BufferSource;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/// Wires queues: this broker's coordinators, the routes to all others, and the services in front of them. It starts no
/// thread and creates no topic before the cluster has a queue.
public final class QueueServices implements AutoCloseable {
    private final ScheduledExecutorService timers = Timers.named("weirlog-queues-timer");
    private final CompletableFuture<QueueKind.Mover> mover = new CompletableFuture<>();
    private final LocalOffers localOffers;
    private final Coordinators<QueueRequest, QueueReply> coordinators;
    private final CoordinatorCalls<QueueRequest, QueueReply> calls;
    private final QueueCalls routes;
    private final QueueListing listing;
    private final RoutedQueues queues;
    private final LeasedRecords records;
    private final QueueRetention retention;
    private final WorkerCalls workers;
    private final CompletableFuture<Channel> services = new CompletableFuture<>();

    /// The parts of the broker that queues use.
    ///
    /// @param executor runs blocking tasks
    public record Broker(
            TopicLookup topics,
            ReplicaManager partitions,
            MetadataClient metadata,
            TopicOpenings openings,
            Relay relay,
            BufferSource buffers,
            Executor executor) {}

    /// @param unread limits the memory of responses that clients have not read
    public QueueServices(
            LiveConfig live,
            Broker broker,
            ConsumerApi consumer,
            GroupsApi groups,
            OpenStreams streams,
            RequestMemory unread) {
        var config = live.started();
        var topics = broker.topics();
        var partitions = broker.partitions();
        var relay = broker.relay();
        var executor = broker.executor();
        this.localOffers = new LocalOffers(topics, partitions, executor);
        var kind = new QueueKind(
                config.coordination().memoryBytesPerKind(),
                partitions.account().heapBytes(),
                new Offers(topics, localOffers, relay)::ask,
                mover);
        this.coordinators = new Coordinators<>(
                topics.self(),
                kind,
                new Coordinators.Dependencies(
                        CoordinatorPartitions.of(partitions),
                        executor,
                        timers,
                        partitions.account(),
                        topics::image,
                        topics::surelyNewest));
        var stored = QueuesTopic.with(config.coordination().queueDurability());
        var creation = new TopicCreation(stored, topics, broker.metadata(), broker.openings()::await, executor);
        this.calls = new CoordinatorCalls<>(topics, coordinators, creation, relay, RelayedRpc.QUEUES, executor)
                .countedAs(message -> message instanceof LeaseRangesRequest take && take.getWaitMillis() > 0
                        ? RelayedRpc.QUEUE_WAITS
                        : RelayedRpc.QUEUES);
        this.routes = new QueueCalls(topics, calls, streams::delayStop);
        this.listing = new QueueListing(topics, coordinators, relay);
        var held = new HeldTopics(topics, broker.metadata());
        this.queues = new RoutedQueues(
                held,
                routes,
                listing,
                new QueuePositions(
                        topics,
                        consumer::offsets,
                        () -> Instant.ofEpochMilli(partitions.clock().wallMillis()),
                        executor),
                groups::describeGroup);
        this.records = new LeasedRecords(
                partitions.account(),
                new ReplicaRecords(topics, partitions, consumer, relay),
                FixedPool.LEASED_RECORDS.bytesMax(),
                System::nanoTime);
        this.retention = new QueueRetention(queues, held, partitions, timers);
        var delivery = new JobDelivery(topics, queues, records, config.limits().maxFetchBytes());
        var storedRanges = new StoredRanges(topics, new PartitionReads(partitions), broker.buffers());
        this.workers = new WorkerCalls(
                topics,
                queues,
                new AuthorizedTakes(topics, queues, executor),
                delivery,
                storedRanges,
                streams,
                unread,
                executor);
    }

    /// Sets the channel to this broker's services for clients, through which queues create their topics.
    public void calls(Channel local) {
        services.complete(local);
    }

    /// Sets the mover of dead letters, which itself needs these services.
    public void servedBy(QueueKind.Mover deadLetters) {
        mover.complete(deadLetters);
    }

    /// The parts that follow the metadata.
    public List<MetadataListener> listeners() {
        return List.of(coordinators, retention, workers.takes());
    }

    /// The services for other brokers.
    public List<ServerServiceDefinition> relayedDefinitions() {
        var internal = new ServiceBuilder(QueueCoordinatorServiceGrpc.getServiceDescriptor())
                .async(QueueCoordinatorServiceGrpc.getOfferRecordsMethod(), localOffers::offer)
                .async(QueueCoordinatorServiceGrpc.getLeaseRangesMethod(), this::leaseHere);
        var forwarded = new ServiceBuilder(QueueServiceGrpc.getServiceDescriptor())
                .async(QueueServiceGrpc.getListQueuesMethod(), listing::here);
        return List.of(
                calls.serveHere(
                                internal,
                                List.of(
                                        QueueRpcs.END_TAKE,
                                        QueueRpcs.SETTLE,
                                        QueueRpcs.SETTLE_HELD,
                                        QueueRpcs.HOLD,
                                        QueueRpcs.CHANGE))
                        .build(),
                calls.serveHere(forwarded, List.of(QueueRpcs.DESCRIBE, QueueRpcs.KICK))
                        .build());
    }

    /// Returns the service by which checkpoints and restores preserve the identity of the user who configured each
    /// queue. Clients may neither read nor set that identity.
    public ServerServiceDefinition backupDefinition() {
        return new ServiceBuilder(QueueCoordinatorServiceGrpc.getServiceDescriptor())
                .async(
                        QueueCoordinatorServiceGrpc.getChangeQueueMethod(),
                        request -> routes.call(QueueRpcs.CHANGE, request))
                .build();
    }

    /// Ends the wait if the calling broker vanishes. Leases stay: that broker may have got them by a repeated call.
    private CompletableFuture<LeaseRangesResponse> leaseHere(LeaseRangesRequest request) {
        var answer = calls.callHere(QueueRpcs.LEASE, request);
        Context.current()
                .addListener(
                        _ -> {
                            if (!answer.isDone()) {
                                var _ = coordinators.ask(
                                        request.getQueue(),
                                        new QueueRequest.EndWait(
                                                request.getQueue(), LeaseMessages.requestId(request.getRequestId())));
                            }
                        },
                        Runnable::run);
        return answer;
    }

    public Coordinators<QueueRequest, QueueReply> coordinators() {
        return coordinators;
    }

    /// Returns the calls about topics on behalf of the current call's client.
    QueueTopics topicsOfCaller() {
        return new QueueTopics(services, RequestOrigin.current().client());
    }

    public RoutedQueues queues() {
        return queues;
    }

    public LeasedRecords records() {
        return records;
    }

    public QueueApi api(QueueApi.Delays delays) {
        return new QueueApi(queues, workers, delays, services);
    }

    @Override
    public void close() {
        routes.close();
        coordinators.close();
        timers.shutdownNow();
    }
}
