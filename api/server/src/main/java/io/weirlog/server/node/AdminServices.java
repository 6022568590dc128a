package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.Gauge;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.Checkpointer;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.balance.EvacuationPlans;
import io.weirlog.server.balance.MoveRate;
import io.weirlog.server.grpc.admin.AccessApi;
import io.weirlog.server.grpc.admin.AdminApi;
import io.weirlog.server.grpc.admin.BalanceApi;
import io.weirlog.server.grpc.admin.CapacityQuotaCalls;
import io.weirlog.server.grpc.admin.DeleteRecordsCalls;
import io.weirlog.server.grpc.admin.RecordSkips;
import io.weirlog.server.grpc.admin.SettingsApi;
import io.weirlog.server.grpc.plan.PlanApi;
import io.weirlog.server.grpc.plan.RecordPlans;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.MetadataPropagation;
import io.weirlog.server.queue.routing.QueueControls;
import io.weirlog.server.replication.LostOffsets;
import io.weirlog.server.restore.BackupApi;
import io.weirlog.server.restore.TrashApi;
import io.weirlog.server.settings.ClusterSettings;
import io.weirlog.server.topic.ArchiveWaits;
import io.weirlog.server.topic.DeletionEstimates;
import io.weirlog.server.topic.PendingSwitchOffs;
import io.weirlog.server.trash.TrashHolders;
import io.weirlog.server.trash.TrashTableRoom;
import io.weirlog.server.trash.TrashWarnings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Wires the administration of topics, balance, settings, access, backups, the trash and a mirror's calls.
final class AdminServices implements BrokerPart {
    private final List<ServerServiceDefinition> forClients;
    private final MoveRate moveRate;
    private final PendingSwitchOffs switchOffs;

    /// @param others the other parts' services that checkpoints, restores and plans call
    AdminServices(
            BrokerContext broker,
            StatusServices status,
            List<ServerServiceDefinition> others,
            BackupContext.Delays delays,
            RecordPlans.Services records,
            QueueControls queues)
            throws NodeStartException {
        var topics = broker.topics;
        var metadata = broker.metadata;
        var executor = broker.executor;
        moveRate = new MoveRate(broker.partitions, metadata.liveConfig());
        switchOffs =
                new PendingSwitchOffs(topics, status.downloads, metadata.requests(), broker.relay.timers(), executor);
        var propagation = new MetadataPropagation(broker.identity, metadata.feed(), metadata.connections(), executor);
        var nodes = new ClusterSettings(broker.identity, metadata.settings(), metadata.connections());
        var capacity = new CapacityQuotaCalls(topics, status.topicQuotas, status.observations);
        var brokers = new BalanceCalls(broker.identity, broker.fanOut);
        var holders = new TrashHolders(broker.identity, broker.fanOut, metadata.connections(), broker.clock);
        var room = new TrashTableRoom(
                topics::image, TrashTableRoom.Calls.of(topics, holders, metadata.requests()), executor);
        var own = List.of(
                topicApi(broker, status, brokers, room).definition(),
                new BalanceApi(topics, metadata.requests(), brokers, status.reports, metadata.liveConfig(), executor)
                        .definition(),
                new SettingsApi(
                                topics,
                                metadata.requests(),
                                metadata.liveConfig(),
                                nodes,
                                propagation,
                                new TrashWarnings(holders),
                                executor)
                        .definition(),
                new AccessApi(topics, metadata.requests(), propagation, broker.access, capacity, executor)
                        .definition());
        var local = connect(broker, Stream.concat(others.stream(), own.stream()).toList());
        status.recoveryPoint.readThrough(local);
        var archive = startCheckpoints(broker, local, delays);
        var backups = new BackupApi(archive, executor);
        // A restore checks its creation against the image, which must show the room that deletions have freed.
        var settled = new TopicLookup(
                metadata.feed(),
                broker.identity.nodeId(),
                () -> metadata.caughtUp().thenCompose(_ -> broker.room.settled()),
                executor);
        settled.listeners()
                .forEach(listener -> broker.resources.opened(metadata.feed().subscribe(listener)));
        var trash = new TrashApi(
                new TrashApi.Parts(
                        settled,
                        broker.requests,
                        broker.openings,
                        local,
                        holders,
                        archive,
                        delays.census(),
                        broker.partitions.account().work()),
                executor);
        var mirror = status.transactions.mirrorApi(local, broker.partitions, executor);
        var served = Stream.concat(
                        own.stream(),
                        Stream.of(backups.definition(status.flushes), trash.definition(), mirror.definition()))
                .toList();
        var plans = new PlanApi(
                new PlanApi.Broker(topics, metadata.liveConfig(), broker.access, status.reports, records, queues),
                Stream.concat(others.stream(), served.stream()).toList(),
                dry -> new AccessApi(topics, dry, propagation, broker.access, capacity, executor).definition());
        forClients =
                Stream.concat(served.stream(), Stream.of(plans.definition())).toList();
    }

    /// @param services have no interceptors: a restore is authorized as a whole, and a checkpoint has no user
    private static Channel connect(BrokerContext broker, List<ServerServiceDefinition> services)
            throws NodeStartException {
        try {
            return broker.storage.devices().connect(services, broker.executor, broker.resources);
        } catch (IOException e) {
            throw new NodeStartException("cannot start the calls of restores: " + e.getMessage(), e);
        }
    }

    private AdminApi topicApi(BrokerContext broker, StatusServices status, BalanceCalls brokers, TrashTableRoom room) {
        return new AdminApi(
                broker.topics,
                broker.requests,
                broker.room,
                broker.openings,
                status.reports,
                status.observations,
                broker.partitions,
                new EvacuationPlans(brokers, broker.metadata.liveConfig(), broker.executor),
                new DeleteRecordsCalls(broker.topics, broker.partitions, broker.executor, Optional.of(broker.relay)),
                new RecordSkips(broker.topics, new LostOffsets(broker.identity, broker.partitions, broker.fanOut)),
                new ArchiveWaits(
                        broker.topics,
                        status.flushes,
                        status.downloads,
                        switchOffs,
                        broker.config.archive().isPresent(),
                        broker.executor),
                new DeletionEstimates(broker.identity, broker.fanOut, status.expiring),
                room,
                () -> broker.metadata.liveConfig().current().newTopics(),
                broker.executor);
    }

    /// Starts the periodic checkpoints, if the broker has an archive.
    private static Optional<BackupContext> startCheckpoints(
            BrokerContext broker, Channel local, BackupContext.Delays delays) {
        var archive = broker.storage.archive();
        if (archive.isEmpty()) {
            return Optional.empty();
        }

        var metadata = broker.requests;
        var context = new BackupContext(
                archive.get().config(),
                archive.get().store(),
                archive.get().ownership(),
                broker.topics,
                metadata,
                broker.openings,
                local,
                archive.get().schemas(),
                delays,
                broker.partitions.account().work());
        var sweeper = archive.get().sweeper();
        var checkpointer = broker.resources.opened(new Checkpointer(
                context, sweeper::sweep, archive.get().sweeps(), broker.partitions.clock()::trustedMillis));
        Gauge.builder("weirlog.archive.checkpoint.age", checkpointer, Checkpointer::ageSeconds)
                .baseUnit("seconds")
                .description("The age of the archive's newest checkpoint, on the brokers that may write one")
                .register(broker.registry);
        return Optional.of(context);
    }

    @Override
    public List<ServerServiceDefinition> forClients() {
        return forClients;
    }

    @Override
    public List<MetadataListener> metadataListeners() {
        return List.of(moveRate, switchOffs);
    }
}
