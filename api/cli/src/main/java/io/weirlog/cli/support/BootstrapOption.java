package io.weirlog.cli.support;

import com.google.common.net.HostAndPort;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.tls.TlsFiles;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that name the cluster and configure the connection to it.
///
/// An option overrides its variable. The variables come either from a connection file or from the environment, never
/// from both: a mixture could send the token of one cluster to another.
public final class BootstrapOption {
    private static final String FILE_VARIABLE = "WEIRLOG_CONNECTION";
    private static final String REHEARSAL_VARIABLE = "WEIRLOG_REHEARSAL";
    private static final Duration SITE_TIMEOUT = Duration.ofSeconds(2);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Option(
            names = "--connection",
            paramLabel = "FILE",
            description = {
                "A file like admin.env, whose variables name the cluster and the login. They replace the connection's"
                        + " variables in the environment, and the other options override them.",
                "Default: WEIRLOG_CONNECTION."
            })
    private Optional<Path> connection = Optional.empty();

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            defaultValue = "127.0.0.1:7171",
            description = {
                "Brokers to contact first; one reachable broker is enough.",
                "Default: WEIRLOG_BOOTSTRAP_SERVER, or 127.0.0.1:7171."
            })
    private String addresses = "";

    @Option(
            names = "--bootstrap-only",
            description = "Connect only to the brokers in --bootstrap-server. They"
                    + " forward requests to the other brokers.")
    private boolean bootstrapOnly;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = {"Use TLS, and verify brokers with these CA certificates (PEM).", "Default: WEIRLOG_TLS_CA."})
    private Optional<Path> tlsAuthorities = Optional.empty();

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "The client certificate (PEM), for mutual TLS; default WEIRLOG_TLS_CERTIFICATE.")
    private Optional<Path> tlsCertificate = Optional.empty();

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The private key of the client certificate (PEM); default WEIRLOG_TLS_KEY.")
    private Optional<Path> tlsKey = Optional.empty();

    @Mixin
    private final LoginOption login = new LoginOption();

    /// The file is read once, because it may be a pipe.
    private Optional<Map<String, String>> fileVariables = Optional.empty();

    /// The builder is cached, so that later clients keep its timeout.
    private Optional<WeirlogClient.Builder> configured = Optional.empty();

    /// Returns a client for the cluster, without connecting yet.
    public WeirlogClient client() {
        return client(UnaryOperator.identity());
    }

    /// Like [#client()]. The timeout also applies to later clients.
    public WeirlogClient client(Duration requestTimeout) {
        return client(builder -> builder.requestTimeout(requestTimeout));
    }

    /// Returns a client that uses only this address. Thread-safe.
    public synchronized WeirlogClient clientOnlyAt(String address, Duration requestTimeout) {
        return builder(address)
                .bootstrapOnly(true)
                .requestTimeout(requestTimeout)
                .build();
    }

    /// As [#clientOnlyAt], without the user's token or password.
    public synchronized WeirlogClient clientWithoutLoginAt(String address, Duration requestTimeout) {
        return given().builder("--bootstrap-server", address, variables())
                .bootstrapOnly(true)
                .requestTimeout(requestTimeout)
                .build();
    }

    /// Returns a client that logs in as another user. Thread-safe.
    public synchronized WeirlogClient clientAs(String user, char[] password) {
        return builder(addresses()).login(user, password.clone()).build();
    }

    /// Returns a client for a command that concerns one site of a pair, whatever its role.
    public WeirlogClient siteClient(UnaryOperator<WeirlogClient.Builder> adjusted) {
        var client = client(builder -> adjusted.apply(builder).sameCluster(true).rehearsal(false));
        var given = List.of(addresses().split(",", -1));
        if (given.size() > 1
                && given.parallelStream().flatMap(this::identityAt).distinct().count() > 1) {
            client.close();
            throw new ParameterException(
                    command.commandLine(),
                    addresses() + " lead to different clusters: name the brokers of one site only");
        }
        return client;
    }

    private Stream<String> identityAt(String address) {
        try (var client = builder(address)
                .rehearsal(false)
                .bootstrapOnly(true)
                .requestTimeout(SITE_TIMEOUT)
                .build()) {
            var cluster = client.calls()
                    .call(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
            return Stream.of(cluster.getClusterIdentity()).filter(identity -> !identity.isEmpty());
        } catch (WeirlogException | ParameterException | IllegalArgumentException unusable) {
            return Stream.empty(); // The command cannot act there either.
        }
    }

    /// Returns whether a bootstrap address has the host of this address.
    public boolean namesHostOf(String address) {
        var host = HostAndPort.fromString(address).getHost();
        return !host.isEmpty()
                && Arrays.stream(addresses().split(",", -1))
                        .anyMatch(one ->
                                HostAndPort.fromString(one.strip()).getHost().equalsIgnoreCase(host));
    }

    public boolean isBootstrapOnly() {
        return bootstrapOnly;
    }

    /// Returns the TLS files of the clients; empty if they use plain text.
    public Optional<TlsFiles> tlsFiles() {
        return given().tlsFiles(variables());
    }

    /// Changes the environment of a child process as if the connection file, if there is one, had been sourced.
    public void exportTo(Map<String, String> child) {
        if (file().isPresent()) {
            child.remove(FILE_VARIABLE);
            ConnectionFile.VARIABLES.forEach(child::remove);
            child.putAll(variables());
            if (isRehearsal()) {
                child.put(REHEARSAL_VARIABLE, "true");
            }
        }
    }

    /// Returns the text to append to the failure's message, or an empty string.
    String adviceAfter(Throwable failure) {
        return ConnectionAdvice.after(failure, file(), () -> tlsFiles().isPresent());
    }

    private Optional<Path> file() {
        return connection.or(() -> Optional.ofNullable(System.getenv(FILE_VARIABLE))
                .filter(name -> !name.isEmpty())
                .map(Path::of));
    }

    private synchronized Map<String, String> variables() {
        fileVariables = fileVariables.or(() -> file().map(given()::read));
        return fileVariables.orElseGet(System::getenv);
    }

    /// Returns the bootstrap addresses, as the user has given them.
    public String addresses() {
        if (command.commandLine().getParseResult().hasMatchedOption("--bootstrap-server")) {
            return addresses;
        }
        var named = variables().get("WEIRLOG_BOOTSTRAP_SERVER");
        if (named == null && file().isPresent()) {
            throw new IllegalArgumentException("no broker is named: set WEIRLOG_BOOTSTRAP_SERVER in the file");
        }
        return named == null ? addresses : named;
    }

    /// Like [#client()], with further settings. They also apply to later clients.
    public WeirlogClient client(UnaryOperator<WeirlogClient.Builder> adjusted) {
        try {
            var builder = configured.orElseGet(() -> builder(addresses()));
            configured = Optional.of(builder);
            return adjusted.apply(builder).build();
        } catch (IllegalArgumentException unusable) {
            throw given().wrong(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    private synchronized WeirlogClient.Builder builder(String brokers) {
        var builder = given().builder("--bootstrap-server", brokers, variables())
                .bootstrapOnly(bootstrapOnly)
                .rehearsal(isRehearsal());
        login.addTo(builder, variables());
        return builder;
    }

    /// The environment counts beside a file too, because ignoring it would send a rehearsal's writes to the primary.
    private boolean isRehearsal() {
        var values = Stream.of(variables(), System.getenv())
                .map(variables -> variables.getOrDefault(REHEARSAL_VARIABLE, ""))
                .toList();
        if (!Set.of("", "true", "false").containsAll(values)) {
            throw new IllegalArgumentException(REHEARSAL_VARIABLE + " must be true or false");
        }
        return values.contains("true");
    }

    private ConnectionValues given() {
        return new ConnectionValues(command, "--", file(), tlsAuthorities, tlsCertificate, tlsKey);
    }
}
