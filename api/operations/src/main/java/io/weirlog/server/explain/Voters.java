package io.weirlog.server.explain;

import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The voters of the metadata quorum, as the active controller sees them.
///
/// @param all the ids of the controllers that vote
/// @param silent those of them that do not answer, or are far behind
public record Voters(List<Integer> all, List<Integer> silent) {
    public Voters {
        all = List.copyOf(all);
        silent = List.copyOf(silent);
    }

    /// Returns empty unless the response comes from the active controller.
    public static Optional<Voters> of(DescribeQuorumResponse quorum) {
        if (!quorum.hasActiveNodeId() || quorum.getActiveNodeId() != quorum.getNodeId()) {
            return Optional.empty();
        }
        var voters = quorum.getControllersList().stream()
                .filter(controller -> !controller.getJoining())
                .toList();
        return Optional.of(new Voters(
                voters.stream().map(Controller::getNodeId).toList(),
                // A controller of an older version does not report this field.
                voters.stream()
                        .filter(controller -> controller.hasInSync() && !controller.getInSync())
                        .map(Controller::getNodeId)
                        .toList()));
    }

    /// Returns the silent voters if stopping `node` as well would leave no majority, otherwise an empty list.
    /// One of two healthy voters may stop, like a sole voter, because no wait would make that safer.
    public List<Integer> againstStopOf(int node) {
        if (!all.contains(node) || silent.contains(node) || silent.isEmpty()) {
            return List.of();
        }
        int left = all.size() - silent.size() - 1;
        return left > all.size() / 2 ? List.of() : silent;
    }

    public Optional<HealthProblem> problem() {
        return silent.isEmpty()
                ? Optional.empty()
                : Optional.of(HealthProblem.newBuilder()
                        .setKind(HealthProblemKind.HEALTH_PROBLEM_KIND_SILENT_CONTROLLERS)
                        .setCount(silent.size())
                        .setMessage(silent.size() + " of " + all.size()
                                + " controllers are unreachable or far behind: "
                                + silent.stream().map(id -> "node " + id).collect(Collectors.joining(", ")))
                        .build());
    }
}
