package io.weirlog.server.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VotersTest {
    /// As node 1 sees them, which leads.
    private static Voters voters(int count, Integer... silent) {
        var quorum = DescribeQuorumResponse.newBuilder().setNodeId(1).setActiveNodeId(1);
        IntStream.rangeClosed(1, count)
                .forEach(id -> quorum.addControllers(Controller.newBuilder()
                        .setNodeId(id)
                        .setAddress("node-" + id + ":7173")
                        .setInSync(!List.of(silent).contains(id))));
        return Voters.of(quorum.build()).orElseThrow();
    }

    @Test
    void aStopMustLeaveAMajority() {
        assertEquals(List.of(), voters(3).againstStopOf(2));
        assertEquals(List.of(3), voters(3, 3).againstStopOf(2));
        assertEquals(List.of(), voters(3, 3).againstStopOf(3), "it is down already");
        assertEquals(List.of(), voters(3, 3).againstStopOf(7), "it does not vote");
        assertEquals(List.of(), voters(5, 3).againstStopOf(2));
        assertEquals(List.of(3, 4), voters(5, 3, 4).againstStopOf(2));
        assertEquals(List.of(), voters(1).againstStopOf(1), "nobody else could help");
    }

    @Test
    void theSilentOnesAreNamedWithTheirAddresses() {
        assertEquals(List.of(), voters(3).contacts());
        assertEquals(
                "[node 2 at node-2:7173: raft.port has not answered]",
                voters(3, 2).contacts().toString());
    }

    @Test
    void onlyTheActiveControllerKnows() {
        var follower = DescribeQuorumResponse.newBuilder()
                .setNodeId(2)
                .setActiveNodeId(1)
                .build();
        assertEquals(Optional.empty(), Voters.of(follower));
    }
}
