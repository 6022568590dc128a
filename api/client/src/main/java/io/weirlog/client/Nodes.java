package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.Broker;
import io.weirlog.v1.DescribeClusterResponse;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Merges a response's separate broker and controller lists into one list of nodes.
final class Nodes {
    private Nodes() {}

    /// @param versionAt fetches the version directly from a broker
    static List<NodeDescription> of(DescribeClusterResponse response, Function<Address, Optional<String>> versionAt) {
        // A node of version 0.1.0 reports only its own version.
        boolean tellsOfOthers = response.getBrokersList().stream()
                        .anyMatch(broker -> !broker.getVersion().isEmpty())
                || response.getControllersList().stream()
                        .anyMatch(controller -> !controller.getVersion().isEmpty());
        var nodes = new TreeMap<BrokerId, NodeDescription>();
        for (var broker : response.getBrokersList()) {
            var id = new BrokerId(broker.getBrokerId());
            var version = tellsOfOthers || broker.getFenced()
                    ? told(broker.getVersion())
                    : Address.tryParse(broker.getAddress()).flatMap(versionAt);
            nodes.put(id, node(id, broker, version));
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

    private static NodeDescription node(BrokerId id, Broker broker, Optional<String> version) {
        return new NodeDescription(id, true, false, version, broker.getFeatureLevelMin(), broker.getFeatureLevelMax());
    }

    private static Optional<String> told(String version) {
        return version.isEmpty() ? Optional.empty() : Optional.of(version);
    }
}
