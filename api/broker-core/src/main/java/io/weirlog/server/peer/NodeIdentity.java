package io.weirlog.server.peer;

import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.Caller;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// This node's identity in the cluster. Calls between nodes name the caller and the intended recipient, so an address
/// that leads to the wrong node or cluster does no harm.
///
/// @param metadata supplies this node's newest metadata, whose history position outgoing calls carry
public record NodeIdentity(String clusterId, BrokerId nodeId, Supplier<MetadataImage> metadata) {
    /// A node without metadata.
    public NodeIdentity(String clusterId, BrokerId nodeId) {
        this(clusterId, nodeId, () -> MetadataImage.EMPTY);
    }

    /// Compares the caller's metadata position with this node's history. A missing position counts as contained.
    public MetadataLineage.Relation relationTo(Caller caller) {
        return HistoryPosition.parse(caller.getHistoryPosition())
                .map(metadata.get()::relationTo)
                .orElse(MetadataLineage.Relation.CONTAINED);
    }

    public Caller callerTo(BrokerId node) {
        return Caller.newBuilder()
                .setClusterId(clusterId)
                .setFromNodeId(nodeId.value())
                .setToNodeId(node.value())
                .setHistoryPosition(
                        metadata.get().position().map(HistoryPosition::text).orElse(""))
                .build();
    }

    /// Returns why an incoming call must be rejected; empty if it may proceed.
    public Optional<Problem> check(Caller caller) {
        if (!caller.getClusterId().equals(clusterId)) {
            return Optional.of(ServerProblems.clusterMismatch(caller.getClusterId(), clusterId));
        }
        if (caller.getToNodeId() != nodeId.value()) {
            return Optional.of(Problems.problem(
                    Status.Code.FAILED_PRECONDITION,
                    ErrorReason.ERROR_REASON_NODE_MISMATCH,
                    "node " + caller.getFromNodeId() + " calls node " + caller.getToNodeId() + ", but this is node "
                            + nodeId + ": check controller.quorum",
                    Map.of("node_id", nodeId.toString())));
        }
        if (caller.getFromNodeId() < 0) {
            return Optional.of(ServerProblems.invalidRequest("a call from a node without an id"));
        }
        return Optional.empty();
    }

    /// @throws ProblemException if [#check] finds a problem
    public void require(Caller caller) {
        ProblemException.throwIfPresent(check(caller));
    }
}
