package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "grant", description = "Give a role to a user. This also works for a user who has no password.")
final class RoleGrantCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
    private String role = "";

    @Parameters(index = "1", paramLabel = "USER", description = "The user's name.")
    private String user = "";

    @Mixin
    private final AclChange change = new AclChange();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var roles = client.admin().access().roles();
            change.make(streams(), force -> roles.grant(role, user, force));
        }
        print(() -> ErrorLines.oneLine("granted role " + role + " to user " + user), () -> {
            var json = Json.object("granted", role);
            json.addProperty("user", user);
            return json;
        });
        return ExitCode.OK;
    }
}
