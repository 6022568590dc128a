package io.weirlog.cli.change;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The cluster that an operator wants. An empty part stays as it is.
///
/// @param directories the number of data directories of each broker
/// @param restarts rolling restarts, which run side by side. In each, a node stops once the one before is in sync again
/// @param featureLevelMax the highest feature level of the version that the nodes will run
/// @param quorum the Raft addresses in the new `controller.quorum`, by node
record Change(
        Set<Integer> brokers,
        Set<Integer> voters,
        Optional<Integer> directories,
        List<List<Integer>> restarts,
        int featureLevelMax,
        Optional<String> clusterId,
        Map<Integer, String> quorum) {
    boolean removesBroker(int id) {
        return !brokers.isEmpty() && !brokers.contains(id);
    }
}
