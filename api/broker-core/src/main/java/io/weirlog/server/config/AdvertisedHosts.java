package io.weirlog.server.config;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Finds advertised wildcard addresses. They are not refused, because they work for clients on the same machine.
public final class AdvertisedHosts {
    private static final Pattern WILDCARD = Pattern.compile("[0.:]+");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|::1|(0+:){7}0*1");

    private AdvertisedHosts() {}

    /// Resolves no name, because a configuration may belong to another machine.
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }

    public static boolean isWildcard(String host) {
        return WILDCARD.matcher(host).matches();
    }

    public static List<String> warnings(BrokerId node, Map<String, Endpoint> endpoints) {
        return new TreeMap<>(endpoints)
                .entrySet().stream()
                        .filter(one -> isWildcard(one.getValue().host()))
                        .map(one -> "node " + node + " advertises " + one.getValue()
                                + ", which other machines cannot reach: set "
                                + ListenerKeys.ofEndpoint(one.getKey(), "advertised.host") + " to its name or address")
                        .toList();
    }
}
