package io.weirlog.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// One listener for Kafka clients.
///
/// @param endpoint its name in the broker's registration, in metrics and in the audit trail
/// @param tlsMode its own mode, or else the node's
/// @param ownTls absent if the listener uses the node's certificate and settings, or no TLS
public record ListenerConfig(
        String endpoint, Address address, TlsMode tlsMode, Optional<NodeConfig.Tls> ownTls, Logins logins) {
    /// @param port 0 selects any free port
    /// @param advertisedHost absent: the host advertised to other clients
    /// @param advertisedPort absent: the bound port
    public record Address(String host, int port, Optional<String> advertisedHost, OptionalInt advertisedPort) {}

    /// How the listener identifies its clients.
    public sealed interface Logins {
        /// `auth.mode` decides whether clients must log in.
        record OfNode() implements Logins {}

        /// Nobody logs in, and each client has the rights of this user.
        record AsUser(String user) implements Logins {}

        /// Clients must log in by one of these SASL mechanisms, or by a certificate if there is none.
        record Required(List<String> mechanisms, Optional<Kerberos> kerberos) implements Logins {}
    }

    /// @param principal the broker's own, with its realm
    /// @param rules map principals to users, as Kafka's `sasl.kerberos.principal.to.local.rules`
    public record Kerberos(String principal, Path keytab, List<String> rules) {}

    /// Returns the node's Kafka listeners, beginning with the one at `kafka.port`.
    public static List<ListenerConfig> of(NodeConfig config) {
        return ListenerSettings.of(settings(config));
    }

    /// Returns the endpoints at which another authority than the node's names users by the node's rules.
    public static List<String> withUnrestrictedAuthority(NodeConfig config) {
        return ListenerSettings.withUnrestrictedAuthority(settings(config));
    }

    private static Map<String, ConfigResult.Setting> settings(NodeConfig config) {
        return config.settings().stream().collect(Collectors.toMap(ConfigResult.Setting::key, one -> one));
    }
}
