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
            "Move all replicas off a broker before you remove it. Shows the plan, asks for confirmation,"
                    + " and reports progress.",
            "Run the command again to resume an interrupted evacuation. Run `broker cordon` first, or new"
                    + " topics may still be placed on the broker."
        })
final class BrokerEvacuateCommand extends ClientCommand {
    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Option(names = "--cancel", description = "Cancel the running reassignments that move replicas off this broker.")
    private boolean cancel;

    @Option(names = "--status", description = "Show the running reassignments and their progress.")
    private boolean status;

    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    @Override
    public Integer call() throws CommandFailed {
        if (id < 0) {
            throw new CommandFailed("broker ids start at 0, so " + id + " is not valid");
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
                // Attach to any moves that an earlier call started.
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
