package io.weirlog.cli.topic;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.TopicCheck;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ReplicaMove;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reassign",
        description = {
            "Move a topic's partitions to other brokers. Shows the plan, asks for confirmation, and"
                    + " reports progress.",
            "The reassignments continue if this command exits; --attach watches them again."
        })
final class TopicReassignCommand extends ClientCommand {
    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @ArgGroup(multiplicity = "1")
    private Wanted wanted = new Wanted();

    /// Exactly one of these options must be given.
    static final class Wanted {
        @Option(
                names = "--brokers",
                split = ",",
                paramLabel = "ID,...",
                description = "Spread the topic over these brokers. The plan distributes the replicas evenly and"
                        + " across racks, and copies as little as possible.")
        private List<Integer> brokers = new ArrayList<>();

        @Option(
                names = "--target",
                paramLabel = "PARTITION=ID:ID...",
                description = {
                    "A partition and the brokers that are to store it, such as 0=1:2:4. The first broker is the"
                            + " preferred leader. The option",
                    "may be repeated."
                })
        private Map<Integer, String> targets = new TreeMap<>();

        @Option(names = "--status", description = "Show the running reassignments and their progress.")
        private boolean status;

        @Option(names = "--attach", description = "Watch the running reassignments until they finish.")
        private boolean attach;

        @Option(names = "--cancel", description = "Cancel the running reassignments.")
        private boolean cancel;
    }

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var topic = client.admin().describeTopic(name);
            var moves = new Reassigner(streams(), output, client, options);
            if (wanted.status) {
                return moves.status(partition -> partition.topic().equals(name));
            }
            if (wanted.attach) {
                return moves.attach(partition -> partition.topic().equals(name));
            }
            if (wanted.cancel) {
                return moves.cancel(partition -> partition.topic().equals(name));
            }
            if (!wanted.brokers.isEmpty()) {
                return moves.run(planned(client));
            }
            var given = new ArrayList<ReplicaMove>();
            for (var target : wanted.targets.entrySet()) {
                int partition = target.getKey();
                TopicCheck.partition(topic, partition);
                given.add(new ReplicaMove(
                        new PartitionRef(name, partition),
                        topic.partitions().get(partition).replicas(),
                        brokers(target.getValue())));
            }
            return moves.run(given.stream()
                    .filter(move -> !move.current().equals(move.target()))
                    .toList());
        }
    }

    private List<ReplicaMove> planned(WeirlogClient client) throws CommandFailed {
        var brokers = new ArrayList<BrokerId>();
        for (int broker : wanted.brokers) {
            brokers.add(broker(Integer.toString(broker)));
        }
        return client.reassignments().plan(name, brokers);
    }

    private static List<BrokerId> brokers(String text) throws CommandFailed {
        var brokers = new ArrayList<BrokerId>();
        for (var id : text.split(":", -1)) {
            brokers.add(broker(id));
        }
        return brokers;
    }

    private static BrokerId broker(String text) throws CommandFailed {
        try {
            int id = Integer.parseInt(text.strip());
            if (id >= 0) {
                return new BrokerId(id);
            }
        } catch (NumberFormatException e) {
            // The error is reported below.
        }
        throw new CommandFailed("\"" + text + "\" is not a broker id: use numbers, as in 0=1:2:4");
    }
}
