package io.weirlog.server.node;

import io.grpc.ServerServiceDefinition;
import io.weirlog.internal.v1.ClientTroubles;
import io.weirlog.internal.v1.TroubledLink;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.server.MeterSet;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.balance.HealObstacles;
import io.weirlog.server.config.LagDetail;
import io.weirlog.server.delay.DelayMeters;
import io.weirlog.server.explain.TroubleTimes;
import io.weirlog.server.grpc.admin.BrokerWatches;
import io.weirlog.server.grpc.admin.ClusterApi;
import io.weirlog.server.grpc.admin.ExplainApi;
import io.weirlog.server.grpc.admin.RecoveryApi;
import io.weirlog.server.grpc.queue.QueueApi;
import io.weirlog.server.grpc.transaction.TransactionServices;
import io.weirlog.server.health.ClusterStateCollector;
import io.weirlog.server.health.FlappingReplicas;
import io.weirlog.server.health.HoldChecks;
import io.weirlog.server.health.RecoveryPointWatch;
import io.weirlog.server.health.SeparateClusters;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.metrics.TopicRates;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.peer.BrokerLinks;
import io.weirlog.server.queue.QueueMeters;
import io.weirlog.server.quota.ConnectionQuotas;
import io.weirlog.server.quota.Quotas;
import io.weirlog.server.security.OpenPorts;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.BrokerApi;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.BrokerReporter;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.status.ClockWatch;
import io.weirlog.server.status.LocalArchiveRepairs;
import io.weirlog.server.status.LocalLoad;
import io.weirlog.server.status.LocalObservations;
import io.weirlog.server.status.LocalQuotaUse;
import io.weirlog.server.status.NodeApi;
import io.weirlog.server.status.NodeReports;
import io.weirlog.server.status.ReplicaDownloads;
import io.weirlog.server.status.ReplicaReporter;
import io.weirlog.server.status.TopicQuotaMonitor;
import io.weirlog.server.status.UnreadablePartitions;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.server.status.VitalsReader;
import io.weirlog.server.topic.ExpiringRecords;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Wires a broker's measurements, the quotas that rest on them, and its reports about itself and the cluster.
final class StatusServices implements BrokerPart {
    final ClientPorts.Limits limits;
    final BrokerReports reports;
    final BrokerObservations observations;
    final TopicQuotaMonitor topicQuotas;
    final UploadFlushes flushes;
    final TransactionServices transactions;
    final ReplicaDownloads downloads;
    final ExpiringRecords expiring;
    final RecoveryPointWatch recoveryPoint;
    private final FlappingReplicas flapping = new FlappingReplicas(System::nanoTime);
    private final TroubleTimes times;
    private final BrokerLinks links;
    private final BrokerApi forNodes;
    private final List<ServerServiceDefinition> forClients;

