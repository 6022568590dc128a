package io.weirlog.server.security;

import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.TlsMode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// Lists the ports that remote clients can use without authorization. This may be intended, so these are notices rather
/// than errors.
public final class OpenPorts {
    private OpenPorts() {}

    public static List<String> notices(NodeConfig config) {
        var notices = new ArrayList<String>();
        var network = config.network();
        if (network.auth().mode() != AuthMode.ON && isReachable(network.clientHost())) {
            notices.add("any client that reaches " + network.clientHost()
                    + " may read, write and administer everything: auth.mode is not on");
        }
        if (network.auth().mode() == AuthMode.ON
                && network.tlsMode() != TlsMode.ON
                && isReachable(config.cluster().internalHost())) {
            notices.add("any client that reaches the ports for nodes at "
                    + config.cluster().internalHost()
                    + " needs no rights, as tls.mode is " + network.tlsMode().value() + ": let only nodes reach them");
        }
        for (var listener : ListenerConfig.of(config)) {
            var host = listener.address().host();
            if (network.auth().mode() != AuthMode.ON && !host.equals(network.clientHost()) && isReachable(host)) {
                notices.add("any client that reaches the listener " + listener.endpoint() + " at " + host
                        + " needs no rights: auth.mode is not on");
            }
        }
        return notices;
    }

    /// Whether other machines may be able to reach a port bound to this host.
    private static boolean isReachable(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return true;
        }
    }
}
