package io.weirlog.server.listener;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.group.LocalGroups;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.ClientThreads;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ProducerIds;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.quota.ConnectionQuotas;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.tls.ListenerTls;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.server.transaction.LocalTransactions;
import io.weirlog.tls.TlsFileException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLException;

/// The parts of a broker that a [ClientPort] may use. They stay valid until the listener has closed.
///
/// @param listener the name of the endpoints that clients of this port are sent to, in the registrations of brokers
/// @param topics the newest metadata, with the endpoints of all brokers
public record ServedBroker(
        String listener,
        LiveConfig liveConfig,
        NodeFacts facts,
        TopicLookup topics,
        Entries entries,
        Bounds bounds,
        Authenticator authenticator,
        Authorizer authorizer,
        Dependencies dependencies) {
    /// Returns a copy for another of the protocol's listeners.
    public ServedBroker at(String otherListener) {
        return new ServedBroker(
                otherListener, liveConfig, facts, topics, entries, bounds, authenticator, authorizer, dependencies);
    }

    /// Returns the current configuration. Keys that change at run time must be read again for each use.
    public NodeConfig config() {
        return liveConfig.current();
    }

    public ListenerConfig listenerConfig() {
        return ListenerConfig.of(config()).stream()
                .filter(one -> one.endpoint().equals(listener))
                .findFirst()
                .orElseThrow();
    }

    /// Opens the listener's TLS setup. Call it once.
    public ListenerTls tls() throws ClientPort.SetupException {
        try {
            return dependencies.tls().listener(listenerConfig());
        } catch (TlsFileException | SSLException e) {
            throw new ClientPort.SetupException("TLS", e);
        }
    }

    /// Returns the throttle, which decides how long a client's next request has to wait.
    public Throttle throttle() {
        return bounds.throttle();
    }

    /// The broker's operations for clients of any protocol.
    ///
    /// @param services an in-process channel to the gRPC services, for administration
    /// @param producerIds allocates producer ids that are unique in the cluster
    /// @param partitions notifies readers of new records
    /// @param groups the groups that this broker coordinates
    /// @param transactions the transactions that this broker coordinates
    /// @param queues the queues of the whole cluster
    public record Entries(
            Channel services,
            ProducerIds producerIds,
            BatchAppends appends,
            PartitionReads reads,
            ReplicaManager partitions,
            LocalGroups groups,
            LocalTransactions transactions,
            Queues queues) {
        /// Returns a channel that calls the gRPC services on behalf of the client.
        public Channel servicesFor(ClientIdentity client) {
            return ClientInterceptors.intercept(services, RequestOrigin.onBehalfOf(client));
        }
    }

    /// The limits that the clients of all listeners share.
    ///
    /// @param connections each connection is counted here before anything is read of it
    /// @param requests the memory that this protocol's requests hold from their first byte to their answer
    /// @param appends the memory that unanswered batches hold
    /// @param throttle charged with what each client sends and gets
    /// @param users each connection is counted here once its user is known
    public record Bounds(
            ClientConnections connections,
            RequestMemory requests,
            RequestMemory appends,
            Throttle throttle,
            ConnectionQuotas users) {}

    /// @param executor runs tasks that may block
    /// @param timers for short tasks that do not block
    /// @param requests measures client requests
    /// @param network the threads of connections
    /// @param tls secures connections, with certificates that are read again when they change
    public record Dependencies(
            Executor executor,
            ScheduledExecutorService timers,
            ReplicationClock clock,
            MeterRegistry meters,
            RequestMonitor requests,
            ClientThreads network,
            NodeTls tls) {}
}
