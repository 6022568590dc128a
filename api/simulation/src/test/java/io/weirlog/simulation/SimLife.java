package io.weirlog.simulation;

import io.grpc.ServerServiceDefinition;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.LogBatches;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.CrashException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.group.CoordinatorPort;
import io.weirlog.server.grpc.consume.ReadPort;
import io.weirlog.server.node.BrokerMetadata;
import io.weirlog.server.node.BrokerPort;
import io.weirlog.server.node.MetadataPort;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.simulation.runtime.SimExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One life of a broker's process: the wiring of a real node ([BrokerPort]), on [SimDevices].
///
/// ```
/// register, fenced -> follow the metadata, open the partitions -> in service -> killed, crashed, or stopped cleanly
/// ```
final class SimLife extends SimHost {
    private static final long TICK_MICROS = 50_000;

    /// Ends whatever a life was doing when it ended.
    static final class Over extends Error {
        private static final long serialVersionUID = 1;
    }

    /// Its ends of the gRPC calls in flight.
    final Set<SimCallEnd> calls = new LinkedHashSet<>();

    final HeapAccount account;

    private final SimNode node;
    private final FaultyStorage disk;
    private final int ordinal;
    private final SimFeed feed;
    private final SimDisk hangs;
    private final @Nullable PartitionView[] lookedAt;
    private final long[] endsSeen;
    private final SimQuorumAccess quorum;
    /// Present in a cluster on [SimRaft], as is `control`.
    private Optional<SimMember> member = Optional.empty();

    private Optional<MetadataPort> control = Optional.empty();
    private @Nullable BrokerPort broker;
    private @Nullable ReadPort reads;
    private @Nullable BrokerEpoch epoch;
    private long registeredIndex;
    private boolean opened;
    private boolean stopping;
    private boolean over;

    SimLife(ClusterSim cluster, SimNode node, FaultyStorage disk, int ordinal, int metadataPosition) {
        super(cluster, node + "." + ordinal);
        this.node = node;
        this.disk = disk;
        this.ordinal = ordinal;
        this.lookedAt = new PartitionView[SimPlan.PARTITIONS_MAX];
        this.endsSeen = new long[SimPlan.PARTITIONS_MAX];
        this.feed = new SimFeed(this, cluster.metadata, random(), metadataPosition);
        this.account = new HeapAccount(node.heapBytes, node.filesMax, task -> new SimExecutor(this, 1).execute(task));
        node.ballast.moveTo(account);
        this.hangs = new SimDisk(this);
        this.quorum = new SimQuorumAccess(this, SimConfigs.of(node.number(), cluster.plan));
    }

    int number() {
        return node.number();
    }

    BrokerId id() {
        return node.id();
    }

    NodeIdentity identity() {
        return control.map(port -> port.identity).orElse(quorum.identity);
    }

    SimWorld world() {
        return cluster.world;
    }

    FaultyStorage disk() {
        return disk;
    }

    SimDisk hangs() {
        return hangs;
    }

    ReplicaManager partitions() {
        return broker().partitions();
    }

    BrokerPort broker() {
        return Objects.requireNonNull(broker);
    }

    /// Names this life.
    UUID incarnation() {
        return new UUID(number(), ordinal);
    }

    Optional<BrokerEpoch> epoch() {
        return Optional.ofNullable(epoch);
    }

    ReadPort reads() {
        return Objects.requireNonNull(reads);
    }

    CoordinatorPort coordinators() {
        return broker().groups();
    }

    Optional<MetadataPort> control() {
        return control;
    }

    Optional<SimMember> member() {
        return member;
    }

    /// Returns the services that other nodes reach now.
    List<ServerServiceDefinition> forNodes() {
        var services = isServing() ? broker().forNodes() : List.<ServerServiceDefinition>of();
        return control.map(port -> Stream.concat(services.stream(), port.services().stream())
                        .toList())
                .orElse(services);
    }

    SimFeed feed() {
        return feed;
    }

    Optional<PartitionView> view(TopicPartition id) {
        return broker == null ? Optional.empty() : partitions().view(id);
    }

    boolean serves(TopicPartition id) {
        return view(id).flatMap(PartitionView::openLog).isPresent();
    }

    /// Whether its copy of a log has lost its end since the last time.
    boolean wasCut(TopicPartition id, Optional<PartitionView> view) {
        var before = endsSeen[id.partition()];
        var end = view.orElse(null) instanceof PartitionView.Following following
                ? following.log().logEndOffset().value()
                : 0;
        endsSeen[id.partition()] = end;
        return end < before && view.orElse(null) instanceof PartitionView.Following;
    }

