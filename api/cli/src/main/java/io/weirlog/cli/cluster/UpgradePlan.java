package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Admin;
import io.weirlog.client.FeatureLevel;
import io.weirlog.client.FeatureUpgrade;
import io.weirlog.client.NodeDescription;
import java.util.List;
import java.util.OptionalInt;

/// The facts that an operator needs before raising the feature level.
///
/// @param possible what an upgrade would do now
/// @param newer the levels above that of the cluster, the next one first
record UpgradePlan(FeatureUpgrade possible, List<FeatureLevel> newer, List<NodeDescription> nodes) {
    private static final Columns<NodeDescription> NODES = new Columns<NodeDescription>()
            .column("NODE", "node_id", NodeDescription::node)
            .textOnly("ROLES", UpgradePlan::roles)
            .column("VERSION", "version", NodeDescription::version)
            .textOnly("FEATURE LEVELS", UpgradePlan::levels)
            .jsonOnly("feature_level_max", NodeDescription::featureLevelMax);

    /// @param wanted the target level, or empty for the highest that all nodes support
    static UpgradePlan of(Admin admin, OptionalInt wanted) {
        return new UpgradePlan(admin.upgradeCluster(wanted, true), admin.newerFeatureLevels(), admin.describeNodes());
    }

    /// Lists the nodes, the upgrade's changes and the nodes that block it. Returns an empty string if no node supports
    /// a newer level.
    String text() {
        int next = possible.before() + 1;
        if (nodes.stream().noneMatch(node -> node.featureLevelMax() >= next)) {
            return "";
        }
        var text = new StringBuilder(NODES.table(nodes))
                .append(System.lineSeparator().repeat(2));
        int last = Math.max(next, possible.level());
        for (var level : newer) {
            if (level.level() <= last) {
                text.append("Feature level %d changes:%n".formatted(level.level()));
                level.changes()
                        .forEach(change -> text.append("- ").append(change).append(System.lineSeparator()));
            }
        }
        text.append(
                "This cannot be undone: versions that do not support level %d can no longer join.%n".formatted(last));
        behind(next).forEach(node -> text.append(hint(node)).append(System.lineSeparator()));
        return text.append(System.lineSeparator()).toString();
    }

    private static String roles(NodeDescription node) {
        if (node.broker() && node.controller()) {
            return "broker, controller";
        }
        return node.broker() ? "broker" : "controller";
    }

    private static String levels(NodeDescription node) {
        if (node.featureLevelMax() == 0) {
            return "-";
        }
        return node.featureLevelMin() == node.featureLevelMax()
                ? Integer.toString(node.featureLevelMax())
                : node.featureLevelMin() + " to " + node.featureLevelMax();
    }

    private List<NodeDescription> behind(int level) {
        return nodes.stream()
                .filter(node -> node.featureLevelMax() > 0 && node.featureLevelMax() < level)
                .toList();
    }

    private static String hint(NodeDescription node) {
        return "Node %s blocks the upgrade: upgrade it first. If it is permanently gone: %s"
                .formatted(
                        node.node(),
                        (node.controller() ? "weirlog controller remove " + node.node() : "")
                                + (node.controller() && node.broker() ? ", " : "")
                                + (node.broker() ? "weirlog broker unregister " + node.node() : ""));
    }

    void addTo(JsonObject json) {
        json.add("nodes", NODES.array(nodes));
        json.add("newer_levels", Json.array(newer, level -> {
            var entry = new JsonObject();
            entry.addProperty("feature_level", level.level());
            entry.add("changes", Json.strings(level.changes()));
            return entry;
        }));
    }
}
