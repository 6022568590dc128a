package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumDescription.Member;
import io.weirlog.metadata.VoterAddresses;
import io.weirlog.metadata.image.Endpoint;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes Ratis connect to each voter where [VoterAddresses] says. Ratis itself keeps the first address that it has seen
/// for an id, which for a joining member is the oldest one in the log.
final class VoterRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(VoterRoutes.class);

    private final VoterAddresses addresses;
    private final Map<BrokerId, Endpoint> routes = new ConcurrentHashMap<>();

    VoterRoutes(VoterAddresses addresses) {
        this.addresses = addresses;
    }

    /// Takes over the connections of a server that has not started yet.
    @SuppressWarnings("unchecked") // The wrapper returns whatever the field's function returns.
    void install(RaftServer server) {
        try {
            var proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
            var field = PeerProxyMap.class.getDeclaredField("createProxy");
            field.setAccessible(true);
            var connect = (CheckedFunction<RaftPeer, Object, IOException>) field.get(proxies);
            CheckedFunction<RaftPeer, Object, IOException> routed = peer -> connect.apply(routed(peer));
            field.set(proxies, routed);
        } catch (ReflectiveOperationException e) {
            LOG.warn("a controller's new address needs a restart with this version of Ratis or Java", e);
        }
    }

    private RaftPeer routed(RaftPeer peer) {
        var id = RatisMembership.brokerId(peer.getId());
        var route = routes.computeIfAbsent(id, _ -> addresses.route(id, RatisMembership.endpoint(peer.getAddress())));
        return RatisMembership.peer(new QuorumConfig.Voter(id, route));
    }

    Endpoint to(Member member) {
        return addresses.route(member.id(), member.endpoint());
    }

    /// Notes the member's current address, and returns whether the connections to it lead elsewhere.
    boolean hasMoved(Member member) {
        var route = to(member);
        var before = routes.put(member.id(), route);
        return before != null && !before.equals(route);
    }
}
