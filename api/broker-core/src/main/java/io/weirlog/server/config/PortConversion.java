package io.weirlog.server.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Binds the ports that a Kafka broker does not have: gRPC, HTTP and those for nodes. Each may admit only clients that
/// one of the broker's listeners admitted at the same address.
///
/// It reads plain settings, because a result that still lacks its certificates must be compared too. It resolves no
/// names, because the file may belong to another machine.
final class PortConversion {
    private final List<Listener> all;
    /// The listeners that the ports are compared with. Those for controllers serve no records, so they count only if
    /// there are no others.
    private final List<Listener> serving;
    private final Map<String, String> settings;
    private final List<String> differences = new ArrayList<>();

    /// The proofs of identity that the gRPC and HTTP ports of a converted node can accept.
    enum Proof {
        NONE,
        PASSWORD,
        TOKEN
    }

    /// The first purpose has the best address for the node's ports, because the other brokers reach it.
    enum Purpose {
        BROKERS,
        CLIENTS,
        CONTROLLERS
    }

    /// @param host empty for all addresses
    /// @param proofs each is enough on its own
    record Listener(Purpose purpose, String host, Set<Proof> proofs) {}

    /// @param listeners at least one
    PortConversion(List<Listener> listeners, Map<String, String> settings) {
        var ofClients = listeners.stream()
                .filter(one -> one.purpose() != Purpose.CONTROLLERS)
                .toList();
        this.all = listeners;
        this.serving = ofClients.isEmpty() ? listeners : ofClients;
        this.settings = settings;
    }

    /// Returns the reasons why these ports would admit other clients than the broker.
    List<String> convert() {
        if (serving.stream().map(Listener::host).noneMatch(PortConversion::isWildcard)) {
            var best = serving.stream()
                    .min(Comparator.comparing(Listener::purpose))
                    .orElseThrow();
            settings.putIfAbsent(NodeKeys.CLIENT_HOST.name(), best.host());
        }
        settings.putIfAbsent(SecurityKeys.AUTH_MODE.name(), "off");
        var clientHost = settings.getOrDefault(NodeKeys.CLIENT_HOST.name(), OpenAddresses.ALL);
        comparePortsForClients(clientHost);
        comparePortsForNodes(settings.getOrDefault(NodeKeys.INTERNAL_HOST.name(), clientHost));
        return differences;
    }

    private void comparePortsForClients(String host) {
        if (!isOn(SecurityKeys.AUTH_MODE)) {
            if (!admitted(Proof.NONE, host)) {
                differences.add("auth.mode: is off, so the gRPC port at " + host
                        + " would serve clients without a login: set it to on");
            }
            return;
        }
        boolean hasPasswords = settings.entrySet().stream()
                .filter(one -> one.getKey().endsWith("." + ListenerKeys.MECHANISMS.name()))
                .anyMatch(one -> one.getValue().matches("(?i).*(SCRAM|PLAIN).*"));
        if (hasPasswords) {
            compareLogins(Proof.PASSWORD, "a password", host);
        }
        if (settings.containsKey(SecurityKeys.AUTH_OIDC_ISSUER.name())) {
            compareLogins(Proof.TOKEN, "an OpenID token", host);
        }
    }

    private void compareLogins(Proof proof, String words, String host) {
        if (!admitted(proof, host)) {
            differences.add("client.host: the gRPC port at " + host + " would admit clients with " + words
                    + " alone, but Kafka did not: choose another address, or set tls.client.auth to required");
        }
    }

    private void comparePortsForNodes(String host) {
        boolean wasOpen = !isOn(SecurityKeys.AUTH_MODE) && admitted(Proof.NONE, host);
        if (!wasOpen && !isOn(SecurityKeys.TLS_MODE)) {
            differences.add("tls.mode: is not on, so any client that reaches the ports for nodes at " + host
                    + " would need no login and no rights: set it to on (weirlog tls init creates certificates)");
        }
        var quorum = settings.getOrDefault(ControllerKeys.CONTROLLER_QUORUM.name(), "");
        var ownVoter = settings.getOrDefault(NodeKeys.NODE_ID.name(), "1") + "@";
        for (var voter : quorum.split("\\s*,\\s*", -1)) {
            if (voter.startsWith(ownVoter)
                    && !covers(host, voter.substring(ownVoter.length()))
                    && all.stream()
                            .anyMatch(one -> one.purpose() == Purpose.CONTROLLERS && !covers(host, one.host()))) {
                differences.add("internal.host: the ports for nodes would be at " + host
                        + ", but controller.quorum names " + voter + ": choose one address for both");
            }
        }
    }

    private boolean admitted(Proof proof, String host) {
        return serving.stream().anyMatch(one -> one.proofs().contains(proof) && covers(one.host(), host));
    }

    /// Returns whether all clients that reach `other` are known to reach `host`.
    private static boolean covers(String host, String other) {
        return isWildcard(host)
                || host.equalsIgnoreCase(other)
                || (AdvertisedHosts.isLoopback(host) && AdvertisedHosts.isLoopback(other));
    }

    private static boolean isWildcard(String host) {
        return host.isEmpty() || AdvertisedHosts.isWildcard(host);
    }

    private boolean isOn(ConfigKey<?> mode) {
        return "on".equalsIgnoreCase(settings.get(mode.name()));
    }
}
