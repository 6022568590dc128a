package io.weirlog.server.status;

import io.weirlog.internal.v1.SetupReport;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.security.OpenListener;
import io.weirlog.v1.BrokerListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The facts that every node reports about itself, whatever its roles.
///
/// @param tlsMode empty if this version does not know the mode
/// @param plaintextConnections the number of connections without TLS in a transitional mode, by listener
/// @param consoleUrl empty without a console
/// @param authMode the value of `auth.mode`
/// @param plaintextHttp whether `http.port` is open without `http.tls`
/// @param plaintextListener whether a Kafka listener switches off the TLS of its node
/// @param unrestrictedListeners the Kafka listeners with their own authority for logins, but no rules for its names
/// @param clockOffsetMillis the node's wall time minus the asking node's monotonic time; empty if the answer took
///     too long
/// @param setup empty unless it was asked for
public record NodeReport(
        String version,
        Optional<TlsMode> tlsMode,
        Map<String, Integer> plaintextConnections,
        String consoleUrl,
        String authMode,
        boolean plaintextHttp,
        boolean plaintextListener,
        List<OpenListener> openListeners,
        List<String> unrestrictedListeners,
        OptionalLong clockOffsetMillis,
        Optional<SetupReport> setup) {
    public NodeReport {
        plaintextConnections = Map.copyOf(plaintextConnections);
        openListeners = List.copyOf(openListeners);
        unrestrictedListeners = List.copyOf(unrestrictedListeners);
    }

    /// Returns the broker's ports for clients besides gRPC, with the addresses that it has registered for them.
    public List<BrokerListener> listeners(BrokerImage broker) {
        return setup.stream()
                .flatMap(known -> known.getListenersList().stream())
                .map(listener -> Optional.ofNullable(broker.endpoints().get(listener.getName()))
                        .map(address -> listener.toBuilder()
                                .setAddress(address.toString())
                                .build())
                        .orElse(listener))
                .filter(listener -> !listener.getAddress().isEmpty())
                .toList();
    }

    /// Returns the report of a node that names only its version.
    public static NodeReport ofVersion(String version) {
        return new NodeReport(
                version,
                Optional.empty(),
                Map.of(),
                "",
                "",
                false,
                false,
                List.of(),
                List.of(),
                OptionalLong.empty(),
                Optional.empty());
    }
}
