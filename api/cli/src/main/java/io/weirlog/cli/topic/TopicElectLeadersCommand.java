package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Admin;
import io.weirlog.client.ElectedPartition;
import io.weirlog.client.ElectedPartition.Outcome;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.TopicListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "elect-leaders",
        description = {
            "Make each partition's first replica, called its preferred leader, the leader.",
            "Exits with 1 if this fails for any partition."
        })
final class TopicElectLeadersCommand extends ClientCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The topics; all if none is named.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition; may be repeated.")
    private TreeSet<Integer> partitions = new TreeSet<>();

    @Option(
            names = "--unclean",
            description = {
                "For offline partitions, elect the most complete replica that is online.",
                "Acknowledged records may be lost; see 'cluster health'. You must name the topics."
            })
    private boolean unclean;

    @Override
    public Integer call() throws CommandFailed {
        if (names.isEmpty() && (unclean || !partitions.isEmpty())) {
            throw new CommandFailed((unclean ? "--unclean" : "--partition") + " needs the names of topics");
        }
        try (var client = bootstrap.client()) {
            var kind = unclean ? LeaderElection.UNCLEAN : LeaderElection.PREFERRED;
            var results = client.admin().electLeaders(kind, chosen(client.admin()));
            results.forEach(this::print);
            return results.stream().allMatch(result -> isFine(result.outcome())) ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private List<PartitionRef> chosen(Admin admin) {
        var topics = names.isEmpty()
                ? admin.listTopics().stream().map(TopicListing::name).toList()
                : names;
        return topics.stream()
                .flatMap(topic -> partitions.isEmpty()
                        ? IntStream.range(
                                        0,
                                        admin.describeTopic(topic).partitions().size())
                                .mapToObj(partition -> new PartitionRef(topic, partition))
                        : partitions.stream().map(partition -> new PartitionRef(topic, partition)))
                .toList();
    }

    private static boolean isFine(Outcome outcome) {
        return outcome == Outcome.ELECTED || outcome == Outcome.LEADS_ALREADY;
    }

    private void print(ElectedPartition result) {
        var outcome = result.outcome().name().toLowerCase(Locale.ROOT);
        print(() -> result.partition() + " " + outcome.replace('_', ' '), () -> {
            var json = Json.partition(result.partition());
            json.addProperty("outcome", outcome);
            return json;
        });
    }
}
