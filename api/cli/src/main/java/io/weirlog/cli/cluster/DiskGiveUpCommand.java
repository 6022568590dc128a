package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.server.node.directory.KnownDirectories;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "give-up",
        description = {
            "Stop waiting for a data directory that is lost.",
            "Run the command on the broker's machine. After the broker's next start, the replicas that"
                    + " waited for the directory begin again with empty logs."
        })
final class DiskGiveUpCommand extends OutputCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "The node's data.dir.")
    private Path home = Path.of("");

    @Parameters(index = "1", paramLabel = "LOST", description = "The lost directory, as `cluster health` names it.")
    private Path lost = Path.of("");

    @Override
    public Integer call() throws IOException, CommandFailed {
        var ids = Json.strings(KnownDirectories.giveUp(home, lost));
        if (ids.isEmpty()) {
            throw new CommandFailed("no node in " + home + " has lost " + lost
                    + ": the directory is still there, is given up already, or was never this node's."
                    + " Unmount a broken directory first, or run `weirlog disk set-aside`");
        }
        var json = new JsonObject();
        json.add("directory_ids", ids);
        print(() -> lost + " is given up: restart the broker", () -> json);
        return ExitCode.OK;
    }
}
