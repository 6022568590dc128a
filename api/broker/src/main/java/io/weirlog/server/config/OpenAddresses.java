package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;

import io.weirlog.server.config.ConfigResult.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
        var keys = new ArrayList<>(List.of(NodeKeys.CLIENT_HOST, NodeKeys.INTERNAL_HOST));
        keys.addAll(ListenerSettings.keys(settings, ListenerKeys.HOST));
        // A node that is known by another name would wait in vain on loopback, unless a proxy was put before it.
        boolean isBoundByDefault = !chosen.contains(clientHost);
        if (isBoundByDefault) {
            keys.addAll(List.of(NodeKeys.CLIENT_ADVERTISED_HOST, NodeKeys.INTERNAL_ADVERTISED_HOST));
            keys.addAll(ListenerSettings.keys(settings, ListenerKeys.ADVERTISED_HOST));
        }
        for (var key : keys) {
            var open = optional(settings, key).filter(host -> !AdvertisedHosts.isLoopback(host));
            if (open.isPresent()) {
                return Optional.of(refusal(settings, key, open.get()));
            }
        }
        return optional(settings, ControllerKeys.CONTROLLER_QUORUM).filter(_ -> isBoundByDefault).stream()
                .flatMap(voters -> voters.stream().map(VoterAddress::host))
                .filter(host -> !AdvertisedHosts.isLoopback(host))
                .findFirst()
                .map(host -> refusal(settings, ControllerKeys.CONTROLLER_QUORUM, host));
    }

    private static ConfigProblem refusal(Map<String, Setting> settings, ConfigKey<?> key, String host) {
        return NodeConfigLoader.problem(settings, key, needsChoice(host + " is not a loopback address"));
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
