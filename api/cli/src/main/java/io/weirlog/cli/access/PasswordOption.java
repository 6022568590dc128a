package io.weirlog.cli.access;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.SecretLine;
import io.weirlog.cli.support.Streams;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The source of a new password. It cannot be an argument, because other users of the machine can see arguments.
final class PasswordOption {
    private static final String STANDARD_INPUT = "-";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = {
                "A file whose first line is the password; - for standard input.",
                "Default: a prompt on the terminal."
            })
    private Optional<String> file = Optional.empty();

    /// The caller must clear the returned password after use.
    char[] read(Streams streams, String user) throws IOException, CommandFailed {
        if (file.isEmpty()) {
            return ask(user);
        }
        if (file.get().equals(STANDARD_INPUT)) {
            return SecretLine.read(streams.in(), "the password");
        }
        return SecretLine.read(Path.of(file.get()), "the password");
    }

    private static char[] ask(String user) throws CommandFailed {
        var terminal = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .orElseThrow(() -> new CommandFailed("there is no terminal for the password prompt: use"
                        + " --password-file FILE, or - for standard input"));
        var password = terminal.readPassword("Password for %s: ", ErrorLines.oneLine(user));
        var again = terminal.readPassword("Repeat the password: ");
        if (password == null || password.length == 0) {
            throw new CommandFailed("no password was given");
        }
        if (!Arrays.equals(password, again)) {
            throw new CommandFailed("the passwords do not match: nothing was changed");
        }
        return password;
    }
}
