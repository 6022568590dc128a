package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = {
            "Create a role. Give it rules with `acl add --role`.",
            "A user has the role if you grant it with `role grant`, or if the user's OpenID token lists"
                    + " the role's name."
        })
final class RoleCreateCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
    private String role = "";

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            client.admin().access().roles().create(role);
        }
        print(() -> "created role " + ErrorLines.oneLine(role), () -> Json.object("created", role));
        return ExitCode.OK;
    }
}
