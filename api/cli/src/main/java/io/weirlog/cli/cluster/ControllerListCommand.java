package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.ControllerDescription;
import io.weirlog.client.ControllersDescription;
import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the controllers with their roles and replication lag.")
final class ControllerListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var controllers = client.controllers().describe();
            var down = client.controllers().outOfSync();
            print(() -> text(controllers, down), () -> json(controllers, down));
        }
        return ExitCode.OK;
    }

    private static Columns<ControllerDescription> columns(ControllersDescription all, List<BrokerId> down) {
        return new Columns<ControllerDescription>()
                .column("NODE", "node_id", ControllerDescription::node)
                .column("ADDRESS", "address", ControllerDescription::address)
                .textOnly(
                        "ROLE", one -> role(all, one) + (down.contains(one.node()) && !one.joining() ? " (down)" : ""))
                .jsonOnly("role", one -> role(all, one))
                .jsonIfPresent("in_sync", one -> one.progress().map(_ -> !down.contains(one.node())))
                .textOnly("LOG END", one -> one.progress().map(known -> known.matchEnd()))
                .jsonIfPresent("match_end", one -> one.progress().map(known -> known.matchEnd()))
                .textOnly("LAG", one -> one.progress().map(known -> known.lagEntries()))
                .jsonIfPresent("lag_entries", one -> one.progress().map(known -> known.lagEntries()))
                .textOnly("LAST CONTACT", one -> silenceMillis(one).map(millis -> millis + " ms"))
                .jsonIfPresent("since_last_contact_ms", ControllerListCommand::silenceMillis);
    }

    private static Optional<Long> silenceMillis(ControllerDescription controller) {
        return controller.progress().map(known -> known.sinceLastContact().toMillis());
    }

    private static String text(ControllersDescription all, List<BrokerId> down) {
        var table = columns(all, down).table(all.controllers());
        return "term %d, committed up to %d of %d%n%n%s".formatted(all.term(), all.commitEnd(), all.logEnd(), table);
    }

    private static String role(ControllersDescription all, ControllerDescription controller) {
        if (controller.joining()) {
            return "joining";
        }
        boolean active = all.active().filter(controller.node()::equals).isPresent();
        return active ? "active" : "voter";
    }

    private static JsonObject json(ControllersDescription all, List<BrokerId> down) {
        var json = new JsonObject();
        all.active().ifPresent(active -> json.addProperty("active_node_id", active.value()));
        json.addProperty("term", all.term());
        json.addProperty("log_end", all.logEnd());
        json.addProperty("commit_end", all.commitEnd());
        json.add("controllers", columns(all, down).array(all.controllers()));
        return json;
    }
}
