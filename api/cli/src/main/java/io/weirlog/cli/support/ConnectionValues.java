package io.weirlog.cli.support;

import com.google.common.base.Throwables;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// The values of the options that configure the connection to one cluster.
///
/// @param prefix begins the names of these options
/// @param file the connection file, which errors name
record ConnectionValues(
        CommandSpec command,
        String prefix,
        Optional<Path> file,
        Optional<Path> tlsAuthorities,
        Optional<Path> tlsCertificate,
        Optional<Path> tlsKey) {
    Map<String, String> read(Path connectionFile) {
        try {
            return ConnectionFile.read(connectionFile);
        } catch (IOException | IllegalArgumentException unusable) {
            throw wrong(ErrorLines.describe(unusable), unusable);
        }
    }

    /// @param option the name of the option for `brokers`
    /// @param variables they apply where an option is not given
    WeirlogClient.Builder builder(String option, String brokers, Map<String, String> variables) {
        var builder = WeirlogClient.builder().clientId("weirlog-cli");
        try {
            builder.bootstrap(brokers);
        } catch (IllegalArgumentException malformed) {
            throw wrong(option + ": " + malformed.getMessage(), malformed);
        }
        tlsFiles(variables).map(ConnectionValues::tls).ifPresent(builder::tls);
        return builder;
    }

    Optional<TlsFiles> tlsFiles(Map<String, String> variables) {
        var authorities = path(tlsAuthorities, variables, "WEIRLOG_TLS_CA");
        var certificate = path(tlsCertificate, variables, "WEIRLOG_TLS_CERTIFICATE");
        var key = path(tlsKey, variables, "WEIRLOG_TLS_KEY");
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    prefix + "tls-certificate and " + prefix + "tls-key must be used together");
        }
        if (authorities.isEmpty() && certificate.isPresent()) {
            throw new IllegalArgumentException(prefix + "tls-certificate needs " + prefix + "tls-ca");
        }
        return authorities.map(trusted ->
                new TlsFiles(certificate.map(own -> new TlsFiles.Own(own, key.orElseThrow())), trusted));
    }

    private static Optional<Path> path(Optional<Path> option, Map<String, String> variables, String variable) {
        return option.or(() -> Optional.ofNullable(variables.get(variable)).map(Path::of));
    }

    private static TlsOptions tls(TlsFiles files) {
        var options = TlsOptions.trusting(files.authorities());
        return files.own()
                .map(own -> options.withCertificate(own.certificate(), own.key()))
                .orElse(options);
    }

    ParameterException wrong(String message, Exception cause) {
        var needsSudo = file.isPresent() && Throwables.getRootCause(cause) instanceof AccessDeniedException;
        return new ParameterException(
                command.commandLine(),
                message + file.map(ConnectionAdvice::naming).orElse("") + (needsSudo ? ": use sudo" : ""),
                cause);
    }
}
