package io.weirlog.server.health;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import io.weirlog.v1.QuorumServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Finds the nodes of `controller.quorum` that belong to another quorum. Each such cluster is sound by itself, and its
/// metadata know nothing of the others. The call that asks them works with any `cluster.id` and any version.
public record SeparateClusters(Controllers controllers, NodeConnections connections) {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /// Asks only the listed nodes that are no controllers of this cluster. The future never fails.
    public CompletableFuture<Optional<HealthProblem>> find(MetadataImage image) {
        var asked = controllers.allAddresses().entrySet().stream()
                .filter(listed -> !image.controllers().isEmpty()
                        && image.controller(listed.getKey()).isEmpty())
                .map(listed -> ask(listed.getKey(), listed.getValue(), image))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(_ -> problem(
                        asked.stream().flatMap(one -> one.join().stream()).toList()));
    }

    private CompletableFuture<Optional<String>> ask(BrokerId listed, Endpoint address, MetadataImage image) {
        connections.retryNow(address);
        return ServiceBuilder.<DescribeQuorumResponse>responseOf(
                        response -> QuorumServiceGrpc.newStub(connections.channel(address))
                                .withDeadlineAfter(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                                .describeQuorum(DescribeQuorumRequest.getDefaultInstance(), response))
                .thenApply(answer -> Optional.of(answer)
                        .filter(_ -> isSeparate(listed, answer, image))
                        .map(_ -> "node " + listed + " at " + address
                                + (answer.getNodeId() == listed.value()
                                        ? ""
                                        : " (with node.id " + answer.getNodeId() + ")")))
                .exceptionally(_ -> Optional.empty());
    }

    /// A node that is joining this quorum does not vote yet, or shares voters with it. A sole voter under another id is
    /// separate even if this cluster has that id too, as when all nodes began with one unchanged file.
    private static boolean isSeparate(BrokerId listed, DescribeQuorumResponse answer, MetadataImage image) {
        var voters =
                answer.getControllersList().stream().map(Controller::getNodeId).toList();
        return answer.hasActiveNodeId()
                && voters.contains(answer.getNodeId())
                && ((voters.size() == 1 && answer.getNodeId() != listed.value())
                        || image.controllers().stream()
                                .noneMatch(own -> voters.contains(own.id().value())));
    }

    private static Optional<HealthProblem> problem(List<String> nodes) {
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        var what = nodes.size() == 1
                ? " node of controller.quorum belongs to a separate cluster: "
                : " nodes of controller.quorum belong to separate clusters: ";
        return Optional.of(HealthProblem.newBuilder()
                .setKind(HealthProblemKind.HEALTH_PROBLEM_KIND_SEPARATE_CLUSTERS)
                .setCount(nodes.size())
                .setMessage(nodes.size() + what + String.join(", ", nodes)
                        + "\n  A node that first starts without controller.quorum begins its own cluster, and clusters"
                        + " do not merge."
                        + "\n  Choose the cluster to keep. Stop the other nodes, run `weirlog disk set-aside DIR` for"
                        + " their data directories, and start them again: see"
                        + " docs/runbooks/separate-clusters.md.")
                .build());
    }
}
