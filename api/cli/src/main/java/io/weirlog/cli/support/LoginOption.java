package io.weirlog.cli.support;

import io.weirlog.client.WeirlogClient;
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
        var login = credentials.orElseGet(
                () -> new Login("--", user, passwordFile, tokenFile, token).credentials(variables));
        credentials = Optional.of(login);
        login.accept(client);
    }
}
