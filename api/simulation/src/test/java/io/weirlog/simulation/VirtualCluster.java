package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.weirlog.common.Durability;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.runtime.SimProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/// Simulated nodes with their real controllers, heartbeats and feeds, and the default settings, for a test in
/// [VirtualTime]. Node ids begin at 1. Each node is a broker, and keeps its address across restarts.
public final class VirtualCluster implements AutoCloseable {
    private static final Duration START_OR_STOP_MAX = Duration.ofMinutes(2);
    /// A node behind a cut link never agrees with the others, so the wait for that is short.
    private static final Duration AGREEMENT_MAX = Duration.ofSeconds(3);
    /// The time in which partitions take the roles that the metadata give them, and peers notice a closed port.
    private static final Duration SETTLING = Duration.ofMillis(100);

    final ClusterSim sim;
    private final SimRaft raft;
    private final int clientPort;
    private final Map<Integer, VirtualNode> nodes = new TreeMap<>();
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<Integer, Map<String, String>> ownSettings = new TreeMap<>();
    private FaultyStore store = new FaultyStore();
    private int level = FeatureRange.SUPPORTED.max();
    private boolean isFounded;
    private boolean hasStarted;

    /// Starts no node yet.
    ///
    /// @param controllers nodes 1 to this number vote; others are brokers only
    public VirtualCluster(int nodes, int controllers) {
        this(VirtualRun.running().world, VirtualRun.running().clusters.size(), nodes, controllers);
        VirtualRun.running().clusters.add(this);
    }

    /// @param earlier how many clusters the world has already
    VirtualCluster(SimWorld world, int earlier, int nodes, int controllers) {
        sim = new ClusterSim(
                earlier == 0 ? "" : "c" + earlier + " ", world, plan(nodes), new SimSwitches(), Optional.empty());
        raft = new SimRaft(sim, controllers);
        clientPort = 7171 + 10 * earlier;
        sim.runOn(raft);
        sim.setCalm(true);
        settings.put("cluster.id", "simulated");
        settings.put(
                "controller.quorum",
                raft.voters().stream()
                        .map(voter -> voter.number() + "@" + voter + ":7173:7172")
                        .collect(Collectors.joining(",")));
    }

