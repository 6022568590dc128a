package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.DiskDescription;
import io.weirlog.common.DirectoryNames;
import io.weirlog.server.config.Units;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "evacuate",
        description = {
            "Cordon a disk and move its replicas to the broker's other disks. Shows the disks, asks for"
                    + " confirmation, and reports progress.",
            "The evacuation continues if this command exits or the broker restarts; `disk cordon` or `disk uncordon`"
                    + " stops it."
        })
final class DiskEvacuateCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final DiskWait wait = new DiskWait();

    @Option(names = "--dry-run", description = "Only validate the evacuation, and show the disks.")
    private boolean dryRun;

    @Parameters(index = "0", paramLabel = "BROKER", description = "The broker's node.id.")
    private int id;

    @Parameters(index = "1", paramLabel = "DIRECTORY", description = "The data directory: its path or its id.")
    private String directory = "";

    private boolean seenEvacuating;

    @Override
    public Integer call() throws CommandFailed {
        var broker = Converters.brokerId(id);
        try (var client = bootstrap.client()) {
            client.disks().checkEvacuation(broker, directory);
            var disks = DiskWait.disksOf(client, broker);
            if (dryRun || !output.json()) {
                print(() -> DiskListCommand.text(disks), () -> Json.array(disks, DiskListCommand::json));
            }
            if (dryRun) {
                return ExitCode.OK;
            }
            confirmation.require(streams(), "Move all replicas off " + directory + "?", "moved");
            client.disks().evacuate(broker, directory);
            var state = wait.until(streams(), client, broker, this::remainder) ? "evacuated" : "evacuating";
            print(() -> directory + " of broker " + id + " is " + state, () -> Json.object("state", state));
        }
        return ExitCode.OK;
    }

    private Optional<String> remainder(List<DiskDescription> disks) throws CommandFailed {
        var disk = disks.stream()
                .filter(one -> DirectoryNames.matches(directory, one.path(), one.id())
                        && one.failure().isEmpty())
                .findFirst()
                .orElseThrow(() -> new CommandFailed(directory + " of broker " + id + " is offline or gone"));
        if (seenEvacuating && !disk.evacuating()) {
            throw new CommandFailed("the evacuation was stopped");
        }
        seenEvacuating = disk.evacuating();
        var move = disk.moves().stream().findFirst().map(first -> "; " + DiskListCommand.text(first));
        return DiskListCommand.isEvacuated(disk)
                ? Optional.empty()
                : Optional.of(Quantities.count(disk.replicas(), "replica") + " left, "
                        + Units.showSize(disk.replicaBytes()) + move.orElse(""));
    }
}
