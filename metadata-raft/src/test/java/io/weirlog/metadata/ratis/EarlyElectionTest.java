package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumConfigs;
import io.weirlog.metadata.VoterAddresses;
import io.weirlog.metadata.image.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class EarlyElectionTest {
    private static final BrokerId LEADER = new BrokerId(2);

    /// A probe takes up to two seconds, and nothing catches an exception on its thread.
    @Test
    void aProbeMayOutlastItsVoter(@TempDir Path directory) throws Exception {
        var config = QuorumConfigs.single(directory, new UUID(0, 14), new BrokerId(19));
        var contact = new LeaderContact(() -> 0);
        contact.heard(LEADER, 1);
        EarlyElection election;
        try (var server = ElectionBackoffTest.server(config, directory)) {
            server.start();
            var division = server.getDivision(RaftGroupId.valueOf(config.clusterId()));
            var routes = new VoterRoutes(new VoterAddresses(config.voters(), true));
            election = new EarlyElection(division, contact, routes, () -> true);
        }

        // A port that is bound without listening refuses connections, like that of a dead leader.
        try (var refusing = new Socket()) {
            var loopback = InetAddress.getLoopbackAddress();
            refusing.bind(new InetSocketAddress(loopback, 0));
            var address = new Endpoint(loopback.getHostAddress(), refusing.getLocalPort());

            assertDoesNotThrow(() -> election.probe(LEADER, address));
        }
    }
}
