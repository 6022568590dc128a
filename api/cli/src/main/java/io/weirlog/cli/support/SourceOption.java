package io.weirlog.cli.support;

import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that name a second cluster, from which a command reads.
///
/// The environment's variables and the other options describe the first cluster, so none of them applies here. They
/// would send that cluster's token to this one.
public final class SourceOption {
    static final String PREFIX = "--from-";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Option(names = "--from", paramLabel = "HOST:PORT,...", description = "Brokers of the source cluster.")
    private Optional<String> addresses = Optional.empty();

    @Option(
            names = "--from-env",
            paramLabel = "FILE",
            description =
                    "A file like admin.env, whose variables name the source and its login. The other --from options override them. The environment's variables never apply to the source.")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--from-bootstrap-only", description = "Connect only to the source's brokers in --from.")
    private boolean bootstrapOnly;

    @Option(
            names = "--from-tls-ca",
            paramLabel = "FILE",
            description = "Use TLS with the source, and verify its brokers with these CA certificates (PEM).")
    private Optional<Path> tlsAuthorities = Optional.empty();

    @Option(
            names = "--from-tls-certificate",
            paramLabel = "FILE",
            description = "The client certificate (PEM), for mutual TLS with the source.")
    private Optional<Path> tlsCertificate = Optional.empty();

    @Option(names = "--from-tls-key", paramLabel = "FILE", description = "The private key of that certificate (PEM).")
    private Optional<Path> tlsKey = Optional.empty();

    @Option(
            names = "--from-login",
            paramLabel = "USER",
            description = "Log in to the source as this user, with a password.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--from-login-password-file",
            paramLabel = "FILE",
            description =
                    "A file whose first line is the password for --from-login. Default: a prompt on the terminal.")
    private Optional<Path> passwordFile = Optional.empty();

    @Option(
            names = "--from-token-file",
            paramLabel = "FILE",
            description = "Log in to the source with the token in this file.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--from-token",
            paramLabel = "TOKEN",
            description =
                    "Log in to the source with this token. Other users of the machine may see the option's value in the process list.")
    private Optional<String> token = Optional.empty();

    /// Returns a client for the source, without connecting yet. Call it once, because a file may be a pipe.
    public WeirlogClient client(UnaryOperator<WeirlogClient.Builder> adjusted) {
        var given = new ConnectionValues(command, PREFIX, file, tlsAuthorities, tlsCertificate, tlsKey);
        var variables = file.map(given::read).orElse(Map.of());
        try {
            var brokers = addresses
                    .or(() -> Optional.ofNullable(variables.get("WEIRLOG_BOOTSTRAP_SERVER")))
                    .orElseThrow(
                            () -> new IllegalArgumentException(
                                    "name the source cluster: --from HOST:PORT, or --from-env with a file that sets WEIRLOG_BOOTSTRAP_SERVER"));
            var builder = given.builder("--from", brokers, variables).bootstrapOnly(bootstrapOnly);
            new Login(PREFIX, user, passwordFile, tokenFile, token)
                    .credentials(variables)
                    .accept(builder);
            return adjusted.apply(builder).build();
        } catch (IllegalArgumentException unusable) {
            throw given.wrong(String.valueOf(unusable.getMessage()), unusable);
        }
    }
}
