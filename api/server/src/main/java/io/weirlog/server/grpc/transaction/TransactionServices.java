package io.weirlog.server.grpc.transaction;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.weirlog.coordinator.transaction.TransactionConfig;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Timers;
import io.weirlog.server.backup.CommitSnapshots;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.CoordinatorPartitions;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.ProducerIds;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.transaction.AtomicWrites;
import io.weirlog.server.transaction.CommitPauses;
import io.weirlog.server.transaction.LocalMarkers;
import io.weirlog.server.transaction.LocalTransactions;
import io.weirlog.server.transaction.LostMarkerCalls;
import io.weirlog.server.transaction.LostMarkers;
import io.weirlog.server.transaction.MarkerWriter;
import io.weirlog.server.transaction.PartitionConfirmations;
import io.weirlog.server.transaction.RelayedMarkers;
import io.weirlog.server.transaction.Tickets;
import io.weirlog.server.transaction.TransactionKind;
import io.weirlog.server.transaction.TransactionListing;
import io.weirlog.server.transaction.TransactionsTopic;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/// Wires transactions: this broker's coordinators, their marker writer, the routes to other coordinators, and the
/// services in front of them.
public final class TransactionServices implements AutoCloseable {
    private final ScheduledExecutorService timers = Timers.named("weirlog-transactions-timer");
    private final TopicLookup topics;
    private final AtomicWrites writes;
    private final LocalMarkers markers;
    private final Coordinators<TransactionRequest, TransactionReply> coordinators;
    private final CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private final TransactionListing listing;
    private final LocalTransactions local;
    private final PartitionConfirmations confirmations;
    private final LostMarkerCalls lostMarkerCalls;
    private final LostMarkers lostMarkers;

    /// @param log receives the markers that this broker writes
    /// @param executor runs blocking tasks
    public TransactionServices(
            TopicLookup topics,
            ReplicaManager partitions,
            LocalMarkers.Log log,
            ProducerIds producerIds,
            MetadataClient metadata,
            TopicOpenings openings,
            Relay relay,
            Executor executor,
            NodeConfig.Coordination config) {
        this.topics = topics;
        this.markers = new LocalMarkers(log);
        var leaders = new RelayedMarkers(topics, markers, relay, metadata);
        this.coordinators = new Coordinators<>(
                topics.self(),
                new TransactionKind(
                        config(config), producerIds::nextForTransactions, new MarkerWriter(leaders, executor, timers)),
                new Coordinators.Dependencies(
                        CoordinatorPartitions.of(partitions),
                        executor,
                        timers,
                        partitions.account(),
                        topics::image,
                        topics::surelyNewest));
        var creation = new TopicCreation(TransactionsTopic.TOPIC, topics, metadata, openings::await, executor);
        this.calls = new CoordinatorCalls<>(topics, coordinators, creation, relay, RelayedRpc.TRANSACTIONS, executor);
        this.writes = new AtomicWrites(topics, calls, relay, executor);
        this.listing = new TransactionListing(topics, coordinators, relay);
        this.local = new LocalTransactions(coordinators, creation::attempt);
        this.confirmations = new PartitionConfirmations(topics, calls, executor);
        this.lostMarkerCalls = new LostMarkerCalls(topics, partitions, coordinators, relay);
        this.lostMarkers = new LostMarkers(topics, lostMarkerCalls, leaders, executor);
    }

    private static TransactionConfig config(NodeConfig.Coordination config) {
        var transactions = config.transactions();
        return TransactionConfig.of(
                config.memoryBytesPerKind() / TransactionsTopic.TOPIC.partitions(),
                transactions.timeoutMillisMax(),
                transactions.idleMillisMin(),
                transactions.idleMillisMax());
    }

    /// Returns this broker's coordinators, which follow the partition leadership in the metadata.
    public Coordinators<TransactionRequest, TransactionReply> coordinators() {
        return coordinators;
    }

    /// Returns the access to transactions for callers in this process.
    public LocalTransactions local() {
        return local;
    }

    /// Returns the check by which partition leaders confirm that a transaction is open.
    public OpenTransactions open() {
        return confirmations;
    }

    /// Returns the atomic writes that other services use.
    public AtomicWrites writes() {
        return writes;
    }

    /// Creates the service for clients.
    ///
    /// @param logs receives the records and offsets of atomic writes
    /// @param memory bounds the requests whose writes have not begun yet
    public TransactionApi api(AtomicWrites.Logs logs, Tickets tickets, RequestMemory memory) {
        return new TransactionApi(topics, calls, listing, writes, logs, tickets, lostMarkers, memory);
    }

    /// Returns the services that other brokers call.
    public List<ServerServiceDefinition> relayedDefinitions() {
        return new TransactionCoordinatorApi(calls, listing, markers, lostMarkerCalls, pauses()).definitions();
    }

    private CommitPauses pauses() {
        return new CommitPauses(topics, lostMarkerCalls, coordinators);
    }

    /// Creates the service for a mirror.
    ///
    /// @param local a channel to this broker that bypasses authorization
    public MirrorApi mirrorApi(Channel local, ReplicaManager partitions, Executor executor) {
        return new MirrorApi(
                topics, new CommitSnapshots(topics, pauses(), local), partitions, lostMarkerCalls, executor);
    }

    @Override
    public void close() {
        coordinators.close();
        timers.shutdownNow();
    }
}
