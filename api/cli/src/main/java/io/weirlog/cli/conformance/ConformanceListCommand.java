package io.weirlog.cli.conformance;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.cli.support.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the scenarios.")
final class ConformanceListCommand extends OutputCommand {
    @Override
    public Integer call() {
        var scenarios = Scenarios.ofTheKit();
        print(
                () -> {
                    var table = new TextTable("SCENARIO", "EXPECTED BEHAVIOUR");
                    scenarios.forEach(scenario -> table.row(scenario.name(), scenario.about()));
                    return table.toString();
                },
                () -> {
                    return Json.array(scenarios, scenario -> {
                        var json = new JsonObject();
                        json.addProperty("scenario", scenario.name());
                        json.addProperty("about", scenario.about());
                        return json;
                    });
                });
        return ExitCode.OK;
    }
}
