package io.weirlog.cli.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.UserListing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the users who have a password.")
final class UserListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var users = client.admin().access().listUsers();
            print(() -> text(users), () -> json(users));
        }
        return ExitCode.OK;
    }

    private static String text(List<UserListing> users) {
        var table = new TextTable("NAME", "MECHANISMS");
        users.forEach(user -> table.row(user.name(), String.join(", ", user.mechanisms())));
        return table.toString();
    }

    private static JsonArray json(List<UserListing> users) {
        return Json.array(users, user -> {
            var json = new JsonObject();
            json.addProperty("name", user.name());
            json.add("mechanisms", Json.strings(user.mechanisms()));
            return json;
        });
    }
}
