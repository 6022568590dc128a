package io.weirlog.cli.inspect;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.metadata.inspect.RaftLogRepair;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "repair",
        description = {
            "Cut a partly written end off the metadata log, in a cluster with only one controller. The"
                    + " command keeps a copy of the original.",
            "Use the command if the node does not start after a power loss. If the cluster has several"
                    + " controllers, do this instead: remove the node from the quorum, run `weirlog metadata"
                    + " set-aside`, and add the node again."
        })
final class MetadataRepairCommand extends OutputCommand {
    @Parameters(paramLabel = "DIR", description = "The data directory of a stopped node.")
    private Path directory = Path.of("");

    @Option(names = "--dry-run", description = "Only show what would be cut.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, MetadataFilesException {
        var result = RaftLogRepair.repair(directory, dryRun);
        print(() -> text(result), () -> json(result));
        return ExitCode.OK;
    }

    private String text(RaftLogRepair.Result result) {
        return switch (result) {
            case RaftLogRepair.Result.Whole() -> "nothing is torn";
            case RaftLogRepair.Result.Cut(var file, var position, var bytes, var copy) ->
                "%s %d bytes at %d of %s%s"
                        .formatted(
                                dryRun ? "would cut" : "cut",
                                bytes,
                                position,
                                file,
                                copy.map(kept -> ", a copy is in " + kept).orElse(""));
        };
    }

    private static JsonObject json(RaftLogRepair.Result result) {
        var json = new JsonObject();
        switch (result) {
            case RaftLogRepair.Result.Whole() -> json.addProperty("torn", false);
            case RaftLogRepair.Result.Cut(var file, var position, var bytes, var copy) -> {
                json.addProperty("torn", true);
                json.addProperty("file", file.toString());
                json.addProperty("position", position);
                json.addProperty("bytes", bytes);
                copy.ifPresent(kept -> json.addProperty("copy", kept.toString()));
            }
        }
        return json;
    }
}
