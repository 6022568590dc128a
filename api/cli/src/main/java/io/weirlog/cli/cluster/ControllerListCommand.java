package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.ControllerDescription;
import io.weirlog.client.ControllersDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the controllers with their roles and replication lag.")
final class ControllerListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var controllers = client.controllers().describe();
            print(() -> text(controllers), () -> json(controllers));
        }
        return ExitCode.OK;
    }

    private static String text(ControllersDescription all) {
        var table = new TextTable("NODE", "ADDRESS", "ROLE", "LOG END", "LAG", "LAST CONTACT");
        for (var controller : all.controllers()) {
            table.row(
                    controller.node(),
                    controller.address(),
                    role(all, controller),
                    controller
                            .progress()
                            .map(known -> Long.toString(known.matchEnd()))
                            .orElse("-"),
                    controller
                            .progress()
                            .map(known -> Long.toString(known.lagEntries()))
                            .orElse("-"),
                    controller
                            .progress()
                            .map(known -> known.sinceLastContact().toMillis() + " ms")
                            .orElse("-"));
        }
        return "term %d, committed up to %d of %d%n%n%s".formatted(all.term(), all.commitEnd(), all.logEnd(), table);
    }

    private static String role(ControllersDescription all, ControllerDescription controller) {
        if (controller.joining()) {
            return "joining";
        }
        boolean active = all.active().filter(controller.node()::equals).isPresent();
        return active ? "active" : "voter";
    }

    private static JsonObject json(ControllersDescription all) {
        var json = new JsonObject();
        all.active().ifPresent(active -> json.addProperty("active_node_id", active.value()));
        json.addProperty("term", all.term());
        json.addProperty("log_end", all.logEnd());
        json.addProperty("commit_end", all.commitEnd());
        json.add("controllers", Json.array(all.controllers(), controller -> {
            var one = new JsonObject();
            one.addProperty("node_id", controller.node().value());
            one.addProperty("address", controller.address());
            one.addProperty("role", role(all, controller));
            controller.progress().ifPresent(known -> {
                one.addProperty("match_end", known.matchEnd());
                one.addProperty("lag_entries", known.lagEntries());
                one.addProperty(
                        "since_last_contact_ms", known.sinceLastContact().toMillis());
            });
            return one;
        }));
        return json;
    }
}
