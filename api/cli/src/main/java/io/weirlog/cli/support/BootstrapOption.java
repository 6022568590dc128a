package io.weirlog.cli.support;

import com.google.common.net.HostAndPort;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that name the cluster and configure the connection to it.
public final class BootstrapOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:WEIRLOG_BOOTSTRAP_SERVER:-127.0.0.1:7171}",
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
            defaultValue = "${env:WEIRLOG_TLS_CA}",
            description = {"Use TLS, and verify brokers with these CA certificates (PEM).", "Default: WEIRLOG_TLS_CA."})
    private Optional<Path> tlsAuthorities = Optional.empty();

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            defaultValue = "${env:WEIRLOG_TLS_CERTIFICATE}",
            description = "The client certificate (PEM), for mutual TLS; default WEIRLOG_TLS_CERTIFICATE.")
    private Optional<Path> tlsCertificate = Optional.empty();

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            defaultValue = "${env:WEIRLOG_TLS_KEY}",
            description = "The private key of the client certificate (PEM); default WEIRLOG_TLS_KEY.")
    private Optional<Path> tlsKey = Optional.empty();

    @Mixin
    private final LoginOption login = new LoginOption(System.getenv());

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

    /// Returns whether a bootstrap address has the host of this address.
    public boolean namesHostOf(String address) {
        var host = HostAndPort.fromString(address).getHost();
        return !host.isEmpty()
                && Arrays.stream(addresses.split(",", -1))
                        .anyMatch(one ->
                                HostAndPort.fromString(one.strip()).getHost().equalsIgnoreCase(host));
    }

    public boolean isBootstrapOnly() {
        return bootstrapOnly;
    }

    /// Returns the TLS files of the clients; empty if they use plain text.
    public Optional<TlsFiles> tlsFiles() {
        return tlsAuthorities.map(authorities -> new TlsFiles(
                tlsCertificate.flatMap(certificate -> tlsKey.map(key -> new TlsFiles.Own(certificate, key))),
                authorities));
    }

    private WeirlogClient client(UnaryOperator<WeirlogClient.Builder> adjusted) {
        try {
            var builder = configured.orElseGet(() -> builder(addresses));
            configured = Optional.of(builder);
            return adjusted.apply(builder).build();
        } catch (IllegalArgumentException unusable) {
            throw wrong(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    private WeirlogClient.Builder builder(String brokers) {
        var builder = WeirlogClient.builder().clientId("weirlog-cli").bootstrapOnly(bootstrapOnly);
        try {
            builder.bootstrap(brokers);
        } catch (IllegalArgumentException malformed) {
            throw wrong("--bootstrap-server: " + malformed.getMessage(), malformed);
        }
        tls().ifPresent(builder::tls);
        login.addTo(builder);
        return builder;
    }

    private Optional<TlsOptions> tls() {
        if (tlsCertificate.isPresent() != tlsKey.isPresent()) {
            throw new IllegalArgumentException("--tls-certificate and --tls-key must be used together");
        }
        if (tlsAuthorities.isEmpty()) {
            if (tlsCertificate.isPresent()) {
                throw new IllegalArgumentException("--tls-certificate needs --tls-ca");
            }
            return Optional.empty();
        }
        var options = TlsOptions.trusting(tlsAuthorities.get());
        return Optional.of(
                tlsCertificate.isEmpty()
                        ? options
                        : options.withCertificate(tlsCertificate.get(), tlsKey.orElseThrow()));
    }

    private ParameterException wrong(String message, IllegalArgumentException cause) {
        return new ParameterException(command.commandLine(), message, cause);
    }
}
