package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.TopicListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List all topics.")
final class TopicListCommand extends ClientCommand {
    private static final Columns<TopicListing> COLUMNS = new Columns<TopicListing>()
            .column("TOPIC", "name", TopicListing::name)
            .jsonOnly("topic_id", TopicListing::id)
            .column("PARTITIONS", "partitions", TopicListing::partitions)
            .column("REPLICAS", "replication_factor", TopicListing::replicationFactor)
            .textOnly("ID", TopicListing::id);

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            print(COLUMNS, client.admin().listTopics());
        }
        return ExitCode.OK;
    }
}
