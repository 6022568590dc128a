package io.weirlog.cli.inspect;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.metadata.inspect.SoleVoter;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "force-single",
        description = {
            "Make one controller the only voting controller, after a majority of the controllers is"
                    + " permanently lost.",
            "Changes that only the other controllers had are lost. If those controllers return, they set their metadata"
                    + " aside."
        })
final class MetadataForceSingleCommand extends OutputCommand {
    @Parameters(paramLabel = "DIR", description = "The data directory of a stopped controller.")
    private Path directory = Path.of("");

    @Option(names = "--dry-run", description = "Only show what would be changed.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, MetadataFilesException {
        var result = SoleVoter.make(directory, dryRun);
        var recovery = result.recovers() && !dryRun ? "; the cluster starts with an open recovery" : "";
        print(() -> text(result) + recovery, () -> json(result));
        return ExitCode.OK;
    }

    private String text(SoleVoter.Result result) {
        return result.former().size() == 1
                ? "node %s is the only controller already".formatted(result.voter())
                : "node %s %s the only controller, in place of %s, with the metadata up to entry %d of term %d"
                        .formatted(
                                result.voter(),
                                dryRun ? "would be" : "is",
                                result.former(),
                                result.index(),
                                result.term());
    }

    private static JsonObject json(SoleVoter.Result result) {
        var json = new JsonObject();
        json.addProperty("controller", result.voter().value());
        json.add("former_controllers", Json.ids(result.former()));
        json.addProperty("metadata_index", result.index());
        json.addProperty("term", result.term());
        json.addProperty("opens_recovery", result.recovers());
        return json;
    }
}
