package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.TopicListing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List all topics.")
final class TopicListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var topics = client.admin().listTopics();
            print(() -> table(topics), () -> Json.array(topics, TopicJson::of));
        }
        return ExitCode.OK;
    }

    private static String table(List<TopicListing> topics) {
        var table = new TextTable("TOPIC", "PARTITIONS", "REPLICAS", "ID");
        topics.forEach(topic -> table.row(topic.name(), topic.partitions(), topic.replicationFactor(), topic.id()));
        return table.toString();
    }
}