    /// Whether this is another view than the last time.
    @SuppressWarnings("ReferenceEquality") // Another view is another object.
    boolean isNews(TopicPartition id, Optional<PartitionView> view) {
        var now = view.orElse(null);
        var before = lookedAt[id.partition()];
        lookedAt[id.partition()] = now;
        return now != before;
    }

    long syncMicros() {
        return node.syncMicros(random());
    }

    // Time and its end.

    boolean isAlive() {
        return !over && !disk.faults().hasCrashed();
    }

    /// Visits the batches of one of its logs for the oracle, without the flips of its disk.
    void forEachBatch(PartitionLog log, long from, long upTo, Consumer<RecordBatch> visitor) {
        try (var _ = disk.faults().spared()) {
            if (cluster.mayHaveDamage()) {
                cluster.rot.flips.forEach(node, log, from, upTo, visitor);
            } else {
                LogBatches.forEachBatch(log, from, upTo, visitor);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether a reader may get a damaged batch from it, and has to refuse it.
    boolean maySendDamage() {
        return cluster.rot.flips.haveHit(node);
    }

    /// Whether other nodes reach it.
    boolean isServing() {
        return isAlive() && broker != null && epoch != null;
    }

    /// Whether clients are served.
    boolean isOpen() {
        return isServing() && opened && !stopping;
    }

    boolean isStopping() {
        return stopping;
    }

    void checkAlive() {
        if (!isAlive()) {
            throw new Over();
        }
    }

    @Override
    public long wallMillis() {
        return node.wallMillis();
    }

    @Override
    public void after(long micros, Runnable task) {
        world().after(micros, () -> here(task));
    }

    /// Runs a task of this life, later if the process stands still.
    void here(Runnable task) {
        if (over) {
            return;
        }
        if (node.isPaused()) {
            node.defer(() -> here(task));
            return;
        }
        try {
            enter(task);
        } catch (Over | CrashException e) {
            world().count("life ended in the middle of a task");
        }
        if (!over && disk.faults().hasCrashed()) {
            world().count("crash in a disk operation");
            node.crash();
        }
        if (!over) {
            LoggedErrors.check();
            cluster.oracle.replicas.look(this);
            cluster.losses.look(this);
            cluster.damage.look(this);
            cluster.watcher.accept(this);
        }
    }

    /// Lets everything else go on until the condition holds.
    boolean await(BooleanSupplier condition, long millisMax) {
        return awaitNanos(condition, TimeUnit.MILLISECONDS.toNanos(millisMax));
    }

    @Override
    protected boolean runUntil(BooleanSupplier condition, long micros) {
        boolean holds = super.runUntil(() -> !isAlive() || condition.getAsBoolean(), micros);
        checkAlive();
        return holds;
    }

    void end() {
        over = true;
        control.ifPresent(port -> port.meters.close());
        calls.forEach(SimCallEnd::breakConnection);
    }

    // Its way into service.

    void start() {
        here(() -> {
            cluster.raft().ifPresent(this::join);
            // A data directory that a start cannot read is a failed disk, which needs an operator.
            try (var _ = cluster.plan.has(Fault.READ_ERRORS) ? disk.faults().spared() : null) {
                broker = new BrokerPort(
                        identity(),
                        metadata(),
                        control.map(port -> port.meters),
                        new SimDevices(this, node),
                        new SimExecutor(this, Integer.MAX_VALUE),
                        account);
            } catch (NodeStartException e) {
                throw new ClusterOracle.Violation("n" + number() + " cannot start: " + e);
            }
            var _ = partitions()
                    .failure()
                    .thenAccept(cause -> after(1_000, () -> {
                        ClusterOracle.check(
                                cluster.plan.has(Fault.FAILING_DISK),
                                "L3: %s stops because of its disks: %s",
                                this,
                                cause);
                        world().count("node stopped because of its disks");
                        node.crash();
                    }));
            hangs.watch(broker().publisher(), broker().reserve(), node.folders());
            reads = new ReadPort(feed, partitions(), id());
            register(cluster.metadata.newRequest());
            if (control.isEmpty()) {
                after(random().nextLong(TICK_MICROS), this::tick);
            }
        });
    }

    private void join(SimRaft raft) {
        var own = new SimMember(this, raft);
        member = Optional.of(own);
        var voters = new TreeMap<BrokerId, Endpoint>();
        raft.voters().forEach(voter -> voters.put(voter.id(), new Endpoint(voter.toString(), 7172)));
        control = Optional.of(new MetadataPort(
                node.setup().orElseThrow().config(), own, voters, new SimExecutor(this, Integer.MAX_VALUE), clock()));
        if (own.isVoter()) {
            own.apply(raft.position(this));
        }
    }

    private BrokerMetadata metadata() {
        return control.<BrokerMetadata>map(port -> port).orElse(quorum);
    }

    ReplicationClock clock() {
        return new ReplicationClock() {
            @Override
            public long nanoTime() {
                return world().nowMicros() * 1000;
            }

            @Override
            public long wallMillis() {
                return node.wallMillis();
            }
        };
    }

    private void register(RequestId request) {
        if (cluster.controller.keepsOut(this)) {
            after(100_000, () -> register(request));
            return;
        }
        var command = new MetadataCommand.RegisterBroker(
                request,
                id(),
                incarnation(),
                node.rack(),
                Map.of("client", node.clientEndpoint(), ListenerNames.INTERNAL, new Endpoint("n" + number(), 7172)),
                true,
                node.cleanlyStopped(),
                node.directories(),
                FeatureRange.SUPPORTED,
                Optional.of(partitions().disks().pageCacheId(node.bootId())),
                broker().generations(),
                OptionalLong.of(feed.image().index()));
        cluster.controller.tasks.elector().ifPresent(elector -> elector.registers(command));
        var _ = client().propose(command).whenComplete((reply, failure) -> {
            if (reply instanceof MetadataReply.BrokerRegistered(var registered, var index)) {
                registered(registered, index);
            } else if (reply instanceof MetadataReply.Rejected(var reason, var _)
                    && reason == RejectReason.INVALID_RECOVERY) {
                after(0, node::kill);
            } else {
                after(100_000, () -> register(failure == null ? cluster.metadata.newRequest() : request));
            }
        });
    }

    private boolean reportsLogs(BrokerEpoch registered) {
        try {
            return broker().recovery().reportAtStart(registered);
        } catch (IOException | NodeStartException e) {
            // The start fails after a disk error, or if a late command has ended the recovery or this registration.
            world().say(() -> this + " cannot report its logs: " + e);
            world().count("start that cannot report its logs");
            after(0, node::kill);
            return false;
        }
    }

    private void registered(BrokerEpoch registered, long index) {
        // The feed lacks the registration only if a bug of the bank is in force.
        if (feed.image().index() >= index && !reportsLogs(registered)) {
            after(100_000, () -> spawn(() -> registered(registered, index)));
            return;
        }
        epoch = registered;
        registeredIndex = index;
        node.registered(registered);
        world().say(() -> "n" + number() + " is registered in epoch " + registered);
        var removed = new RemovedLogs(this);
        broker().registered(registered);
        awaitOpen(removed);
    }

    private void awaitOpen(RemovedLogs removed) {
        if (stopping) {
            return; // A node gives up its start before it closes anything.
        }
        try {
            var hosted = feed.image().topics().stream()
                    .flatMap(topic -> topic.partitions().stream()
                            .map(partition -> new TopicPartition(topic.id(), partition.partition())))
                    .toList();
            if (broker().publisher().appliedIndex() >= registeredIndex
                    && partitions().assignments().awaitOpen(hosted, 0)) {
                partitions().recovered();
                opened = true;
                removed.checkDeleted();
                control.ifPresent(port -> port.startHeartbeats(
                        epoch().orElseThrow(), incarnation(), hangs.late().orElseThrow()));
                broker().inService();
            } else {
                after(20_000, () -> awaitOpen(removed));
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts", e);
        }
    }

    private void tick() {
        after(TICK_MICROS, this::tick);
        cluster.archive.ifPresent(archive -> archive.checkUploads(this));
        if (reachesController()) {
            if (epoch != null && opened && !stopping) {
                cluster.controller.heard(this, epoch, broker().publisher().appliedIndex());
            }
            feed.reached(cluster.metadata.length() - 1);
        }
    }

    /// This broker's way to the controller.
    MetadataClient client() {
        return metadata().requests();
    }

    boolean reachesController() {
        return cluster.network.reachesController(number()) && !cluster.metadata.isAway();
    }

    // Its clean end.

    /// Returns once all is closed; the others go on meanwhile.
    ///
    /// @return whether nothing has to be recovered
    boolean stop() {
        control.ifPresent(MetadataPort::drain);
        stopping = true;
        hangs.answer();
        control.ifPresentOrElse(this::leaveAndClose, broker()::close);
        return opened && partitions().closedCleanly();
    }

    /// Gives the calls of clients their grace, as a node's port does.
    private void leaveAndClose(MetadataPort port) {
        var grace = port.liveConfig().started().shutdownGrace();
        broker().drainStreams(grace);
        await(() -> calls.stream().noneMatch(SimCallEnd::servesClient), grace.toMillis());
        // A take can reach a new coordinator after its worker has left. Only this node can give those leases back.
        broker().awaitUnfinished(grace.dividedBy(3));
        port.leaveAround(broker()::close);
    }
}
