package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.grpc.RehearsalGate;
import io.weirlog.server.grpc.SiteGate;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.grpc.plan.RecordPlans;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.recovery.BrokerRecovery;
import io.weirlog.server.relay.CallerHeader;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.status.NodeApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;

/// A broker without its sockets: the storage, and the four parts that serve it. [NodeBroker] runs it on real devices,
/// and the simulator on faulty ones. So a service that is added to a part is also simulated.
final class BrokerServices implements AutoCloseable {
    final BrokerContext context;
    final DataServices data;
    final BrokerRecovery recovery;
    final CoordinatorServices coordinators;
    private final StatusServices status;
    private final List<BrokerPart> parts;
    private final ResourceStack resources = new ResourceStack();
    private volatile Optional<IsolationWatch> isolation = Optional.empty();

    /// @param executor runs blocking tasks
    record Dependencies(
            ExecutorService executor, MeterRegistry registry, AccessControl access, NodeApi node, MemoryPlan memory) {}

    BrokerServices(NodeIdentity identity, BrokerMetadata metadata, BrokerDevices devices, Dependencies dependencies)
            throws NodeStartException {
        try {
            context = new BrokerContext(identity, metadata, devices, dependencies, resources);
            recovery = new BrokerRecovery(
                    identity.nodeId(),
                    metadata.feed(),
                    metadata.client(),
                    context.partitions,
                    context.relay.timers(),
                    context.executor);
            data = new DataServices(context);
            coordinators = new CoordinatorServices(context, data);
            status = new StatusServices(context, data, coordinators, dependencies.node());
            var backupServices = new ArrayList<>(all(List.of(data, coordinators, status), BrokerPart::forClients));
            backupServices.add(coordinators.queues.backupDefinition());
            var admin = new AdminServices(
                    context,
                    status,
                    backupServices,
                    new BackupContext.Delays(
                            coordinators.movers.puts()::restore, status.observations::takeDelayedCensus),
                    new RecordPlans.Services(data.producer, coordinators.schemas.cache()),
                    coordinators.queues.queues().controls());
            parts = List.of(data, coordinators, status, admin);
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private static <T> List<T> all(List<BrokerPart> parts, Function<BrokerPart, List<T>> items) {
        return parts.stream().map(items).flatMap(List::stream).toList();
    }

    /// Returns the services for clients, without logins, limits and quotas.
    ClientPorts.Offer forClients() {
        var gate = new SiteGate(context.topics::image);
        return new ClientPorts.Offer(
                context.facts,
                context.topics,
                all(parts, BrokerPart::forClients).stream()
                        .map(service -> ServerInterceptors.intercept(service, gate))
                        .toList(),
                context.streams,
                coordinators.queues::calls,
                this::entries);
    }

    private ServedBroker.Entries entries(Channel local) {
        return new ServedBroker.Entries(
                local,
                data.producerIds,
                data.appends,
                new PartitionReads(context.partitions),
                context.partitions,
                coordinators.groups.local(),
                data.transactions.local(),
                coordinators.queues.queues());
    }

    ClientPorts.Limits limits() {
        return status.limits;
    }

    /// Returns the services for the port for nodes, apart from replication.
    List<ServerServiceDefinition> forNodes() {
        var relayed = all(parts, BrokerPart::relayed).stream()
                .map(service -> ServerInterceptors.intercept(
                        service,
                        RehearsalGate.ofRelayed(context.topics::image),
                        CallerHeader.gate(context.identity),
                        RequestOrigin.reading()));
        return Stream.concat(all(parts, BrokerPart::forNodes).stream(), relayed).toList();
    }

    /// Subscribes to the metadata, which opens the partitions, under this incarnation's broker epoch.
    /// [BrokerRecovery#reportAtStart] must have succeeded.
    void registered(BrokerEpoch epoch) {
        context.storage.registered(epoch);
        data.producerIds.registered(epoch);
        var feed = context.metadata.feed();
        // The image is charged before the logs are, which open only if they fit.
        resources.opened(feed.subscribe(context.room));
        resources.opened(feed.subscribe(context.verdicts));
        context.storageSubscription.opened(feed.subscribe(context.publisher));
        resources.opened(feed.subscribe(recovery));
        context.topics.listeners().forEach(listener -> resources.opened(feed.subscribe(listener)));
        all(parts, BrokerPart::metadataListeners).forEach(listener -> resources.opened(feed.subscribe(listener)));
        resources.opened(feed.subscribe(new RoleWatch(context.streams)));
        isolation = Optional.of(resources.opened(new IsolationWatch(context)));
    }

    /// See [IsolationWatch#problem].
    Optional<String> isolation() {
        return isolation.flatMap(IsolationWatch::problem);
    }

    /// Starts the work that needs a broker in service. It may wait for the archive's store.
    void inService() throws InterruptedException {
        var archive = context.storage.archive();
        if (archive.isPresent()) {
            archive.get().watchMarker(context.topics.image());
        }
    }

    @Override
    public void close() {
        resources.close();
    }
}
