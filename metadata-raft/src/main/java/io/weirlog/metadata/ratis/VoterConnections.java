package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.ratis.SilentVoters.Sight;
import io.weirlog.scheduler.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces connections to voters that have another address ([VoterRoutes]) or are silent ([SilentVoters]). Ratis
/// itself waits for a connection to break.
final class VoterConnections {
    private static final Logger LOG = LoggerFactory.getLogger(VoterConnections.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final RaftServer server;
    private final RaftGroupId groupId;
    private final RatisMembership membership;
    private final VoterRoutes routes;
    private final SilentVoters decision = new SilentVoters();
    /// The voters whose silence has been logged.
    private final Set<BrokerId> told = new HashSet<>();
    /// The configuration whose addresses the routes have.
    private @Nullable RaftConfiguration routed;

    VoterConnections(RaftServer server, RaftGroupId groupId, RatisMembership membership, VoterRoutes routes) {
        this.membership = membership;
        this.routes = routes;
        this.server = server;
        this.groupId = groupId;
    }

    /// The server must have started. The checks never block, and end with the timer.
    void start(ScheduledExecutorService timer) {
        var _ = Scheduler.every(INTERVAL, timer, "voter-connections", this::look);
    }

    private void look() {
        try {
            var division = server.getDivision(groupId);
            followAddresses(division);
            var sight = sight(division);
            tell(sight);
            decision.step(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), sight)
                    .forEach(this::replace);
        } catch (IOException e) {
            LOG.debug("nothing to watch: the quorum member is closed");
        }
    }

    /// A configuration is immutable, and only a leader knows other members: those that it is adding.
    @SuppressWarnings("ReferenceEquality") // Ratis takes two peers with different addresses for equal.
    private void followAddresses(RaftServer.Division division) {
        var configuration = division.getRaftConf();
        if (configuration != routed || division.getInfo().isLeader()) {
            membership.members(division, configuration).stream()
                    .filter(routes::hasMoved)
                    .forEach(member -> replace(member.id()));
            routed = configuration;
        }
    }

    private static Sight sight(RaftServer.Division division) {
        var info = division.getInfo();
        if (!info.isAlive() || !Roles.votes(division)) {
            return new Sight.Follows();
        }
        if (info.isLeader()) {
            try {
                Map<BrokerId, Long> silence = new HashMap<>();
                for (var follower : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
                    var id = RaftPeerId.valueOf(follower.getId().getId());
                    silence.put(RatisMembership.brokerId(id), follower.getLastRpcElapsedTimeMs());
                }
                return new Sight.Leads(silence);
            } catch (IllegalStateException e) {
                return new Sight.Follows(); // The term or role has just changed. The next check sees the new one.
            }
        }
        if (info.getLeaderId() != null) {
            return new Sight.Follows();
        }
        return new Sight.Searches(division.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(division.getId()))
                .map(RatisMembership::brokerId)
                .collect(Collectors.toSet()));
    }

    /// Logs once when a voter falls silent, and once when it answers again.
    private void tell(Sight sight) {
        if (sight instanceof Sight.Leads(var silenceMillis)) {
            told.retainAll(silenceMillis.keySet());
            silenceMillis.forEach((voter, millis) -> {
                if (millis >= SilentVoters.SILENCE_MILLIS_MAX) {
                    if (told.add(voter)) {
                        LOG.warn("controller {} has not answered for {} ms: reconnecting until it does", voter, millis);
                    }
                } else if (told.remove(voter)) {
                    LOG.info("controller {} answers again", voter);
                }
            });
        } else {
            told.clear();
        }
    }

    private void replace(BrokerId voter) {
        LOG.debug("replacing the connections to controller {}", voter);
        // Use a separate thread, because closing the old connections waits some seconds for calls in flight.
        Thread.ofVirtual()
                .name("metadata-connection-" + voter)
                .start(() -> server.getServerRpc()
                        .handleException(RatisMembership.peerId(voter), new IOException("the voter is silent"), true));
    }
}
