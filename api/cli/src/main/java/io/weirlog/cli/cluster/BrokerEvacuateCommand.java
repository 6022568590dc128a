package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.topic.ReassignOptions;
import io.weirlog.cli.topic.Reassigner;
import io.weirlog.client.OngoingMove;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "evacuate",
        description = {
            "Move all that a broker keeps to the others, as before it goes for good: shows the plan, asks, and tells how",
            "far it is. Called again, it goes on where it was. Topics created meanwhile may still come to the broker:",
            "call it until it says that there is nothing to do, then stop the broker."
        })
final class BrokerEvacuateCommand extends ClientCommand {
    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Option(names = "--cancel", description = "Call off the moves away from the broker that are under way.")
    private boolean cancel;

    @Option(names = "--status", description = "Tell which partitions are on their way, and how far.")
    private boolean status;

    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    @Override
    public Integer call() throws CommandFailed {
        if (id < 0) {
            throw new CommandFailed("brokers are numbers from 0, " + id + " is none");
        }
        var broker = Converters.brokerId(id);
        try (var client = bootstrap.client()) {
            var moves = new Reassigner(streams(), output, client, options);
            if (cancel || status) {
                var leaving = leaving(client, broker);
                return cancel ? moves.cancel(leaving::contains) : moves.status(leaving::contains);
            }
            var plan = client.reassignments().planEvacuation(broker);
            if (plan.isEmpty()) {
                // What an earlier call has started.
                var leaving = leaving(client, broker);
                return leaving.isEmpty() ? moves.run(plan) : moves.attach(leaving::contains);
            }
            return moves.run(plan);
        }
    }

    private static Set<PartitionRef> leaving(WeirlogClient client, BrokerId broker) {
        return client.reassignments().ongoing().stream()
                .filter(move -> move.removing().contains(broker))
                .map(OngoingMove::partition)
                .collect(Collectors.toSet());
    }
}
