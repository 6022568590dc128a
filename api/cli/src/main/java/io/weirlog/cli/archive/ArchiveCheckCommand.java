package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.cli.support.TextTable;
import io.weirlog.log.store.StoreException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "check",
        description = "Write, read, list and delete one object in a store, and report what fails. Needs no cluster.")
final class ArchiveCheckCommand extends OutputCommand {
    @Mixin
    private final StoreOptions options = new StoreOptions();

    @Override
    public Integer call() throws CommandFailed {
        var location = options.location();
        var unusable = location.url() + " cannot hold an archive: ";
        try (var store = location.open()) {
            var steps = StoreCheck.run(store);
            print(() -> text(steps), () -> Json.array(steps, ArchiveCheckCommand::json));
            if (store.keptDeletedVersion()) {
                streams()
                        .report("the bucket has versioning, so it keeps deleted records and old password hashes."
                                + " It needs a lifecycle rule that expires noncurrent versions and delete markers");
            }
            var problem =
                    steps.stream().flatMap(step -> step.problem().stream()).findFirst();
            if (problem.isPresent()) {
                throw new CommandFailed(unusable + problem.get());
            }
        } catch (StoreException e) {
            throw new CommandFailed(unusable + e.getMessage(), e);
        }
        return ExitCode.OK;
    }

    private static String text(List<StoreCheck.Step> steps) {
        var table = new TextTable("STEP", "TIME", "RESULT");
        steps.forEach(step -> table.row(
                step.name(), step.time().toMillis() + " ms", step.problem().orElse("ok")));
        return table.toString();
    }

    private static JsonObject json(StoreCheck.Step step) {
        var json = new JsonObject();
        json.addProperty("step", step.name());
        json.addProperty("millis", step.time().toMillis());
        step.problem().ifPresent(problem -> json.addProperty("problem", problem));
        return json;
    }
}