    StatusServices(BrokerContext broker, DataServices data, CoordinatorServices coordinators, NodeApi node) {
        var metadata = broker.metadata;
        links = broker.links;
        transactions = data.transactions;
        times = new TroubleTimes(broker.clock);
        startMeters(broker, coordinators);
        limits = limits(broker);
        broker.storage.archive().ifPresent(archive -> archive.countAtRisk(broker.topics::image, coordinators.delayed));
        downloads = new ReplicaDownloads(broker.identity, broker.topics, broker.fanOut, broker.partitions);
        expiring = new ExpiringRecords(
                broker.topics,
                broker.settings,
                broker.partitions,
                broker.storage.archive().map(NodeArchive::store));
        var reporter = reporter(broker, data, coordinators, limits.quotas());
        var own = observe(broker, limits, coordinators);
        reports = new BrokerReports(broker.identity, reporter, broker.fanOut);
        observations = new BrokerObservations(broker.identity, own, broker.fanOut);
        topicQuotas = broker.resources.opened(new TopicQuotaMonitor(
                broker.topics::image, observations, data.storageQuotas, broker.relay.timers(), broker.registry));
        broker.partitions.backfillRoom().obey(topicQuotas::allowsDownload);
        flushes = new UploadFlushes(
                broker.identity,
                broker.topics,
                broker.fanOut,
                broker.storage.archive().map(NodeArchive::uploading));
        forNodes = new BrokerApi(broker.identity, metadata.feed(), broker.publisher, broker.partitions, reporter, own);
        var nodes =
                new NodeReports(broker.identity, node, metadata.controllers(), metadata.connections(), broker.executor);
        broker.resources.opened(new ClockWatch(broker.clock, nodes, broker.topics::image, broker.relay.timers()));
        var quorum = metadata.quorumService();
        var collector = new ClusterStateCollector(
                broker.topics,
                metadata.controllers(),
                new SeparateClusters(metadata.controllers(), metadata.connections()),
                quorum::voters,
                reports,
                nodes,
                flapping,
                times,
                data.storageQuotas,
                new HealObstacles(
                        new BalanceCalls(broker.identity, broker.fanOut), metadata.liveConfig(), broker.executor),
                broker.clock);
        var queues = coordinators.queues.api(
                new QueueApi.Delays(coordinators.movers.puts()::put, observations::delayedCensus));
        var ports = OpenPorts.notices(broker.config);
        var holds = new HoldChecks(coordinators.queues.queues(), collector);
        recoveryPoint = new RecoveryPointWatch(broker.topics::image, broker.clock, broker.executor);
        broker.resources
                .opened(new MeterSet(broker.registry))
                .gauge(
                        "weirlog.cluster.recovery.point.age.seconds",
                        "The age of a standby's recovery point; 0 in a primary",
                        recoveryPoint::ageSeconds);
        var cluster = new ClusterApi(
                broker.facts,
                metadata.requests(),
                collector,
                () -> Stream.of(queues.notices(), holds.notices(), recoveryPoint.notices())
                        .reduce(
                                CompletableFuture.completedFuture(ports),
                                (some, more) -> some.thenCombine(
                                        more,
                                        (first, second) -> Stream.concat(first.stream(), second.stream())
                                                .toList())),
                observations,
                broker.executor);
        var explain = new ExplainApi(
                collector,
                coordinators.groups.api(),
                coordinators.transactionApi,
                queues,
                holds,
                broker.access.fixed());
        var recovery = new RecoveryApi(broker.topics, reports, metadata.requests(), broker.executor);
        forClients = List.of(
                queues.definition(),
                cluster.definition(watches(broker), metadata.liveConfig(), coordinators.queues),
                explain.definition(),
                quorum.definition(),
                recovery.definition());
    }

    private static BrokerWatches watches(BrokerContext broker) {
        var watches =
                new BrokerWatches(broker.config.nodeId(), broker.verdicts, broker.topics::image, broker.streams::later);
        broker.resources.opened(broker.verdicts.subscribe(watches));
        broker.streams.opened(watches);
        return watches;
    }

    private static void startMeters(BrokerContext broker, CoordinatorServices coordinators) {
        var logs = broker.config.logs();
        var timers = broker.relay.timers();
        if (logs.groupLag() != LagDetail.OFF) {
            broker.resources.opened(coordinators.groups.meters(
                    broker.registry, broker.history, logs.groupLag(), logs.groupLagInterval()));
            broker.resources.opened(new QueueMeters(
                    coordinators.queues.coordinators(),
                    broker.topics::image,
                    broker.registry,
                    broker.history,
                    logs.groupLagInterval()));
        }
        var links = broker.resources.opened(new MeterSet(broker.registry));
        links.gauge(
                "weirlog.links.broken",
                "Brokers in service that do not answer the probes of this one",
                () -> broker.links.vitals().getLinksList().stream()
                        .filter(TroubledLink::getBroken)
                        .count());
        links.gauge(
                "weirlog.cluster.brokers.demoted",
                "Brokers that are demoted, because they are slow, flap, or are at one end of a broken link",
                () -> broker.verdicts.current().demoted().size());
        broker.resources.opened(new DelayMeters(coordinators.delayed, broker.registry, timers));
        broker.resources.opened(broker.history.sample(broker.partitions.traffic()::totals, timers));
        broker.monitor.users().forgetIdleOn(timers);
    }

