package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "revoke",
        description = "Revoke a role from a user. If the user's OpenID token lists the role, the user still has the"
                + " role.")
final class RoleRevokeCommand extends ClientCommand {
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
            if (roles.grants(Optional.of(role), Optional.of(user)).isEmpty()) {
                // Most likely the name is mistyped, and the intended user would keep the role.
                throw new CommandFailed(
                        "user " + user + " was not granted the role " + role + ": see `weirlog role describe`");
            }
            change.make(streams(), force -> roles.revoke(role, user, force));
        }
        print(() -> ErrorLines.oneLine("revoked role " + role + " from user " + user), () -> {
            var json = Json.object("revoked", role);
            json.addProperty("user", user);
            return json;
        });
        return ExitCode.OK;
    }
}
