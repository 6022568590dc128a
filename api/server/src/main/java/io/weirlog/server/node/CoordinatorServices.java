package io.weirlog.server.node;

import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.delay.DelayedCounts;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.group.TransactionEnds;
import io.weirlog.server.grpc.group.GroupServices;
import io.weirlog.server.grpc.queue.QueueServices;
import io.weirlog.server.grpc.schema.SchemaServices;
import io.weirlog.server.grpc.transaction.TransactionApi;
import io.weirlog.server.mover.MoverServices;
import io.weirlog.server.queue.QueueTransactions;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.transaction.ServiceLogs;
import io.weirlog.server.transaction.Tickets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Wires groups, queues, their share in transactions, the movers of delayed jobs and dead letters, and the registry.
final class CoordinatorServices implements BrokerPart {
    final DelayedCounts delayed;
    final GroupServices groups;
    final QueueServices queues;
    final SchemaServices schemas;
    final TransactionApi transactionApi;
    final MoverServices movers;
    private final DataServices data;

    CoordinatorServices(BrokerContext broker, DataServices data) {
        this.data = data;
        var topics = broker.topics;
        delayed = new DelayedCounts(topics::image, broker.storage::freeBytes);
        var metadata = broker.metadata.requests();
        var open = data.transactions.open();
        groups = broker.resources.opened(new GroupServices(
                groups(broker.config),
                topics,
                broker.partitions,
                metadata,
                broker.openings,
                new GroupServices.Remote(broker.relay, data.consumer::offsets),
                broker.executor,
                open));
        queues = broker.resources.opened(new QueueServices(
                broker.metadata.liveConfig(),
                new QueueServices.Broker(
                        topics,
                        broker.partitions,
                        metadata,
                        broker.openings,
                        broker.relay,
                        broker.storage.devices().buffers(),
                        broker.executor),
                data.consumer,
                groups.api(),
                broker.streams,
                data.unread));
        schemas = schemas(broker);
        data.appends.schemas().servedBy(schemas.cache().subjects(), broker.executor);
        var receipts = new QueueTransactions(topics, queues.queues(), queues.coordinators(), open, broker.executor);
        var offsets = new TransactionEnds(groups.coordinators(), broker.topics);
        data.markers.add(
                OffsetsTopic.TOPIC,
                (id, marker, _, deadlineNanos) -> offsets.end(id.partition(), marker, deadlineNanos));
        data.markers.add(QueuesTopic.TOPIC, (id, marker, _, _) -> receipts.end(id, marker));
        var logs = new ServiceLogs(data.producer::append, groups.port(), receipts::hold);
        var tickets = new Tickets(topics, broker.settings, data.transactions.writes(), logs);
        transactionApi = data.transactions.api(logs, tickets, data.memory);
        movers = movers(broker, data, logs, tickets, delayed);
        // Queues and their mover need each other: a dead letter and its settlement share one transaction.
        queues.servedBy(movers.deadLetters(queues.records(), broker.access.authorizer()));
    }

    private static SchemaServices schemas(BrokerContext broker) {
        var parts = new SchemaServices.Broker(
                broker.topics,
                broker.partitions,
                broker.metadata.requests(),
                broker.openings,
                broker.relay,
                broker.executor,
                broker.storage.archive().map(NodeArchive::schemaFolder));
        var services = broker.resources.opened(new SchemaServices(
                broker.config.coordination().schemas(), broker.metadata.liveConfig(), parts, broker.registry));
        broker.storage.archive().ifPresent(archive -> archive.saveSchemasWith(services.archiver()));
        return services;
    }

    private static MoverServices movers(
            BrokerContext broker, DataServices data, ServiceLogs logs, Tickets tickets, DelayedCounts delayed) {
        var dependencies = new MoverServices.Dependencies(
                broker.topics,
                broker.settings,
                broker.partitions,
                data.appends,
                data.transactions.writes(),
                tickets,
                logs,
                logs.withAppends(data.producer::appendAsBroker),
                broker.executor);
        return broker.resources.opened(new MoverServices(dependencies, broker.requests, broker.openings, delayed));
    }

    private static GroupConfig groups(NodeConfig config) {
        var defaults = GroupConfig.DEFAULT;
        var limits = config.coordination().groups();
        return new GroupConfig(
                config.coordination().memoryBytesPerKind(),
                limits.membersMax(),
                limits.sessionMillisMin(),
                limits.sessionMillisMax(),
                defaults.rebalanceMillisMax(),
                defaults.heartbeatMillis(),
                limits.offsetsRetention().stream().mapToLong(Duration::toMillis).findFirst(),
                config.network()
                        .kafka()
                        .map(NodeConfig.KafkaPort::initialRebalanceMillis)
                        .orElse(defaults.initialRebalanceMillis()),
                defaults.blankGroupMillis());
    }

    /// [StatusServices] offers the queues' service, because it asks all brokers for their delayed jobs.
    @Override
    public List<ServerServiceDefinition> forClients() {
        return List.of(
                data.consumer.definition(Optional.of(groups.port())),
                groups.api().definition(),
                transactionApi.definition(),
                schemas.definition());
    }

    @Override
    public List<ServerServiceDefinition> relayed() {
        return Stream.concat(
                        Stream.of(groups.api().relayedDefinition(), schemas.relayedDefinition()),
                        queues.relayedDefinitions().stream())
                .toList();
    }

    @Override
    public List<MetadataListener> metadataListeners() {
        var listeners = new ArrayList<MetadataListener>();
        listeners.add(groups.coordinators());
        listeners.addAll(queues.listeners());
        listeners.addAll(schemas.listeners());
        listeners.add(movers.follower());
        return listeners;
    }
}
