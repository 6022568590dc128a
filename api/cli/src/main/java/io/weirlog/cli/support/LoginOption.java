package io.weirlog.cli.support;

import io.weirlog.client.WeirlogClient;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/// The options that authenticate the caller. A password cannot be an argument, because other users of the machine can
/// see arguments.
public final class LoginOption {
    @Option(
            names = "--login",
            paramLabel = "USER",
            description = "Log in as this user, with a password; default WEIRLOG_USER.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--login-password-file",
            paramLabel = "FILE",
            description = {
                "A file whose first line is the password for --login.",
                "Default: WEIRLOG_PASSWORD_FILE, or a prompt on the terminal."
            })
    private Optional<Path> passwordFile = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Log in with the token in this file; default WEIRLOG_TOKEN_FILE.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "Log in with this token; default WEIRLOG_TOKEN. Other users of the machine may see the"
                    + " option's value in the process list.")
    private Optional<String> token = Optional.empty();

    /// The credentials are cached because a password may come from a prompt or a pipe, which can be read only once.
    private Optional<Consumer<WeirlogClient.Builder>> credentials = Optional.empty();

    /// Configures the client's credentials.
    ///
    /// @param variables they apply where an option is not given
    /// @throws IllegalArgumentException if the credentials cannot be used
    public void addTo(WeirlogClient.Builder client, Map<String, String> variables) {
        var login = credentials.orElseGet(() -> credentials(variables));
        credentials = Optional.of(login);
        login.accept(client);
    }

    private Consumer<WeirlogClient.Builder> credentials(Map<String, String> variables) {
        if (tokenFile.isPresent()) {
            return byTokenFile(tokenFile.get());
        }
        if (token.isPresent()) {
            return client -> client.token(token.orElseThrow());
        }
        var name = user.or(() -> variable(variables, "WEIRLOG_USER"));
        if (name.isPresent()) {
            var password = password(name.get(), variables);
            return client -> client.login(name.get(), password.clone());
        }
        var text = variable(variables, "WEIRLOG_TOKEN");
        if (text.isPresent()) {
            // A secret that was made from a file ends with a line break.
            return client -> client.token(text.get().strip());
        }
        return variable(variables, "WEIRLOG_TOKEN_FILE")
                .map(file -> byTokenFile(Path.of(file)))
                .orElse(_ -> {});
    }

    private static Consumer<WeirlogClient.Builder> byTokenFile(Path file) {
        var first = read(file);
        return client -> {
            client.token(first);
            if (Files.isRegularFile(file)) { // A pipe can be read only once.
                client.token(() -> read(file)); // Read the file again, since the token may be renewed.
            }
        };
    }

    private static Optional<String> variable(Map<String, String> variables, String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    private char[] password(String of, Map<String, String> variables) {
        var file = passwordFile.or(
                () -> variable(variables, "WEIRLOG_PASSWORD_FILE").map(Path::of));
        if (file.isPresent()) {
            return secret(file.get());
        }
        var terminal = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no terminal for the password prompt: use --login-password-file FILE"));
        var password = terminal.readPassword("Password of %s: ", ErrorLines.oneLine(of));
        return password == null ? new char[0] : password;
    }

    private static String read(Path tokenFile) {
        return String.valueOf(secret(tokenFile)).strip();
    }

    private static char[] secret(Path file) {
        try {
            return SecretLine.read(file, file.toString());
        } catch (IOException e) {
            throw new IllegalArgumentException(ErrorLines.describe(e), e);
        }
    }
}
