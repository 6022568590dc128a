package io.weirlog.cli.archive;

import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.log.store.StoreException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "check",
        description = "Write, read, list and delete one object in a store, and report what fails. Needs no cluster.")
final class ArchiveCheckCommand extends OutputCommand {
    private static final Columns<StoreCheck.Step> COLUMNS = new Columns<StoreCheck.Step>()
            .column("STEP", "step", StoreCheck.Step::name)
            .column("TIME", "millis", step -> step.time().toMillis(), millis -> millis + " ms")
            .textOnly("RESULT", step -> step.problem().orElse("ok"))
            .jsonIfPresent("problem", StoreCheck.Step::problem);

    @Mixin
    private final StoreOptions options = new StoreOptions();

    @Override
    public Integer call() throws CommandFailed {
        var location = options.location();
        var unusable = location.url() + " cannot hold an archive: ";
        try (var store = location.open()) {
            var steps = StoreCheck.run(store);
            print(COLUMNS, steps);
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
}
