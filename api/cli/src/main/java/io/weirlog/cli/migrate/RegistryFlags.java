package io.weirlog.cli.migrate;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.SecretLine;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import picocli.CommandLine.Option;

/// The options that name a schema registry to move. No error repeats a secret.
final class RegistryFlags {
    private static final String LOGIN_VARIABLE = "WEIRLOG_REGISTRY_LOGIN";
    private static final String TOKEN_VARIABLE = "WEIRLOG_REGISTRY_TOKEN";

    private final Map<String, String> environment;

    @Option(
            names = "--from-registry",
            paramLabel = "URL",
            description = "Move the schemas of this registry before the records are moved. The schemas keep their"
                    + " ids. Without --from, move only the registry.")
    private Optional<String> url = Optional.empty();

    @Option(
            names = "--registry-login-file",
            paramLabel = "FILE",
            description = "A file with USER:PASSWORD for the registry in --from-registry;" + " default: the value of "
                    + LOGIN_VARIABLE + ".")
    private Optional<Path> loginFile = Optional.empty();

    @Option(
            names = "--registry-token-file",
            paramLabel = "FILE",
            description = "A file with a bearer token for the registry in --from-registry;" + " default: the value of "
                    + TOKEN_VARIABLE + ".")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--registry-ca",
            paramLabel = "FILE",
            description = "Verify the registry in --from-registry with these CA certificates (PEM); default: the"
                    + " certificates that Java trusts.")
    private Optional<Path> authorities = Optional.empty();

    @Option(
            names = "--registry-certificate",
            paramLabel = "FILE",
            description = "The client certificate (PEM) for the registry in --from-registry.")
    private Optional<Path> certificate = Optional.empty();

    @Option(
            names = "--registry-key",
            paramLabel = "FILE",
            description = "The private key (PEM) for" + " --registry-certificate.")
    private Optional<Path> key = Optional.empty();

    RegistryFlags(Map<String, String> environment) {
        this.environment = environment;
    }

    boolean isGiven() {
        return url.isPresent();
    }

    /// Returns why these options do not fit together.
    Optional<String> mistake() {
        if (url.isEmpty()
                && Stream.of(loginFile, tokenFile, authorities, certificate, key)
                        .anyMatch(Optional::isPresent)) {
            return Optional.of("the options for a registry need --from-registry");
        }
        if (loginFile.isPresent() && tokenFile.isPresent()) {
            return Optional.of("give either --registry-login-file or --registry-token-file");
        }
        return certificate.isPresent() != key.isPresent() || (key.isPresent() && authorities.isEmpty())
                ? Optional.of("--registry-certificate and --registry-key need each other, and --registry-ca")
                : Optional.empty();
    }

    /// @throws IllegalArgumentException if the URL or the login is malformed
    RegistryRoutes open() throws IOException, CommandFailed {
        var base = base();
        if (authorities.isPresent() && !base.getScheme().equals("https")) {
            throw new IllegalArgumentException("--registry-ca needs a URL that begins with https://");
        }
        return new RegistryRoutes(base, authorization(), authorities.isEmpty() ? Optional.empty() : Optional.of(tls()));
    }

    private URI base() {
        var text = url.orElseThrow().strip().replaceFirst("/+$", "");
        if (text.contains("@")) {
            throw new IllegalArgumentException(
                    "--from-registry takes no login, which other users could see: use --registry-login-file");
        }
        try {
            var base = new URI(text);
            if (text.matches("https?://[^?#,]+") && base.getHost() != null) {
                return base;
            }
        } catch (URISyntaxException _) {
            // The message below covers this too.
        }
        throw new IllegalArgumentException("--from-registry needs one URL, such as https://registry:8081");
    }

    private Optional<String> authorization() throws IOException {
        if (loginFile.isPresent()) {
            return Optional.of(basic(line(loginFile.get())));
        }
        if (tokenFile.isPresent()) {
            return Optional.of(bearer(line(tokenFile.get())));
        }
        return variable(LOGIN_VARIABLE)
                .map(RegistryFlags::basic)
                .or(() -> variable(TOKEN_VARIABLE).map(RegistryFlags::bearer));
    }

    /// A secret that was made from a file ends with a line break.
    private Optional<String> variable(String name) {
        return environment.getOrDefault(name, "").lines().findFirst().filter(line -> !line.isEmpty());
    }

    private static String line(Path file) throws IOException {
        return String.valueOf(SecretLine.read(file, file.toString()));
    }

    private static String basic(String login) {
        if (!login.contains(":")) {
            throw new IllegalArgumentException("the registry's login must be USER:PASSWORD");
        }
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    private static String bearer(String token) {
        if (!token.strip().matches("[!-~]+")) {
            throw new IllegalArgumentException("the registry's token must be one word in ASCII");
        }
        return "Bearer " + token.strip();
    }

    private SSLContext tls() throws CommandFailed {
        try {
            var trusted = authorities.orElseThrow();
            var keys = TlsKeys.open(
                    key.isEmpty()
                            ? TlsFiles.trusting(trusted)
                            : TlsFiles.of(certificate.orElseThrow(), key.get(), trusted));
            var context = SSLContext.getInstance("TLS");
            context.init(
                    key.isEmpty() ? null : new KeyManager[] {keys.keyManager()},
                    new TrustManager[] {keys.trustManager()},
                    null);
            return context;
        } catch (TlsFileException | GeneralSecurityException e) {
            throw new CommandFailed("cannot use TLS with the registry: " + e.getMessage(), e);
        }
    }
}
