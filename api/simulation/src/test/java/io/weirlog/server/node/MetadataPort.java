package io.weirlog.server.node;

import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.controller.BrokerLiveness;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.quorum.ProposingClient;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.balance.Rebalancer;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.BrokerLifecycleManager;
import io.weirlog.server.controller.Controller;
import io.weirlog.server.controller.ControllerApi;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.controller.FeedServer;
import io.weirlog.server.controller.IndexWaiters;
import io.weirlog.server.controller.InternalTopicMaintenance;
import io.weirlog.server.controller.MetadataBarrier;
import io.weirlog.server.controller.ProposalRouter;
import io.weirlog.server.controller.ReadYourWritesClient;
import io.weirlog.server.controller.RemoteFeed;
import io.weirlog.server.grpc.admin.QuorumApi;
import io.weirlog.server.metrics.ClusterMeters;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.recovery.EraGate;
import io.weirlog.server.recovery.LogReviewer;
import io.weirlog.server.settings.DefaultsProposer;
import io.weirlog.server.settings.LocalSettings;
import io.weirlog.server.settings.SettingChecks;
import io.weirlog.server.status.LogProbes;
import io.weirlog.server.status.LogReports;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.simulation.SimMember;
import io.weirlog.simulation.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Wires the product's controller, heartbeats, proposals and feeds as [NodeMetadata] does, on a model of Raft. It
/// leaves out what needs Ratis or files.
public final class MetadataPort implements BrokerMetadata {
    private static final Duration STEP_MAX = Duration.ofSeconds(2);

    public final NodeIdentity identity;
    public final NodeMeters meters;

    private final SimMember member;
    private final LiveConfig config;
    private final NodeTls tls = NodeTls.off(new SimpleMeterRegistry());
    private final NodeConnections connections;
    private final Controllers controllers;
    private final MetadataClient client;
    private final MetadataBarrier newest;
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final Optional<DefaultsProposer> defaults;
    private Optional<BrokerLifecycleManager> heartbeats = Optional.empty();

    @SuppressWarnings("NullAway") // The calls of the quorum are redirected, so none exists.
    public MetadataPort(
            NodeConfig node,
            SimMember member,
            Map<BrokerId, Endpoint> voters,
            Executor executor,
            ReplicationClock machine) {
        var feed = member.feed();
        this.member = member;
        identity = new NodeIdentity("simulated", node.nodeId(), feed::image);
        config = new LiveConfig(node, machine);
        meters = new NodeMeters(node.nodeId());
        var _ = new ClusterMeters(meters.registry(), feed::image);
        connections = new NodeConnections(tls, executor);
        var own = Optional.of(member)
                .filter(SimMember::isVoter)
                .map(_ -> new LocalQuorumMember(node.nodeId(), null, new DiskWatch(Integer.MAX_VALUE, 0)));
        controllers = new Controllers(node.nodeId(), voters, own.map(voter -> (Supplier<QuorumRole>) voter::role));
        var _ = config.follow(feed);
        var _ = connections.follow(feed);
        var controller = new CompletableFuture<Submitter>();
        var router = new ProposalRouter(
                identity,
                controllers,
                connections,
                own.map(_ -> command -> controller.join().submit(command)));
        var waiters = new IndexWaiters(executor);
        var _ = feed.subscribe(waiters);
        newest = new MetadataBarrier(identity, controllers, connections, waiters, own.map(_ ->
                (Supplier<CompletableFuture<Long>>) member::newestIndex));
        client = new ReadYourWritesClient(
                new ProposingClient(router, NodeMetadata.PROPOSAL_MAX, executor),
                waiters,
                () -> feed.image().featureLevel());
        defaults = DefaultsProposer.start(config, feed, newest::reached, client);
        if (own.isPresent()) {
            controller.complete(startController(own.get(), router, executor));
        } else {
            var _ = new RemoteFeed(identity, controllers, connections, feed);
        }
    }

