package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.controller.BrokerLifecycleManager;
import io.weirlog.server.controller.LateDisks;
import io.weirlog.server.http.Readiness;
import io.weirlog.server.metrics.BrokerMeters;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.metrics.ReplicationMeters;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.node.directory.CleanShutdownFile;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.ReplicationApi;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.server.status.OpenFileLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node's broker role through its lifecycle:
///
/// ```
/// register, fenced -> reach the floor -> follow the metadata, open the partitions -> in service, serve clients
///                  -> drain -> close the ports -> out of service -> close the partitions, record the clean stop
/// ```
///
/// A broker that still leads a partition leaves service last, so that it can finish that partition's appends.
final class NodeBroker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBroker.class);
    private static final Duration IN_SERVICE_REPORT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration UNFENCED_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration LEAVE_MAX = Duration.ofSeconds(2);
    /// Room in a message between brokers for everything that is not the batch.
    private static final int ENVELOPE_BYTES = 64 * 1024;
    /// The largest message with one stored batch. It does not depend on this node's `max.request.bytes`: the batch may
    /// have come through another node, or before the key was lowered.
    static final int STORED_MESSAGE_BYTES_MAX = RequestKeys.BATCH_BYTES_MAX + ENVELOPE_BYTES;

    private final NodeConfig config;
    private final NodeIdentity identity;
    private final NodeMetadata metadata;
    private final Path cleanStop;
    private final ResourceStack resources = new ResourceStack();
    private final SystemDevices devices;
    private final ReplicaManager partitions;
    private final ReplicationApi replication;
    private final BrokerMetadataPublisher broker;
    private final BrokerServices services;
    private final ClientPorts ports;
    private final UUID incarnation = UUID.randomUUID();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile @Nullable BrokerLifecycleManager lifecycle;
    /// Tracks whether the replicas are back in sync; null until the broker serves clients.
    private volatile @Nullable CatchUp catchUp;
    private volatile @Nullable LateDisks lateDisks;
    /// Why the cluster cannot be raised to the floor yet.
    private volatile Optional<String> floorWait = Optional.empty();

    /// Listens for clients and turns them away until [#start].
    ///
    /// @param protocols served besides gRPC
    NodeBroker(
            NodeConfig config,
            NodeIdentity identity,
            Path cleanStop,
            NodeMetadata metadata,
            NodeMeters meters,
            BrokerServices.Dependencies dependencies,
            List<ClientProtocols.Protocol> protocols)
            throws NodeStartException {
        this.config = config;
        this.identity = identity;
        this.metadata = metadata;
        this.cleanStop = cleanStop;
        var registry = meters.registry();
        this.devices = resources.opened(new SystemDevices(
                config, identity, metadata, metadata.liveConfig().clock()));
        try {
            this.services = resources.opened(new BrokerServices(identity, metadata, devices, dependencies));
            var context = services.context;
            this.partitions = context.partitions;
            this.broker = context.publisher;
            resources.opened(
                    new BrokerMeters(registry, partitions, context.metadata.feed()::image, broker::uncleanElections));
            var replicationMeters = resources.opened(
                    new ReplicationMeters(registry, partitions, config.logs().metricsPerPartition()));
            meters.beforeScrape(replicationMeters::refresh);
            var _ = partitions.failure().thenAccept(failure::complete);
            this.replication = new ReplicationApi(
                    identity,
                    id -> metadata.feed().image().broker(id).isPresent(),
                    partitions.followers(),
                    partitions.replicationStats(),
                    devices.streamThreads());
            this.ports = resources.opened(new ClientPorts(
                    metadata.liveConfig(),
                    protocols,
                    services.forClients(),
                    services.limits(),
                    new ClientPorts.Dependencies(
                            context.executor, context.relay.timers(), registry, context.monitor, metadata.tls())));
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    /// The largest answer to a forwarded request: the records asked for, and one stored batch beyond them.
    static int answerBytesMax(NodeConfig.Limits limits) {
        return Math.max(limits.maxRequestBytes(), limits.maxFetchBytes()) + STORED_MESSAGE_BYTES_MAX;
    }

    /// The largest message of records that another node may send in a request.
    static int messageBytesMax(NodeConfig.Limits limits) {
        return Math.max(limits.maxRequestBytes(), limits.maxFetchBytes()) + limits.maxRequestBytes() + ENVELOPE_BYTES;
    }

    /// Returns the service from which followers replicate the partitions that this broker leads.
    ReplicationApi replication() {
        return replication;
    }

    /// Returns the broker services that other nodes call.
    List<ServerServiceDefinition> internalServices() {
        var offered = new ArrayList<>(services.forNodes());
        offered.add(replication.definition(devices.buffers()));
        return offered;
    }

    /// Brings the broker into service and returns when it serves clients.
    ///
    /// @param internal where other nodes reach this one
    void start(Endpoint internal) throws NodeStartException {
        // Abort if the metadata fail; otherwise the start would wait for them forever.
        var _ = metadata.failure().thenAccept(failure::complete).thenRun(stopping::countDown);
        try {
            new QuorumIdentityCheck(config, metadata.feed(), services.recovery, devices.ids(), stopping).await();
            // Register before opening any partition: a new incarnation gives its partitions new leader epochs.
            var registered = register(internal);
            recallDirectories();
            reportLogs(registered.epoch());
            services.registered(registered.epoch());
            awaitOpen(registered.index());
            partitions.recovered();
            OpenFileLimit.ofThisProcess()
                    .ifPresent(max -> OpenFileLimit.warning(
                                    max, partitions.hosted().size())
                            .ifPresent(LOG::warn));
            var begun = new BrokerLifecycleManager(
                    identity,
                    metadata.controllers(),
                    metadata.connections(),
                    registered.epoch(),
                    incarnation,
                    watchDisks());
            lifecycle = begun;
            var _ = begun.failure().thenAccept(failure::complete);
            while (!begun.awaitInService(IN_SERVICE_REPORT_INTERVAL)) {
                if (begun.failure().isDone()) {
                    throw new NodeStartException("the broker failed before it was unfenced: "
                            + begun.failure().join().getMessage());
                }
                if (failure.isDone()) {
                    throw new NodeStartException("the broker failed while it waited to be unfenced: " + failure.join());
                }
                LOG.warn("waiting for the active controller to unfence this broker");
            }
            // The controller's reply may arrive before the metadata that unfence this broker and assign its roles.
            awaitUnfencedInMetadata();
            awaitOpen(metadata.feed().image().index());
            if (failure.isDone()) {
                throw new NodeStartException("the broker failed before it served clients: " + failure.join());
            }
            services.inService();
            ports.serve();
            catchUp = new CatchUp(System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("interrupted while the broker was starting", e);
        } catch (IOException e) {
            throw new NodeStartException("cannot use " + cleanStop + ": " + e, e);
        }
    }

    /// Registers this incarnation, and returns when the cluster works at a level that it knows. The record of a clean
    /// stop stays valid until then, because no log has been opened.
    private MetadataReply.BrokerRegistered register(Endpoint internal)
            throws NodeStartException, InterruptedException, IOException {
        var cleanlyStopped = CleanShutdownFile.read(cleanStop);
        var registered = registration(internal).register(cleanlyStopped);
        var floor = new FloorRaise(config, metadata.feed(), metadata.client());
        if (metadata.feed().image().isBelowFloor() && cleanlyStopped.isPresent()) {
            // The next registration counts only a clean stop of this epoch.
            CleanShutdownFile.write(cleanStop, registered.epoch());
        }
        floor.await(stopping, reason -> {
            floorWait = Optional.of(reason);
            ports.serveOnly(FloorRaise.SERVED_CALLS, ServerProblems.starting(reason));
        });
        ports.serveOnly(Set.of(), ServerProblems.starting());
        floorWait = Optional.empty();
        CleanShutdownFile.remove(cleanStop);
        try {
            floor.renameLogs(partitions.disks().stored());
        } catch (IOException e) {
            throw new NodeStartException("cannot rename the logs of a renamed topic: " + e, e);
        }
        return registered;
    }

    private void reportLogs(BrokerEpoch epoch) throws NodeStartException, InterruptedException {
        try {
            while (!services.recovery.reportAtStart(epoch)) {
                if (stopping.await(1, TimeUnit.SECONDS) || metadata.failure().isDone()) {
                    throw new NodeStartException("the node stops");
                }
            }
        } catch (IOException e) {
            throw new NodeStartException("cannot report the logs for the cluster's recovery: " + e, e);
        }
    }

    private LateDisks watchDisks() {
        // Each task applies the newest list of barred replicas, so one queued task is enough.
        var thread = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(1),
                Thread.ofPlatform().daemon().name("weirlog-bar").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        resources.opened((AutoCloseable) thread::shutdown);
        var late = new LateDisks(
                broker,
                partitions,
                devices.watches(),
                services.context.storage.reserve(),
                services.context.links,
                DiskWatchdog::nowMillis,
                thread);
        resources.opened(metadata.disks().afterEachLook(late::tick));
        lateDisks = late;
        return late;
    }

    /// Waits a limited time, since the broker may be fenced again. It then serves clients but reports not ready.
    private void awaitUnfencedInMetadata() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + UNFENCED_WAIT_MAX.toNanos();
        var image = metadata.feed().image();
        while (isFencedIn(image)) {
            var left = Duration.ofNanos(deadlineNanos - System.nanoTime());
            if (!left.isPositive() || !broker.awaitOpen(List.of(), image.index() + 1, left)) {
                return;
            }
            image = metadata.feed().image();
        }
    }

    private boolean isFencedIn(MetadataImage image) {
        return image.broker(config.nodeId()).filter(BrokerImage::fenced).isPresent();
    }

    private void awaitOpen(long index) throws NodeStartException, InterruptedException {
        new RecoveryWait(
                        () -> {
                            var state = partitions.recovery();
                            return new RecoveryWait.Progress(state.recovered(), state.toString());
                        },
                        failure,
                        stopping,
                        System::nanoTime)
                .await(timeout -> broker.awaitOpen(metadata.feed().image().topics(), index, timeout));
    }

    /// A registration makes the metadata forget absent directories, so each attempt first notes the former ones.
    private MetadataImage recallDirectories() {
        var image = metadata.feed().image();
        image.broker(config.nodeId())
                .ifPresent(known -> partitions.disks().setAbsent(devices.recall(known.directories())));
        return image;
    }

    private BrokerRegistration registration(Endpoint internal) {
        var endpoints = new HashMap<>(ports.endpoints());
        endpoints.put(ListenerNames.INTERNAL, internal);
        return new BrokerRegistration(
                config,
                metadata.client(),
                () -> recallDirectories().index(),
                incarnation,
                endpoints,
                devices.ids(),
                services.context.storage.generations(),
                BootId.read().map(partitions.disks()::pageCacheId),
                stopping);
    }

    Readiness.State readiness() {
        var begun = lifecycle;
        if (stopping.getCount() == 0) {
            return new Readiness.State.NotReady("the node is stopping");
        }
        if (begun == null) {
            var recovery = partitions.recovery();
            return new Readiness.State.NotReady(floorWait.orElse(
                    recovery.partitions() == 0
                            ? "the broker registers and opens its partitions"
                            : "recovering " + recovery));
        }
        if (!begun.inService() || isFencedIn(metadata.feed().image())) {
            return new Readiness.State.NotReady("the broker is fenced");
        }
        var isolation = services.isolation();
        if (isolation.isPresent()) {
            return new Readiness.State.NotReady("the broker " + isolation.get());
        }
        // Report a late disk only if others are faster. Otherwise equally slow disks would take the whole cluster out
        // of its load balancer.
        var late = lateDisks;
        var diskProblem = metadata.disks().problem().filter(_ -> late != null && late.isOutpaced(config.nodeId()));
        if (diskProblem.isPresent()) {
            return new Readiness.State.NotReady(diskProblem.get());
        }
        var catching = catchUp;
        return catching == null
                ? new Readiness.State.NotReady("the broker opens the partitions that it was given")
                : readiness(catching);
    }

    private Readiness.State readiness(CatchUp catching) {
        if (catching.isDone()) {
            return new Readiness.State.Ready();
        }
        var behind = CatchUp.behind(metadata.feed().image(), config.nodeId());
        return catching.step(System.nanoTime(), behind.size(), CatchUp.records(behind, partitions::view))
                ? new Readiness.State.Ready()
                : new Readiness.State.NotReady(
                        "the broker serves, and catches up with " + behind.size() + " partitions");
    }

    /// Returns an in-process channel to the client services.
    Channel localClients() {
        return ports.local();
    }

    BrokerContext context() {
        return services.context;
    }

    SchemaCache schemas() {
        return services.coordinators.schemas.cache();
    }

    RequestMonitor monitor() {
        return services.context.monitor;
    }

    int clientPort() {
        return ports.port();
    }

    String clientAddress() {
        return new Endpoint(Node.advertisedHost(config), ports.port()).toString();
    }

    Optional<Endpoint> endpoint(String listener) {
        return Optional.ofNullable(ports.endpoints().get(listener));
    }

    CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    /// Hands over the quorum's leadership and the partitions that other brokers can lead, then notifies clients of the
    /// stop.
    void drain() {
        stopping.countDown();
        metadata.handOver();
        var begun = lifecycle;
        if (begun != null) {
            try {
                if (!begun.drain(config.shutdownGrace())) {
                    LOG.warn("stopping without having given up all leaderships");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        ports.drain(config.shutdownGrace());
    }

    @Override
    public void close() {
        var begun = lifecycle;
        if (begun == null) {
            resources.close();
            return;
        }
        ports.close();
        // Leaders wait for an in-sync replica until it is fenced, so the replicas keep following until then.
        boolean leavesFirst = leadsNothing();
        if (leavesFirst) {
            leave(begun);
        }
        resources.close();
        try {
            if (partitions.closedCleanly()) {
                CleanShutdownFile.write(cleanStop, begun.epoch());
            }
        } catch (IOException e) {
            LOG.error("the clean stop could not be recorded; replicas must catch up again at the next start", e);
        } finally {
            if (!leavesFirst) {
                leave(begun);
            }
            begun.close();
        }
    }

    private boolean leadsNothing() {
        var self = Optional.of(config.nodeId());
        return metadata.feed()
                .image()
                .partitions(partition -> partition.leader().equals(self))
                .isEmpty();
    }

    private static void leave(BrokerLifecycleManager begun) {
        try {
            if (!begun.stopped(LEAVE_MAX)) {
                LOG.info("stopping without having been fenced: the controllers will notice");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
