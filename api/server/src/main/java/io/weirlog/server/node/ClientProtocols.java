package io.weirlog.server.node;

import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.Role;
import io.weirlog.server.listener.ClientPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Translates a node's configuration into its ports for clients. A new protocol is a row here: the rest of the
/// node treats every listener alike.
final class ClientProtocols {
    /// The settings of one listener.
    ///
    /// @param listener the name of its endpoint in the broker's registration
    /// @param title the port's name in log messages
    /// @param setting where the port's number is configured, for messages
    record Port(String listener, String title, String setting, ListenerConfig.Address address) {}

    /// A configured protocol, and the module that speaks it.
    ///
    /// @param ports in the order in which they open
    record Protocol(ClientPort module, List<Port> ports) {}

    /// @param name as in [ClientPort#name]
    /// @param title the protocol's name in messages
    private record Row(String name, String title, List<Port> ports) {}

    private ClientProtocols() {}

    /// Every broker has this port, and opens it first.
    static Port grpc(NodeConfig config) {
        return new Port(
                ListenerNames.CLIENT,
                "the port for gRPC clients",
                "--port or client.port",
                new ListenerConfig.Address(
                        config.network().clientHost(),
                        config.network().clientPort(),
                        Optional.empty(),
                        OptionalInt.empty()));
    }

    /// The protocols besides gRPC that the node serves, in the order in which they open.
    ///
    /// @param modules the protocol modules available in this program
    /// @throws NodeStartException if a protocol is configured and its module is missing
    static List<Protocol> configured(NodeConfig config, List<ClientPort> modules) throws NodeStartException {
        if (!config.is(Role.BROKER)) {
            return List.of();
        }
        var protocols = new ArrayList<Protocol>();
        for (var row : rows(config)) {
            var module = modules.stream()
                    .filter(one -> one.name().equals(row.name()))
                    .findFirst()
                    .orElseThrow(() -> missing(row));
            protocols.add(new Protocol(module, row.ports()));
        }
        return List.copyOf(protocols);
    }

    private static List<Row> rows(NodeConfig config) {
        var kafka =
                ListenerConfig.of(config).stream().map(ClientProtocols::kafka).toList();
        return kafka.isEmpty() ? List.of() : List.of(new Row(ListenerNames.KAFKA, "Kafka", kafka));
    }

    private static Port kafka(ListenerConfig listener) {
        var name = listener.endpoint();
        var title = switch (name) {
            case ListenerNames.KAFKA -> "the port for Kafka's clients";
            case ListenerNames.KAFKA_EXTERNAL -> "the external port for Kafka's clients";
            default -> "the listener " + name;
        };
        var flag = name.equals(ListenerNames.KAFKA) ? " or --kafka" : "";
        return new Port(name, title, ListenerKeys.ofEndpoint(name, "port") + flag, listener.address());
    }

    private static NodeStartException missing(Row row) {
        var key = row.name() + ".port";
        return new NodeStartException(key + " is set, but this program cannot serve " + row.title()
                + " clients: the module weirlog-" + row.name() + " is not on its class path. Add it, or set " + key
                + " to 'off'");
    }
}
