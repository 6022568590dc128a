package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.Endpoint;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts an election without waiting for the timeout when the leader is gone ([LeaderContact]).
///
/// The election begins with a pre-vote, which voters refuse while they hear from the leader. So one broken link does
/// not depose it.
///
/// A probe may outlast its voter. So this class never reads Raft's log, which throws once it is closed.
final class EarlyElection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);
    private static final int PROBE_MILLIS_MAX = 1_000;
    /// The other voters need to have noticed the loss as well.
    private static final long FIRST_TURN_MILLIS = LeaderContact.RECONNECT_MILLIS_MAX + 20;
    /// Voters stand one after the other, in the order of their ids, so that they do not split the vote.
    private static final long TURN_MILLIS = 200;

    private final RaftServer.Division division;
    private final LeaderContact contact;
    private final VoterRoutes routes;
    private final BooleanSupplier isFit;

    /// @param isFit whether this voter's disk allows it to lead
    EarlyElection(RaftServer.Division division, LeaderContact contact, VoterRoutes routes, BooleanSupplier isFit) {
        this.routes = routes;
        this.division = division;
        this.contact = contact;
        this.isFit = isFit;
    }

    /// A stream on which `sender` sent entries has broken. This method does not block.
    void streamBroke(BrokerId sender) {
        if (contact.broke(sender)) {
            Thread.ofVirtual().name("metadata-probe").start(() -> {
                if (isRunning()) {
                    RatisMembership.voters(division).stream()
                            .filter(voter -> voter.id().equals(sender))
                            .findAny()
                            .ifPresent(leader -> probe(sender, routes.to(leader)));
                }
            });
        }
    }

    /// Keeps the connection open for a moment, because a proxy or a dying process accepts one and then closes it.
    void probe(BrokerId leader, Endpoint address) {
        standInTurn(leader);
        try (var socket = new Socket()) {
            var host = InetAddress.getAllByName(address.host())[0];
            socket.connect(new InetSocketAddress(host, address.port()), PROBE_MILLIS_MAX);
            contact.reached(leader);
            socket.setSoTimeout(PROBE_MILLIS_MAX);
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketTimeoutException _) {
            return; // The connection has stayed open, or was never made.
        } catch (IOException e) {
            LOG.debug("controller {} does not answer at {}: {}", leader, address, e.toString());
        }
        if (contact.broke(leader)) {
            standInTurn(leader);
        }
    }

    private void standInTurn(BrokerId leader) {
        var self = RatisMembership.brokerId(division.getId());
        long before = RatisMembership.voters(division).stream()
                .filter(voter -> !voter.id().equals(leader) && voter.id().compareTo(self) < 0)
                .count();
        CompletableFuture.delayedExecutor(
                        FIRST_TURN_MILLIS + before * TURN_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                .execute(() -> standIfGone(leader));
    }

    private void standIfGone(BrokerId leader) {
        var info = division.getInfo();
        // Ratis changes roles under this monitor.
        synchronized (division) {
            boolean follows =
                    info.isFollower() && RatisMembership.peerId(leader).equals(info.getLeaderId());
            if (!follows
                    || !isRunning()
                    || !Roles.votes(division)
                    || !contact.isGone(leader)
                    || !isFit.getAsBoolean()) {
                return;
            }
            LOG.info("the connection of controller {} has closed: standing for election", leader);
            try {
                var stand = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                stand.setAccessible(true);
                stand.invoke(division, false);
            } catch (ReflectiveOperationException e) {
                LOG.warn("the election waits for its timeout with this version of Ratis or Java", e);
            }
        }
    }

    private boolean isRunning() {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }
}
