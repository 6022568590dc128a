package io.weirlog.server.node;

import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.v1.AddControllerRequest;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the quorum to add this controller as a voter, because its own configuration lists it as one.
record VoterAutoJoin(NodeConfig config, NodeConnections connections) {
    private static final Logger LOG = LoggerFactory.getLogger(VoterAutoJoin.class);
    private static final long ANSWER_SECONDS_MAX = 30;

    /// Asks the other controllers in turn until one adds this node. The caller retries until the node is a voter.
    ///
    /// @return whether the quorum now has a voter with this node's id and address
    boolean attempt() {
        var own = config.cluster().controller(config.nodeId()).orElseThrow();
        var request = AddControllerRequest.newBuilder()
                .setNodeId(config.nodeId().value())
                .setAddress(new Endpoint(own.host(), own.raftPort()).toString())
                .build();
        for (var other : config.cluster().controllers()) {
            if (other.id().equals(config.nodeId())) {
                continue;
            }
            var address = new Endpoint(other.host(), other.internalPort());
            connections.retryNow(address);
            try {
                var added = QuorumServiceGrpc.newBlockingStub(connections.channel(address))
                        .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                        .addController(request);
                LOG.info("this node was added to the controllers: {}", added.getVoterNodeIdsList());
                return true;
            } catch (StatusRuntimeException e) {
                LOG.info(
                        "controller {} does not add this one: {}",
                        other.id(),
                        Problems.fromThrowable(e).getMessage());
            }
        }
        return false;
    }
}
