package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.server.listener.ServedBroker;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterResponse;

/// Lists the brokers. It needs no permission beyond a login, since every client needs the brokers.
public final class DescribeClusterHandler
        extends BrokerHandler<DescribeClusterRequestData, DescribeClusterResponseData> {
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    public DescribeClusterHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_CLUSTER, 0, 2, (data, _) -> new DescribeClusterResponse(data));
        requiresOnlyLogin();
        reportsOperations();
    }

    @Override
    public void filterResponse(
            DescribeClusterResponseData response, DescribeClusterRequestData request, RequestAuthorizer authorizer) {
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(authorizer.clusterOperations());
        }
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeClusterRequestData request, RequestContext context) {
        if (request.endpointType() == CONTROLLERS) {
            throw Errors.MISMATCHED_ENDPOINT_TYPE.exception("this is a broker's port, not a controller's");
        }
        if (request.endpointType() != BROKERS) {
            throw Errors.UNSUPPORTED_ENDPOINT_TYPE.exception("this is a broker's port: it describes only brokers");
        }
        var answer = new DescribeClusterResponseData()
                .setClusterId(broker.facts().clusterId())
                .setControllerId(topics.self().value());
        for (var node : topics.image().brokers()) {
            var endpoint = cluster.endpoint(node.id()).filter(_ -> !node.fenced() || request.includeFencedBrokers());
            endpoint.ifPresent(known -> answer.brokers()
                    .add(new DescribeClusterBroker()
                            .setBrokerId(node.id().value())
                            .setHost(known.host())
                            .setPort(known.port())
                            .setRack(node.rack().orElse(null))
                            .setIsFenced(node.fenced())));
        }
        return Reply.now(answer);
    }
}
