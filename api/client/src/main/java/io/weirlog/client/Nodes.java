package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.DescribeClusterResponse;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Merges a response's separate broker and controller lists into one list of nodes.
final class Nodes {
    private Nodes() {}

    static List<NodeDescription> of(DescribeClusterResponse response) {
        var nodes = new TreeMap<BrokerId, NodeDescription>();
        for (var broker : response.getBrokersList()) {
            var id = new BrokerId(broker.getBrokerId());
            nodes.put(
                    id,
                    new NodeDescription(
                            id,
                            true,
                            false,
                            told(broker.getVersion()),
                            broker.getFeatureLevelMin(),
                            broker.getFeatureLevelMax()));
        }
        for (var controller : response.getControllersList()) {
            var id = new BrokerId(controller.getNodeId());
            var broker = nodes.get(id);
            nodes.put(
                    id,
                    broker == null
                            ? new NodeDescription(
                                    id,
                                    false,
                                    true,
                                    told(controller.getVersion()),
                                    controller.getFeatureLevelMin(),
                                    controller.getFeatureLevelMax())
                            : new NodeDescription(
                                    id,
                                    true,
                                    true,
                                    broker.version(),
                                    broker.featureLevelMin(),
                                    broker.featureLevelMax()));
        }
        return List.copyOf(nodes.values());
    }

    private static Optional<String> told(String version) {
        return version.isEmpty() ? Optional.empty() : Optional.of(version);
    }
}
