package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.TopicDescription;
import io.weirlog.common.BrokerId;
import io.weirlog.kafka.migrate.ConfigNames;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show a topic's partitions and configs.")
final class TopicDescribeCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var topic = client.admin().describeTopic(name);
            print(() -> text(topic), () -> TopicJson.of(topic));
        }
        return ExitCode.OK;
    }

    private static String text(TopicDescription topic) {
        var partitions = new TextTable("PARTITION", "LEADER", "EPOCH", "REPLICAS", "IN SYNC", "START", "END", "BYTES");
        topic.partitions()
                .forEach(partition -> partitions.row(
                        partition.partition(),
                        partition
                                .leader()
                                .map(leader -> leader.broker().toString())
                                .orElse("-"),
                        partition.leaderEpoch(),
                        replicas(partition),
                        brokers(partition.inSyncReplicas()),
                        Quantities.orDash(partition.logStartOffset()),
                        Quantities.orDash(partition.highWatermark()),
                        Quantities.orDash(partition.sizeBytes())));
        var configs = new TextTable("CONFIG", "VALUE", "SET");
        topic.configs()
                .forEach(config -> configs.row(
                        config.key(),
                        config.key().equals(ConfigNames.MIGRATION) ? "(see -o json)" : config.value(),
                        config.overridden() ? "on the topic" : "by default"));
        return String.join(
                System.lineSeparator(),
                "topic " + topic.name() + ", id " + topic.id(),
                "",
                partitions.toString(),
                "",
                topic.configs().isEmpty()
                        ? "the configs are hidden: they need the right describe-configs"
                        : configs.toString());
    }

    /// Lists the replicas, with `+` before those being added and `-` before those being removed.
    private static String replicas(PartitionDescription partition) {
        return partition.replicas().stream()
                .map(replica -> partition.addingReplicas().contains(replica)
                        ? "+" + replica
                        : partition.removingReplicas().contains(replica) ? "-" + replica : replica.toString())
                .collect(Collectors.joining(","));
    }

    private static String brokers(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::toString).collect(Collectors.joining(","));
    }
}
