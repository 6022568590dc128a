package io.weirlog.cli.group;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.GroupListing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "list",
        description = {
            "List all groups.",
            "Exits with 1 if some coordinators are unreachable: their groups are then missing."
        })
final class GroupListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var list = client.groups().list();
            print(() -> table(list.groups()), () -> json(list.groups()));
            list.missing().forEach(why -> streams().report("groups may be missing: " + why.getMessage()));
            return list.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private static String table(List<GroupListing> groups) {
        var table = new TextTable("GROUP", "STATE", "MEMBERS", "COORDINATOR");
        groups.forEach(group -> table.row(
                group.group(),
                GroupOutput.state(group.state()),
                group.members(),
                group.coordinator().broker()));
        return table.toString();
    }

    private static JsonArray json(List<GroupListing> groups) {
        return Json.array(groups, group -> {
            var json = new JsonObject();
            json.addProperty("group", group.group());
            json.addProperty("state", GroupOutput.state(group.state()));
            json.addProperty("members", group.members());
            json.addProperty("coordinator", group.coordinator().broker().value());
            return json;
        });
    }
}
