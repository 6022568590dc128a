package io.weirlog.cli.conformance;

import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.OutputCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the scenarios.")
final class ConformanceListCommand extends OutputCommand {
    private static final Columns<Scenario> COLUMNS = new Columns<Scenario>()
            .column("SCENARIO", "scenario", Scenario::name)
            .column("EXPECTED BEHAVIOUR", "about", Scenario::about);

    @Override
    public Integer call() {
        print(COLUMNS, Scenarios.ofTheKit());
        return ExitCode.OK;
    }
}
