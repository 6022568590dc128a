package io.weirlog.server.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// The settings of `http.port`.
///
/// @param tls whether the port uses TLS, with the node's certificates
/// @param console whether a broker serves the console, if the port is as secure as the others
/// @param maskedFields the record fields whose values are never shown over HTTP
/// @param metricsTokenFile contains a token that reads `/metrics` and nothing else
/// @param plaintextMetrics whether that token needs no TLS
public record HttpConfig(
        boolean tls,
        Records records,
        boolean console,
        Set<String> maskedFields,
        Optional<Path> metricsTokenFile,
        boolean plaintextMetrics) {

    public HttpConfig {
        maskedFields = Set.copyOf(maskedFields);
    }

    /// How much the JSON calls offer beyond monitoring.
    public enum Records {
        NONE,
        /// `http.records.read`: records, but no users, rules or changes.
        READ,
        /// `http.records.enable` allows both reads and changes.
        READ_AND_CHANGE
    }
}
