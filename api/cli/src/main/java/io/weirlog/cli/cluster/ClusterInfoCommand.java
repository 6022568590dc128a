package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.ClusterDescription;
import io.weirlog.client.ControllerNode;
import io.weirlog.common.BrokerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "info", description = "Show the cluster's controllers and brokers.")
final class ClusterInfoCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var cluster = client.admin().describeCluster();
            var versions = new HashMap<BrokerId, String>();
            client.admin()
                    .describeNodes()
                    .forEach(node -> node.version().ifPresent(version -> versions.put(node.node(), version)));
            var cordoned = client.disks().cordonedBrokers();
            print(() -> text(cluster, cordoned, versions), () -> {
                var json = json(cluster, cordoned, versions);
                json.addProperty(
                        "cluster_identity", client.admin().clusterIdentity().orElse(null));
                return json;
            });
        }
        return ExitCode.OK;
    }

    private static Columns<BrokerDescription> brokers(Set<BrokerId> cordoned, Map<BrokerId, String> versions) {
        return BrokerOutput.columns(cordoned)
                .column("VERSION", "version", broker -> Optional.ofNullable(versions.get(broker.id())));
    }

    private static Columns<ControllerNode> controllers(ClusterDescription cluster, Map<BrokerId, String> versions) {
        return new Columns<ControllerNode>()
                .column("CONTROLLER", "node_id", ControllerNode::node)
                .column("ADDRESS", "address", ControllerNode::address)
                .textOnly("STATE", one -> cluster.activeController().equals(Optional.of(one.node())) ? "active" : "-")
                .column("VERSION", "version", one -> Optional.ofNullable(versions.get(one.node())));
    }

    private static String text(ClusterDescription cluster, Set<BrokerId> cordoned, Map<BrokerId, String> versions) {
        return String.join(
                System.lineSeparator(),
                "cluster " + cluster.clusterId() + ", as node " + cluster.node() + " of version " + cluster.version()
                        + " sees it; it works at feature level " + cluster.featureLevel(),
                "",
                controllers(cluster, versions).table(cluster.controllers()),
                "",
                brokers(cordoned, versions).table(cluster.brokers()));
    }

    private static JsonObject json(ClusterDescription cluster, Set<BrokerId> cordoned, Map<BrokerId, String> versions) {
        var json = new JsonObject();
        json.addProperty("cluster_id", cluster.clusterId());
        json.addProperty("node_id", cluster.node().value());
        json.addProperty("version", cluster.version());
        json.addProperty("feature_level", cluster.featureLevel());
        cluster.activeController().map(BrokerId::value).ifPresent(id -> json.addProperty("active_controller_id", id));
        json.add("controllers", controllers(cluster, versions).array(cluster.controllers()));
        json.add("brokers", brokers(cordoned, versions).array(cluster.brokers()));
        return json;
    }
}
