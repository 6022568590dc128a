package io.weirlog.server.status;

import io.weirlog.internal.v1.DescribeNodeResponse;
import io.weirlog.internal.v1.SetupReport;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.security.OpenListener;
import io.weirlog.v1.BrokerListener;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The facts that every node reports about itself, whatever its roles.
///
/// @param clockOffsetMillis the node's wall time minus the asking node's monotonic time; empty if the answer took
///     too long
public record NodeReport(DescribeNodeResponse facts, OptionalLong clockOffsetMillis) {
    public static final NodeReport UNKNOWN =
            new NodeReport(DescribeNodeResponse.getDefaultInstance(), OptionalLong.empty());

    /// Returns the node's `tls.mode`; empty if this version does not know it.
    public Optional<TlsMode> tlsMode() {
        return Stream.of(TlsMode.values())
                .filter(mode -> mode.value().equals(facts.getTlsMode()))
                .findFirst();
    }

    public List<OpenListener> openListeners() {
        return facts.getListenerUsersList().stream()
                .map(one -> new OpenListener(one.getListener(), one.getUser(), one.getSuperUser()))
                .toList();
    }

    /// Returns the node's setup; empty unless it was asked for.
    public Optional<SetupReport> setup() {
        return facts.hasSetup() ? Optional.of(facts.getSetup()) : Optional.empty();
    }

    /// Returns the broker's ports for clients besides gRPC, with the addresses that it has registered for them.
    public List<BrokerListener> listeners(BrokerImage broker) {
        return facts.getSetup().getListenersList().stream()
                .map(listener -> Optional.ofNullable(broker.endpoints().get(listener.getName()))
                        .map(address -> listener.toBuilder()
                                .setAddress(address.toString())
                                .build())
                        .orElse(listener))
                .filter(listener -> !listener.getAddress().isEmpty())
                .toList();
    }
}
