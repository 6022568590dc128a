package io.weirlog.server.security;

import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;

/// A Kafka listener whose clients act as one user without a login.
///
/// @param name its name in the broker's registration
public record OpenListener(String name, String user, boolean isSuperUser) {
    public static List<OpenListener> of(NodeConfig config) {
        var open = new ArrayList<OpenListener>();
        for (var listener : ListenerConfig.of(config)) {
            if (listener.logins() instanceof ListenerConfig.Logins.AsUser(var user)) {
                var superUsers = config.network().auth().superUsers();
                open.add(new OpenListener(listener.endpoint(), user, FixedRights.isListed(superUsers, user)));
            }
        }
        return open;
    }

    /// @param brokers names the brokers that have this listener
    public String notice(String brokers) {
        return "any client that reaches the listener " + name + " of " + brokers + " acts as the "
                + (isSuperUser ? "super user '" : "user '") + user + "' without a login";
    }
}
