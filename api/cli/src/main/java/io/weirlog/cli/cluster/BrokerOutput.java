package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.BrokerDescription;
import io.weirlog.common.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Formats brokers as text and JSON.
final class BrokerOutput {
    private BrokerOutput() {}

    static String table(List<BrokerDescription> brokers, Set<BrokerId> cordoned) {
        var table = new TextTable("BROKER", "ADDRESS", "RACK", "STATE", "LEADS", "REPLICAS");
        brokers.forEach(broker -> table.row(cells(broker, cordoned).toArray()));
        return table.toString();
    }

    /// @param versions the brokers' software versions, where known
    static String table(List<BrokerDescription> brokers, Set<BrokerId> cordoned, Map<BrokerId, String> versions) {
        var table = new TextTable("BROKER", "ADDRESS", "RACK", "STATE", "LEADS", "REPLICAS", "VERSION");
        brokers.forEach(broker -> {
            var cells = new ArrayList<>(cells(broker, cordoned));
            cells.add(versions.getOrDefault(broker.id(), "-"));
            table.row(cells.toArray());
        });
        return table.toString();
    }

    private static List<Object> cells(BrokerDescription broker, Set<BrokerId> cordoned) {
        return List.of(
                broker.id(),
                broker.address(),
                broker.rack().isEmpty() ? "-" : broker.rack(),
                state(broker) + (cordoned.contains(broker.id()) ? ", cordoned" : ""),
                broker.ledPartitions(),
                broker.replicas());
    }

    static String state(BrokerDescription broker) {
        if (broker.fenced()) {
            return "out of service";
        }
        return broker.draining() ? "draining" : "in service";
    }

    static JsonObject json(BrokerDescription broker, Set<BrokerId> cordoned) {
        var json = new JsonObject();
        json.addProperty("broker_id", broker.id().value());
        json.addProperty("address", broker.address());
        json.addProperty("rack", broker.rack());
        json.addProperty("fenced", broker.fenced());
        json.addProperty("draining", broker.draining());
        json.addProperty("led_partitions", broker.ledPartitions());
        json.addProperty("replicas", broker.replicas());
        json.addProperty("feature_level_max", broker.featureLevelMax());
        json.addProperty("cordoned", cordoned.contains(broker.id()));
        return json;
    }
}
