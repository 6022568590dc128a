package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "password",
        description = "Change a user's password. The cluster gets a hash of the password (SCRAM), never the password"
                + " itself.")
final class UserPasswordCommand extends ClientCommand {
    @Mixin
    private final PasswordOption password = new PasswordOption();

    @Parameters(paramLabel = "NAME", description = "The user's name.")
    private String name = "";

    @Override
    public Integer call() throws IOException, CommandFailed {
        var secret = password.read(streams(), name);
        try (var client = bootstrap.client()) {
            client.admin().access().changePassword(name, secret);
        } finally {
            Arrays.fill(secret, '\0');
        }
        print(() -> "changed the password of user " + ErrorLines.oneLine(name), () -> Json.object("changed", name));
        return ExitCode.OK;
    }
}
