package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.RoleGrant;
import io.weirlog.client.RoleListing;
import io.weirlog.client.Roles;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the roles, with the numbers of their users and access rules.")
final class RoleListCommand extends ClientCommand {
    private static final Columns<RoleListing> COLUMNS = new Columns<RoleListing>()
            .column("NAME", "name", RoleListing::name)
            .column("USERS", "user_count", RoleListing::userCount)
            .column("RULES", "rule_count", RoleListing::ruleCount);

    @Option(names = "--user", paramLabel = "USER", description = "Only the roles granted to this user.")
    private Optional<String> user = Optional.empty();

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            print(COLUMNS, selected(client.admin().access().roles()));
        }
        return ExitCode.OK;
    }

    private List<RoleListing> selected(Roles roles) {
        if (user.isEmpty()) {
            return roles.list();
        }
        var granted = roles.grants(Optional.empty(), user).stream()
                .map(RoleGrant::role)
                .toList();
        return roles.list().stream()
                .filter(role -> granted.contains(role.name()))
                .toList();
    }
}
