package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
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

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description = "The user's name. The default is the user that --login names. You need no permission to"
                    + " change your own password.")
    private Optional<String> name = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandFailed {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var user = name.orElseGet(() -> access.self().whoAmI().user());
            var secret = password.read(streams(), user);
            try {
                if (name.isPresent()) {
                    access.changePassword(user, secret);
                } else {
                    access.self().changePassword(secret);
                }
            } finally {
                Arrays.fill(secret, '\0');
            }
            print(() -> "changed the password of user " + ErrorLines.oneLine(user), () -> Json.object("changed", user));
        }
        return ExitCode.OK;
    }
}
