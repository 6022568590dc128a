package io.weirlog.cli.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.PasswordListing;
import io.weirlog.client.UserListing;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the users who have a password.")
final class UserListCommand extends ClientCommand {
    @Option(names = "--ages", description = "Show when the password of each mechanism was set.")
    private boolean ages;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            if (ages) {
                var passwords = access.listPasswords();
                print(() -> agesText(passwords), () -> Json.array(passwords, UserListCommand::ageJson));
            } else {
                var users = access.listUsers();
                print(() -> text(users), () -> json(users));
            }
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

    private static String agesText(List<PasswordListing> passwords) {
        var table = new TextTable("NAME", "MECHANISM", "SET");
        passwords.forEach(one -> table.row(
                one.user(), one.mechanism(), one.setAt().map(Instant::toString).orElse("unknown")));
        return table.toString();
    }

    private static JsonObject ageJson(PasswordListing password) {
        var json = new JsonObject();
        json.addProperty("name", password.user());
        json.addProperty("mechanism", password.mechanism());
        password.setAt().ifPresent(time -> json.addProperty("set_at", time.toString()));
        return json;
    }
}
