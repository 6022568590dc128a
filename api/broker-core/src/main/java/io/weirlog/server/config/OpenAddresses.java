package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;

import io.weirlog.server.config.ConfigResult.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps a node on the loopback interface until its operator has chosen `auth.mode` (ADR 127).
public final class OpenAddresses {
    public static final String ALL = "0.0.0.0";

    private OpenAddresses() {}

    /// Applies the default of `client.host` that depends on `auth.mode`, and refuses an address that needs the choice.
    ///
    /// @param chosen the keys that the operator or the command has set
    static Optional<ConfigProblem> apply(Map<String, Setting> settings, Set<String> chosen) {
        var clientHost = NodeKeys.CLIENT_HOST.name();
        if (chosen.contains(SecurityKeys.AUTH_MODE.name())) {
            if (!chosen.contains(clientHost)) {
                settings.put(clientHost, new Setting(clientHost, ALL, new ConfigOrigin.Default()));
            }
            return Optional.empty();
        }
        var bound = hosts(settings, List.of(NodeKeys.CLIENT_HOST, NodeKeys.INTERNAL_HOST), ListenerKeys.HOST)
                .filter(host -> !AdvertisedHosts.isLoopback(host.name()))
                .map(host -> host.refusal(settings, " is not a loopback address"))
                .findFirst();
        // Clients and nodes would wait in vain at another name, unless the operator has put a proxy before the node.
        if (bound.isPresent() || chosen.contains(clientHost)) {
            return bound;
        }
        var advertised = List.of(NodeKeys.CLIENT_ADVERTISED_HOST, NodeKeys.INTERNAL_ADVERTISED_HOST);
        var voters = optional(settings, ControllerKeys.CONTROLLER_QUORUM).orElse(List.of()).stream()
                .map(voter -> new Host(ControllerKeys.CONTROLLER_QUORUM, voter.host()));
        return Stream.concat(hosts(settings, advertised, ListenerKeys.ADVERTISED_HOST), voters)
                .filter(host -> !host.name().matches("(?i)localhost|127\\.0\\.0\\.1"))
                .map(host -> host.refusal(settings, " is not 127.0.0.1, the default of client.host"))
                .findFirst();
    }

    private record Host(ConfigKey<?> key, String name) {
        ConfigProblem refusal(Map<String, Setting> settings, String reason) {
            return NodeConfigLoader.problem(settings, key, needsChoice(name + reason));
        }
    }

    private static Stream<Host> hosts(
            Map<String, Setting> settings, List<ConfigKey<String>> ofNode, ConfigKey<String> ofListeners) {
        return Stream.concat(ofNode.stream(), ListenerSettings.keys(settings, ofListeners).stream())
                .flatMap(key -> optional(settings, key).map(name -> new Host(key, name)).stream());
    }

    /// Returns the refusal for a node whose data come from a release that listened on all addresses by default. Its
    /// clients would otherwise lose it without a word.
    public static Optional<ConfigProblem> problemOfOlderData(NodeConfig config) {
        var keys = Set.of(SecurityKeys.AUTH_MODE.name(), NodeKeys.CLIENT_HOST.name());
        if (config.settings().stream()
                .anyMatch(one -> keys.contains(one.key()) && !(one.origin() instanceof ConfigOrigin.Default))) {
            return Optional.empty();
        }
        var reason = config.dataDir() + " has the data of a release before 0.7.0, which listened on all addresses";
        return Optional.of(new ConfigProblem(
                SecurityKeys.AUTH_MODE.name(),
                new ConfigOrigin.Default(),
                needsChoice(reason) + ". To serve only this machine, add 'client.host: 127.0.0.1' instead"));
    }

    private static String needsChoice(String reason) {
        return reason + ", so the node needs auth.mode. Add the line 'auth.mode: off' or the variable"
                + " WEIRLOG_AUTH_MODE=off to let everybody who reaches it do everything, or 'auth.mode: on' to demand"
                + " logins (docs/guides/security.md)";
    }
}
