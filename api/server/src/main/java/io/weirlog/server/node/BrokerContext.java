package io.weirlog.server.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.controller.LinkTimes;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.BuildInfo;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.history.RecentMetrics;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.BrokerLinks;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.peer.Verdicts;
import io.weirlog.server.relay.Relay;
import java.util.concurrent.ExecutorService;

/// The objects that all parts of a broker share.
final class BrokerContext {
    final NodeConfig config;
    final NodeIdentity identity;
    final BrokerMetadata metadata;
    final BrokerDevices devices;
    final BrokerStorage storage;
    final ReplicaManager partitions;
    /// Runs tasks that may block.
    final ExecutorService executor;
    final MeterRegistry registry;
    final AccessControl access;
    final MemoryPlan memory;
    final HeapAccount account;
    final ClusterClock clock;
    /// Closes everything that the parts open, in the reverse order.
    final ResourceStack resources;
    /// Closes right before the storage, so that replicas follow their new leaders while all other parts close.
    final ResourceStack storageSubscription;
    final NodeFacts facts;
    final TopicSettings settings;
    final BrokerMetadataPublisher publisher;
    final TopicLookup topics;
    final OpenStreams streams;
    final Verdicts verdicts;
    final RequestMonitor monitor;
    final Relay relay;
    final TopicOpenings openings;
    final BrokerFanOut fanOut;
    final BrokerLinks links;
    final RecentMetrics history;
    final OwnRoom room;
    /// Proposes the commands of clients that may create partitions.
    final MetadataClient requests;

    BrokerContext(
            NodeIdentity identity,
            BrokerMetadata metadata,
            BrokerDevices devices,
            BrokerServices.Dependencies dependencies,
            ResourceStack resources)
            throws NodeStartException {
        this.identity = identity;
        this.metadata = metadata;
        this.devices = devices;
        this.resources = resources;
        config = metadata.liveConfig().started();
        executor = dependencies.executor();
        registry = dependencies.registry();
        access = dependencies.access();
        memory = dependencies.memory();
        account = memory.account();
        clock = metadata.liveConfig().clock();
        history = new RecentMetrics(clock);
        storage = resources.opened(new BrokerStorage(config, identity, metadata, devices, registry, account));
        storageSubscription = resources.opened(new ResourceStack());
        partitions = storage.partitions();
        settings = new TopicSettings(
                config.logs().producerExpiration(), config.archive().isPresent());
        publisher = new BrokerMetadataPublisher(config.nodeId(), partitions, settings);
        streams = resources.opened(new OpenStreams());
        verdicts = new Verdicts(streams::later);
        facts = new NodeFacts(identity.clusterId(), config.nodeId(), BuildInfo.VERSION, config.limits());
        topics = new TopicLookup(metadata.feed(), config.nodeId(), metadata::caughtUp, executor);
        monitor = resources.opened(new RequestMonitor(config.nodeId(), config.limits(), registry, clock));
        var times = new LinkTimes(config.cluster().liveness().sessionTimeoutMillis());
        relay = resources.opened(new Relay(
                identity,
                new NodeConnections(metadata.tls(), Runnable::run, times.brokenMillis()),
                metadata::internalAddress,
                () -> topics.image().isRehearsing(),
                NodeBroker.answerBytesMax(config.limits()),
                config.limits().relayMaxInFlight(),
                registry));
        resources.opened(relay.follow(metadata.feed()));
        room = new OwnRoom(config.nodeId(), account, metadata.feed(), metadata.client(), relay.timers());
        requests = room.guarding(metadata.requests(), executor);
        openings = new TopicOpenings(identity, metadata.feed(), publisher, metadata.connections(), executor);
        fanOut = new BrokerFanOut(identity, metadata.connections(), executor);
        var padded = resources.opened(new NodeConnections(metadata.tls(), Runnable::run, times.brokenMillis()));
        resources.opened(padded.follow(metadata.feed()));
        links = resources.opened(new BrokerLinks(
                identity,
                new BrokerLinks.Connections(metadata.connections(), relay.connections(), padded, partitions::silenceOf),
                verdicts,
                times,
                relay.timers(),
                metadata::unreachable));
    }
}
