package io.weirlog.server.node;

import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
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
    /// @param number the port number, or 0 for any free port
    /// @param setting where the number is configured, for messages
    /// @param advertisedHost the host advertised to clients; if empty, the node's advertised host
    /// @param advertisedPort the port advertised to clients; if empty, the bound port
    record Port(
            String listener,
            String title,
            int number,
            String setting,
            Optional<String> advertisedHost,
            OptionalInt advertisedPort) {}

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
                config.network().clientPort(),
                "--port or client.port",
                Optional.empty(),
                OptionalInt.empty());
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
        for (var row : rows(config.network())) {
            var module = modules.stream()
                    .filter(one -> one.name().equals(row.name()))
                    .findFirst()
                    .orElseThrow(() -> missing(row));
            protocols.add(new Protocol(module, row.ports()));
        }
        return List.copyOf(protocols);
    }

    private static List<Row> rows(NodeConfig.Network network) {
        var rows = new ArrayList<Row>();
        network.kafka().ifPresent(settings -> rows.add(kafka(settings)));
        return rows;
    }

    private static Row kafka(NodeConfig.KafkaPort settings) {
        var ports = new ArrayList<Port>();
        ports.add(new Port(
                ListenerNames.KAFKA,
                "the port for Kafka's clients",
                settings.port(),
                "kafka.port or --kafka",
                settings.advertisedHost(),
                settings.advertisedPort()));
        settings.external()
                .ifPresent(external -> ports.add(new Port(
                        ListenerNames.KAFKA_EXTERNAL,
                        "the external port for Kafka's clients",
                        external.port(),
                        "kafka.external.port",
                        Optional.of(external.advertisedHost()),
                        external.advertisedPort())));
        return new Row(ListenerNames.KAFKA, "Kafka", List.copyOf(ports));
    }

    private static NodeStartException missing(Row row) {
        var key = row.name() + ".port";
        return new NodeStartException(key + " is set, but this program cannot serve " + row.title()
                + " clients: the module weirlog-" + row.name() + " is not on its class path. Add it, or set " + key
                + " to 'off'");
    }
}
