package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/// Sends single requests to Kafka's brokers, for answers that Kafka's clients do not pass on as they are.
final class BrokerRequests implements AutoCloseable {
    private final ManualMetadataUpdater nodes = new ManualMetadataUpdater();
    private final Metrics metrics = new Metrics();
    private final NetworkClient network;
    private final int timeoutMillis;

    /// @param subject the prefix of the client's log lines
    BrokerRequests(AdminClientConfig config, String subject) {
        this.timeoutMillis = config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
        this.network = ClientUtils.createNetworkClient(
                config,
                config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                metrics,
                "migrate",
                new LogContext("[" + subject + "] "),
                new ApiVersions(),
                Time.SYSTEM,
                1,
                timeoutMillis,
                null,
                nodes,
                new DefaultHostResolver(),
                null,
                null);
    }

    /// Waits for the answer, at most `request.timeout.ms` after the connection is made.
    <T extends AbstractResponse> T send(Node node, AbstractRequest.Builder<?> request, Class<T> type)
            throws IOException {
        nodes.setNodes(List.of(node));
        if (!NetworkClientUtils.awaitReady(network, node, Time.SYSTEM, timeoutMillis)) {
            throw new IOException("no connection to " + node + " within " + timeoutMillis + " ms");
        }
        var answer = NetworkClientUtils.sendAndReceive(
                        network,
                        network.newClientRequest(node.idString(), request, System.currentTimeMillis(), true),
                        Time.SYSTEM)
                .responseBody();
        if (!type.isInstance(answer)) {
            throw new IOException(node + " does not answer a " + request.apiKey().name + " request");
        }
        return type.cast(answer);
    }

    /// Asks any broker for a coordinator.
    Node coordinator(Node broker, FindCoordinatorRequest.CoordinatorType type, String key) throws IOException {
        var query = new FindCoordinatorRequestData().setKeyType(type.id()).setKey(key);
        var found = send(broker, new FindCoordinatorRequest.Builder(query), FindCoordinatorResponse.class)
                .coordinators()
                .getFirst();
        Errors.forCode(found.errorCode()).maybeThrow();
        return new Node(found.nodeId(), found.host(), found.port());
    }

    @Override
    public void close() {
        network.close();
        metrics.close();
    }
}