    private static ClientPorts.Limits limits(BrokerContext broker) {
        var configured = broker.config.limits();
        var waiting = new Quotas.Waiting(broker.relay.timers(), broker.executor, broker.memory.of(Pool.THROTTLED));
        var quotas = broker.resources.opened(new Quotas(
                () -> broker.topics.image().access(),
                System::nanoTime,
                broker.registry,
                broker.monitor.users(),
                waiting,
                broker.clock));
        var connections = broker.resources.opened(
                new ClientConnections(broker.account, configured.clients(), broker.registry, broker.clock));
        broker.metadata.liveConfig().watch(now -> {
            broker.monitor.reconfigure(now.limits());
            connections.reconfigure(now.limits().clients());
        });
        var users = new ConnectionQuotas(
                () -> broker.topics.image().access().capacity(),
                broker.monitor.users(),
                broker.account,
                connections::connectionsMax);
        return new ClientPorts.Limits(broker.access, connections, users, quotas, broker.memory);
    }

    private BrokerReporter reporter(
            BrokerContext broker, DataServices data, CoordinatorServices coordinators, Quotas quotas) {
        var groups = coordinators.groups;
        var archive = broker.resources.opened(new ArchiveReporter(
                broker.topics,
                broker.storage.archive().map(NodeArchive::status),
                downloads,
                broker.partitions,
                broker.registry));
        return new BrokerReporter(
                broker.topics,
                broker.partitions,
                broker.storage.reserve(),
                groups.coordinators(),
                new ReplicaReporter.Appends(data.refused, broker.monitor.slowest()),
                () -> ClientTroubles.newBuilder()
                        .addAllLaggingGroups(groups.lagging())
                        .addAllUnreadable(
                                UnreadablePartitions.of(broker.partitions.readFailures(), broker.topics.image()))
                        .addAllThrottled(quotas.throttled())
                        .build(),
                new VitalsReader(
                        broker.registry,
                        broker.topics,
                        broker.partitions,
                        archive,
                        broker.links,
                        coordinators.schemas::vitals));
    }

    private static LocalObservations observe(
            BrokerContext broker, ClientPorts.Limits limits, CoordinatorServices coordinators) {
        var delayed = coordinators.delayed;
        var partitions = broker.partitions;
        var reserve = broker.storage.reserve();
        var timers = broker.relay.timers();
        var rates = broker.resources.opened(new TopicRates(partitions, timers));
        var quotaUse = new LocalQuotaUse(
                broker.config.nodeId(),
                broker.topics::image,
                partitions,
                limits.users()::counts,
                delayed,
                coordinators.schemas::quotaUse);
        var load = broker.resources.opened(new LocalLoad(
                partitions,
                reserve,
                broker.monitor.latencies(),
                broker.metadata.liveConfig(),
                broker.devices::isLate,
                timers));
        return new LocalObservations(
                partitions,
                reserve,
                rates,
                broker.history,
                limits.connections().clients(),
                quotaUse,
                load,
                delayed,
                new LocalArchiveRepairs(broker.storage.archive().flatMap(NodeArchive::verifier)));
    }

    @Override
    public List<ServerServiceDefinition> forClients() {
        return forClients;
    }

    @Override
    public List<ServerServiceDefinition> forNodes() {
        return List.of(forNodes.definition(flushes, downloads, expiring::count), links.definition());
    }

    @Override
    public List<MetadataListener> metadataListeners() {
        return List.of(limits.quotas(), topicQuotas, flapping, times, links);
    }
}
