package io.weirlog.cli.support;

import io.weirlog.client.WeirlogClient;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The values of the options that authenticate the caller in one cluster.
///
/// @param prefix begins the names of these options
record Login(
        String prefix,
        Optional<String> user,
        Optional<Path> passwordFile,
        Optional<Path> tokenFile,
        Optional<String> token) {
    /// Reads the credentials. A password may come from a prompt or a pipe, so call this only once.
    ///
    /// @param variables they apply where an option is not given
    /// @throws IllegalArgumentException if the credentials cannot be used
    Consumer<WeirlogClient.Builder> credentials(Map<String, String> variables) {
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
                        "there is no terminal for the password prompt: use " + prefix + "login-password-file FILE"));
        // The user may have the same name in both clusters, and must not give one the other's password.
        var where = prefix.equals(SourceOption.PREFIX) ? " in the source cluster" : "";
        var password = terminal.readPassword("Password of %s%s: ", ErrorLines.oneLine(of), where);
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
