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
        name = "add",
        description = "Add a user. The cluster gets a hash of the password (SCRAM), never the password itself.")
final class UserAddCommand extends ClientCommand {
    @Mixin
    private final PasswordOption password = new PasswordOption();

    @Parameters(paramLabel = "NAME", description = "The user's name.")
    private String name = "";

    @Override
    public Integer call() throws IOException, CommandFailed {
        var secret = password.read(streams(), name);
        try (var client = bootstrap.client()) {
            client.admin().access().createUser(name, secret);
        } finally {
            Arrays.fill(secret, '\0');
        }
        print(() -> "added user " + ErrorLines.oneLine(name), () -> Json.object("added", name));
        return ExitCode.OK;
    }
}