    private Controller startController(LocalQuorumMember own, ProposalRouter router, Executor executor) {
        var feed = member.feed();
        var cluster = config.started().cluster();
        var gate = new EraGate(member::role, member::submit, feed::image, _ -> true);
        var controller = new Controller(
                member::role,
                member::formerLeader,
                gate,
                feed,
                new BrokerLiveness.Times(
                        cluster.liveness().sessionTimeoutMillis(),
                        cluster.liveness().brokenStreamGraceMillis(),
                        NodeMetadata.EAGER_HEARTBEAT_MILLIS),
                cluster.balance(),
                new LogReports(identity, connections, executor)::of,
                config.clock());
        controller.onUnreachable(this::unreachable);
        member.onRoleChange(() -> {
            controller.roleChanged();
            controllers.roleChanged();
        });
        config.watch(now -> controller.reconfigure(now.cluster().balance()));
        var _ = new InternalTopicMaintenance(
                member::role, gate, feed, config.started().coordination().topicCheckInterval());
        var fanOut = new BrokerFanOut(identity, connections, executor);
        var _ = new Rebalancer(member::role, gate, feed, new BalanceCalls(identity, fanOut), config);
        var probes = new LogProbes(identity, fanOut);
        var _ = new LogReviewer(member::role, gate, feed::image, probes);
        var feeds = new FeedServer(feed, () -> NodeMetadata.hearsFromActive(own.role()));
        var _ = Scheduler.every(
                Duration.ofMillis(DiskWatch.TICK_MILLIS),
                Timers.named("weirlog-disk-watchdog"),
                "quorum-member",
                () -> own.look(silent -> new RemoteFeed(identity, controllers, connections, feed, silent)));
        services.add(
                new ControllerApi(identity, controllers, controller, router, feeds, member::newestIndex).bindService());
        return controller;
    }

    /// Returns the controller's services for other nodes.
    public List<ServerServiceDefinition> services() {
        return services;
    }

    public void startHeartbeats(BrokerEpoch epoch, UUID incarnation, BrokerLifecycleManager.Subject subject) {
        heartbeats = Optional.of(
                new BrokerLifecycleManager(identity, controllers, connections, epoch, incarnation, subject));
    }

    /// Stores the node's defaults for the cluster, as a starting node does.
    public void storeDefaults() {
        defaults.ifPresent(DefaultsProposer::check);
    }

    /// Hands over the lead of the quorum and of the partitions, as [NodeBroker#drain] does.
    public void drain() {
        unreachable();
        SimProcess.current()
                .awaitNanos(
                        () -> !member.isVoter() || !(member.role() instanceof QuorumRole.Active), STEP_MAX.toNanos());
        try {
            var _ = heartbeats.orElseThrow().drain(config.started().shutdownGrace());
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts", e);
        }
    }

    /// Leaves service before or after the broker closes, as [NodeBroker#close] does.
    public void leaveAround(Runnable close) {
        var self = Optional.of(identity.nodeId());
        if (feed().image().partitions(each -> each.leader().equals(self)).isEmpty()) {
            leave();
            close.run();
        } else {
            close.run();
            leave();
        }
    }

    private void leave() {
        try {
            var _ = heartbeats.orElseThrow().stopped(STEP_MAX);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts", e);
        }
    }

    @Override
    public MetadataFeed feed() {
        return member.feed();
    }

    @Override
    public MetadataClient client() {
        return client;
    }

    @Override
    public MetadataClient requests() {
        return client;
    }

    @Override
    public CompletableFuture<Void> caughtUp() {
        return newest.reached();
    }

    @Override
    public LiveConfig liveConfig() {
        return config;
    }

    @Override
    public LocalSettings settings() {
        return new LocalSettings(
                identity, config, feed()::image, new SettingChecks.Machine(_ -> Long.MAX_VALUE, OptionalLong::empty));
    }

    @Override
    public QuorumApi quorumService() {
        return new QuorumApi(identity.nodeId(), Optional.empty(), feed()::image, client, Optional::empty);
    }

    @Override
    public Controllers controllers() {
        return controllers;
    }

    @Override
    public void unreachable() {
        if (member.isVoter()) {
            member.handOver();
        }
    }

    @Override
    public NodeConnections connections() {
        return connections;
    }

    @Override
    public NodeTls tls() {
        return tls;
    }
}
