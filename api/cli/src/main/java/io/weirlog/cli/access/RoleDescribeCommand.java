package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.AccessRule;
import io.weirlog.client.RoleGrant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show a role's access rules, and the users who were granted the role.")
final class RoleDescribeCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
    private String role = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var users = access.roles().grants(Optional.of(role), Optional.empty()).stream()
                    .map(RoleGrant::user)
                    .toList();
            var rules = access.listRoleRules(role);
            print(() -> text(users, rules), () -> {
                var json = Json.object("name", role);
                json.add("users", Json.strings(users));
                json.add("rules", AclJson.of(rules));
                return json;
            });
        }
        return ExitCode.OK;
    }

    private static String text(List<String> users, List<AccessRule> rules) {
        var table = new TextTable("GRANTED TO");
        users.forEach(table::row);
        return String.join(
                System.lineSeparator(),
                users.isEmpty() ? "granted to no user" : table.toString(),
                "",
                rules.isEmpty() ? "no access rules" : AclChange.text(rules));
    }
}