    private static SimPlan plan(int nodes) {
        var defaults = SimConfigs.withDefaultTimers(Map.of()).cluster().liveness();
        return new SimPlan(
                Set.of(),
                nodes,
                0,
                3,
                2,
                Durability.FSYNC,
                true,
                0,
                0,
                defaults.sessionTimeoutMillis(),
                0,
                2_000,
                0,
                1,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    /// Three running nodes that all vote, and a topic that all of them replicate.
    public static VirtualCluster ofThree(String topic, int partitions) {
        var cluster = new VirtualCluster(3, 3).startAll();
        cluster.createTopic(topic, partitions);
        return cluster;
    }

    /// A setting of all nodes that are started from now on.
    public VirtualCluster with(ConfigKey<?> key, String value) {
        settings.put(key.name(), value);
        return this;
    }

    /// A setting of one node, from when it is started next.
    public VirtualCluster with(int id, ConfigKey<?> key, String value) {
        ownSettings.computeIfAbsent(id, _ -> new TreeMap<>()).put(key.name(), value);
        return this;
    }

    /// Gives the nodes that are started from now on an archive in this store, which clusters may share.
    public VirtualCluster withArchive(FaultyStore archive) {
        store = archive;
        settings.put("archive.url", "s3://simulated");
        settings.put("archive.s3.credentials.source", "environment");
        settings.put("archive.cache.dir", "/cache");
        return this;
    }

    /// The heap and the limit of open files that one node's account has, from when it is started next.
    public VirtualCluster withLimits(int id, long heapBytes, long filesMax) {
        sim.node(id).heapBytes = heapBytes;
        sim.node(id).filesMax = filesMax;
        return this;
    }

    /// The feature level at the first start, in place of the highest. Brokers know none below the floor.
    public VirtualCluster withFeatureLevel(int first) {
        level = first;
        return this;
    }

    public NodeConfig config(int id) {
        var keys = new TreeMap<>(settings);
        keys.put("node.id", Integer.toString(id));
        keys.put("roles", id <= raft.voters().size() ? "broker,controller" : "broker");
        keys.putAll(ownSettings.getOrDefault(id, Map.of()));
        return SimConfigs.withDefaultTimers(keys);
    }

    public VirtualCluster startAll() {
        start(IntStream.rangeClosed(1, sim.nodes().size()).toArray());
        return this;
    }

    /// Starts these nodes at the same time. Returns when they serve, and all nodes know that.
    public void start(int... ids) {
        var starting = IntStream.of(ids).mapToObj(sim::node).toList();
        if (!isFounded) {
            found(starting);
        }
        if (!hasStarted) {
            hasStarted = true;
            raft.start();
        }
        for (var node : starting) {
            if (node.isRunning()) {
                throw new AssertionError(node + " runs already");
            }
            configure(node);
            outside(node::start);
            nodes.put(node.number(), new VirtualNode(node, node.life().orElseThrow(), this::awaitServing));
        }
        var started = IntStream.of(ids).mapToObj(this::node).toList();
        await(starting + " do not serve", () -> started.stream().allMatch(VirtualCluster::serves));
        for (var node : started) {
            var stored = CompletableFuture.runAsync(node.life.control().orElseThrow()::storeDefaults, node.life::spawn);
            await("the defaults are not stored", stored::isDone);
        }
        awaitServing();
    }

    private void configure(SimNode node) {
        node.configure(new SimNode.Setup(config(node.number()), store, clientPort));
    }

    /// Writes the metadata that the first nodes of a new cluster agree on.
    void found(List<SimNode> first) {
        isFounded = true;
        first.forEach(this::configure);
        for (var voter : raft.voters()) {
            var endpoints = Map.of(
                    ListenerNames.INTERNAL,
                    new Endpoint(voter.toString(), 7172),
                    "raft",
                    new Endpoint(voter.toString(), 7173));
            sim.metadata.setUp(new MetadataCommand.RegisterController(
                    sim.metadata.newRequest(),
                    voter.id(),
                    new UUID(voter.number(), 0),
                    endpoints,
                    FeatureRange.SUPPORTED));
        }
        new SimSetUp(sim).registerBrokers(first, level);
    }

    private static boolean serves(VirtualNode node) {
        return node.life.isOpen()
                && node.image()
                        .broker(node.life.id())
                        .filter(own -> !own.fenced())
                        .isPresent();
    }

    /// Waits until the running nodes have applied all metadata, and their partitions have taken their roles.
    public void awaitServing() {
        var index = sim.metadata.latest().index();
        SimProcess.current()
                .awaitNanos(
                        () -> nodes.values().stream()
                                .allMatch(node -> node.life.broker().publisher().appliedIndex() >= index),
                        AGREEMENT_MAX.toNanos());
        runFor(SETTLING);
    }

    /// Stops a node as planned: it hands over what it leads, and closes its logs cleanly.
    public void stop(int id) {
        node(id).disconnect();
        stopBeforeItsClients(id);
    }

    /// As [#stop], but the node closes before its clients do.
    public void stopBeforeItsClients(int id) {
        end(id, sim.node(id)::stopCleanly);
        awaitServing();
    }

    /// Ends the node's process at once. Its disk keeps all that was written.
    public void kill(int id) {
        end(id, sim.node(id)::kill);
    }

    /// Cuts the node's power, so its disk may lose what was not synced.
    public void crash(int id) {
        end(id, sim.node(id)::crash);
    }

    private void end(int id, Runnable how) {
        var ending = node(id);
        sim.node(id).stayAway(true);
        outside(how);
        await("node " + id + " does not stop", () -> !sim.node(id).isRunning());
        nodes.remove(id);
        runFor(SETTLING);
        ending.disconnect();
    }

    public void restart(int id) {
        stop(id);
        start(id);
    }

    /// Gives a stopped node an empty disk.
    public void wipe(int id) {
        sim.node(id).wipe();
    }

    /// Makes the node's process stand still until [#resume].
    public void pause(int id) {
        sim.node(id).pause();
    }

    public void resume(int id) {
        outside(sim.node(id)::resume);
    }

    /// Makes the connections from one node to another silent, in both directions. Clients still reach both nodes.
    public void cut(int caller, int callee) {
        sim.network.silence(caller, callee);
    }

    public void heal(int caller, int callee) {
        outside(() -> sim.network.heal(caller, callee));
    }

    public void healAll() {
        outside(sim.network::healAll);
    }

    /// Returns the means to fill the node's account.
    public Ballast ballast(int id) {
        return sim.node(id).ballast;
    }

    /// Returns how often a gRPC method was called in all clusters of the test, by clients or by nodes.
    public long calls(String method) {
        return sim.world.coverage().getOrDefault("call: " + method, 0L);
    }

    /// Moves the node's time of day, backwards if negative.
    public void stepClock(int id, Duration step) {
        sim.node(id).stepClock(step.toMillis());
    }

    /// Lets virtual time pass.
    public void runFor(Duration time) {
        SimProcess.current().sleep(TimeUnit.MICROSECONDS.convert(time));
    }

    /// Runs a program whose messages each take this much longer, and waits for its end.
    public void runAtDistance(Duration latency, Executable program) {
        var distant = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withOption(SimCallEnd.LATENCY, () -> latency.toNanos() / 1_000));
            }
        };
        var process = new VirtualProcess(VirtualRun.running(), "distant program", (_, _) -> distant);
        CompletableFuture.runAsync(() -> assertDoesNotThrow(program), process::spawn)
                .join();
    }

    public VirtualNode node(int id) {
        var node = nodes.get(id);
        if (node == null) {
            throw new AssertionError("node " + id + " does not run");
        }
        return node;
    }

    /// The node's disk, also while it is stopped. The end of a life replaces the object.
    public FaultyStorage disk(int id) {
        return sim.node(id).disk();
    }

    /// Tells the node how many bytes its disk has free, also in its later lives.
    public void reportFreeBytes(int id, LongSupplier bytes) {
        sim.disks.report(id, bytes);
    }

    /// Gives a node a second data directory on its [#disk], before its first start.
    public Path addDataDirectory(int id) {
        return sim.node(id).keepTwoFolders();
    }

    /// The folder on [#disk] that has the partitions.
    public Path dataDirectory(int id) {
        return sim.node(id).folders().getFirst();
    }

    /// The client addresses of the running nodes, in the order of their ids.
    public String[] clientAddresses() {
        return nodes.values().stream().map(VirtualNode::clientAddress).toArray(String[]::new);
    }

    public Set<Integer> stoppedNodes() {
        return sim.nodes().stream()
                .filter(node -> !node.isRunning())
                .map(SimNode::number)
                .collect(Collectors.toSet());
    }

    /// Creates a topic with a replica on every node.
    public void createTopic(String topic, int partitions) {
        var _ = node(1).admin()
                .createTopic(
                        SomeRequests.topicRequest(topic, partitions, sim.nodes().size()));
        awaitServing();
    }

    /// Runs an action as an event of its own: a node's wait must not run other events within a thread of the test.
    private void outside(Runnable action) {
        var done = new CompletableFuture<Void>();
        sim.world.after(0, () -> {
            action.run();
            done.complete(null);
        });
        SimProcess.current().awaitNanos(done::isDone, START_OR_STOP_MAX.toNanos());
    }

    private static void await(String failure, BooleanSupplier condition) {
        if (!SimProcess.current().awaitNanos(condition, START_OR_STOP_MAX.toNanos())) {
            throw new AssertionError(failure + " within " + START_OR_STOP_MAX.toSeconds() + " virtual seconds");
        }
    }

    /// Kills the nodes that still run.
    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::kill);
    }

    /// Lets go of what would outlive the simulation: the meters of the JVM listen to its collector.
    void release() {
        sim.nodes().forEach(node -> node.life().flatMap(SimLife::control).ifPresent(port -> port.meters.close()));
    }
}
