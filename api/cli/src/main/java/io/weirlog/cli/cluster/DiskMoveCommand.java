package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.client.PartitionRef;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        description = "Move one replica to another disk of its broker. To cancel a move, name the replica's current"
                + " disk as the target.")
final class DiskMoveCommand extends ClientCommand {
    @Mixin
    private final DiskWait wait = new DiskWait();

    @Parameters(index = "0", paramLabel = "BROKER", description = "The broker's node.id.")
    private int id;

    @Parameters(index = "1", paramLabel = "DIRECTORY", description = "The target directory: its path or its id.")
    private String directory = "";

    @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The replica's topic.")
    private String topic = "";

    @Option(names = "--partition", required = true, paramLabel = "N", description = "The replica's partition.")
    private int number;

    @Override
    public Integer call() throws CommandFailed {
        var broker = Converters.brokerId(id);
        try (var client = bootstrap.client()) {
            if (number < 0) {
                throw new CommandFailed("partitions count from 0, so " + number + " is not valid");
            }
            var partition = new PartitionRef(topic, number);
            // An unlisted move is requested again: it has either finished or been lost in a restart.
            DiskWait.Remainder remainder = disks -> disks.stream()
                    .flatMap(disk -> disk.moves().stream())
                    .filter(move -> move.partition().equals(partition))
                    .map(DiskListCommand::text)
                    .findFirst()
                    .or(() -> client.disks().move(broker, partition, directory)
                            ? Optional.empty()
                            : Optional.of(partition + " waits"));
            boolean done = client.disks().move(broker, partition, directory)
                    || wait.until(streams(), client, broker, remainder);
            print(
                    () -> partition + (done ? " is in " : " moves to ") + directory,
                    () -> Json.object("state", done ? "moved" : "started"));
        }
        return ExitCode.OK;
    }
}
