package io.weirlog.cli.cluster;

import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.BrokerDescription;
import io.weirlog.common.BrokerId;
import java.util.Set;

/// Formats brokers as text and JSON.
final class BrokerOutput {
    private BrokerOutput() {}

    static Columns<BrokerDescription> columns(Set<BrokerId> cordoned) {
        return new Columns<BrokerDescription>()
                .column("BROKER", "broker_id", BrokerDescription::id)
                .column("ADDRESS", "address", BrokerDescription::address)
                .column("RACK", "rack", BrokerDescription::rack, Quantities::dashIfEmpty)
                .textOnly("STATE", broker -> state(broker) + (cordoned.contains(broker.id()) ? ", cordoned" : ""))
                .jsonOnly("fenced", BrokerDescription::fenced)
                .jsonOnly("draining", BrokerDescription::draining)
                .column("LEADS", "led_partitions", BrokerDescription::ledPartitions)
                .column("REPLICAS", "replicas", BrokerDescription::replicas)
                .jsonOnly("feature_level_max", BrokerDescription::featureLevelMax)
                .jsonOnly("cordoned", broker -> cordoned.contains(broker.id()));
    }

    private static String state(BrokerDescription broker) {
        if (broker.fenced()) {
            return "out of service";
        }
        return broker.draining() ? "draining" : "in service";
    }
}
