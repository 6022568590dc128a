package io.weirlog.server.node;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.internal.v1.SetupReport;
import io.weirlog.memory.HeapAccount;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.archive.ArchiveLag;
import io.weirlog.server.group.CoordinatorPort;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.metrics.BrokerMeters;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.metrics.ReplicationMeters;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.partition.DiskReserve;
import io.weirlog.server.peer.BrokerLinks;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.recovery.BrokerRecovery;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.TokenFiles;
import io.weirlog.server.status.NodeApi;
import io.weirlog.server.transaction.LocalMarkers;
import io.weirlog.server.transaction.LocalTransactions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/// The simulator's way into [BrokerServices]. It leaves out [ClientPorts], and with it TLS, logins, the enforcement of
/// rate quotas and the Kafka port.
public final class BrokerPort {
    private final BrokerServices services;
    private final List<ServerServiceDefinition> forClients;
    private final List<ServerServiceDefinition> forNodes;

    public BrokerPort(
            NodeIdentity identity,
            BrokerMetadata metadata,
            Optional<NodeMeters> meters,
            BrokerDevices devices,
            ExecutorService executor,
            HeapAccount account)
            throws NodeStartException {
        var registry = meters.map(NodeMeters::registry).orElseGet(SimpleMeterRegistry::new);
        var clock = metadata.liveConfig().clock();
        var access = AccessControl.open(
                metadata.liveConfig().started().network().auth(),
                TokenFiles.open(Optional.empty(), Optional.empty()),
                metadata.feed(),
                clock,
                registry,
                executor);
        var node = new NodeApi(
                identity,
                metadata.tls(),
                metadata.liveConfig().started(),
                "",
                SetupReport::getDefaultInstance,
                account);
        var memory = new MemoryPlan(metadata.liveConfig().started(), account);
        services = new BrokerServices(
                identity, metadata, devices, new BrokerServices.Dependencies(executor, registry, access, node, memory));
        meters.ifPresent(all -> {
            var _ = new BrokerMeters(registry, partitions(), metadata.feed()::image, publisher()::uncleanElections);
            all.beforeScrape(new ReplicationMeters(
                    registry,
                    partitions(),
                    metadata.liveConfig().started().logs().metricsPerPartition())::refresh);
        });
        forClients = services.forClients().services().stream()
                .map(service -> ServerInterceptors.intercept(service, RequestOrigin.reading()))
                .toList();
        try {
            services.forClients().opened().accept(devices.connect(forClients, executor, services.context.resources));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        forNodes = Stream.concat(
                        services.forNodes().stream(),
                        Stream.of(node.definition(), metadata.settings().definition()))
                .toList();
    }

    public List<ServerServiceDefinition> forClients() {
        return forClients;
    }

    public List<ServerServiceDefinition> forNodes() {
        return forNodes;
    }

    public ReplicaManager partitions() {
        return services.context.partitions;
    }

    public BrokerLinks links() {
        return services.context.links;
    }

    public DiskReserve reserve() {
        return services.context.storage.reserve();
    }

    public BrokerMetadataPublisher publisher() {
        return services.context.publisher;
    }

    public Map<UUID, Long> generations() {
        return services.context.storage.generations();
    }

    public CoordinatorPort groups() {
        return new CoordinatorPort(services.coordinators.groups.coordinators());
    }

    public LocalTransactions transactions() {
        return services.data.transactions.local();
    }

    public LocalMarkers.Log markers() {
        return services.data.markers;
    }

    public List<ArchiveLag> archiveLags() {
        return services.context.storage.archive().orElseThrow().status().lags().get();
    }

    public BrokerRecovery recovery() {
        return services.recovery;
    }

    public void registered(BrokerEpoch epoch) {
        services.registered(epoch);
    }

    public void inService() throws InterruptedException {
        services.inService();
    }

    public void drainStreams(Duration grace) {
        services.context.streams.drain(grace);
    }

    public void awaitUnfinished(Duration waitMax) {
        try {
            services.context.streams.awaitUnfinished(waitMax.toNanos());
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts", e);
        }
    }

    public void close() {
        services.close();
    }
}
