package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.server.controller.BootstrapDecision.Result;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BootstrapDecisionTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);
    private static final BrokerId THREE = new BrokerId(3);
    private static final Optional<Duration> DELAY = Optional.of(Duration.ofSeconds(60));

    private final BootstrapDecision start =
            new BootstrapDecision(THREE, Set.of(ONE, TWO, THREE), Optional.empty(), DELAY);

    private static DescribeQuorumResponse empty(BrokerId node) {
        return DescribeQuorumResponse.newBuilder().setNodeId(node.value()).build();
    }

    /// @param registered whether each voter has been in service
    private static DescribeQuorumResponse quorum(BrokerId node, BrokerId active, Map<BrokerId, Boolean> registered) {
        var answer = DescribeQuorumResponse.newBuilder()
                .setNodeId(node.value())
                .setActiveNodeId(active.value())
                .setLogEnd(100);
        registered.forEach((voter, known) -> answer.addControllers(
                Controller.newBuilder().setNodeId(voter.value()).setRegistered(known)));
        return answer.build();
    }

    @Test
    void allWithoutMetadataFormTheQuorum() {
        assertInstanceOf(Result.Waits.class, start.judge(Map.of(), 0));
        assertInstanceOf(Result.Waits.class, start.judge(Map.of(ONE, empty(ONE)), 0));
        assertEquals(new Result.Forms(), start.judge(Map.of(TWO, empty(TWO)), 0), "1 has answered before");
    }

    /// As where a disk was not mounted: the quorum that knows them would be forgotten.
    @Test
    void whoeverHasPartitionsBeginsNoQuorum() {
        var broker = new BootstrapDecision(THREE, Set.of(ONE, TWO, THREE), Optional.of("orders-0"), DELAY);
        var waits = assertInstanceOf(Result.Waits.class, broker.judge(Map.of(ONE, empty(ONE), TWO, empty(TWO)), 0));
        assertTrue(waits.why().contains("orders-0"), waits::why);
        var mounted = quorum(ONE, ONE, Map.of(ONE, true));
        assertEquals(new Result.Joins(), broker.judge(Map.of(ONE, mounted, TWO, empty(TWO)), 0));
    }

    /// As where a cluster of one is given two more controllers.
    @Test
    void aQuorumWithoutThisNodeIsJoined() {
        var alone = quorum(ONE, ONE, Map.of(ONE, true));
        assertEquals(new Result.Joins(), start.judge(Map.of(ONE, alone, TWO, empty(TWO)), 0));
    }

    @Test
    void aSilentFounderMayKnowOfAQuorum() {
        var waits = assertInstanceOf(Result.Waits.class, start.judge(Map.of(TWO, empty(TWO)), 0));
        assertTrue(waits.why().contains("controllers 1"), waits::why);
    }

    @Test
    void whoeverComesLateTakesItsPlace() {
        var begun = Map.of(ONE, true, TWO, true, THREE, false);
        assertEquals(new Result.Forms(), start.judge(Map.of(ONE, quorum(ONE, ONE, begun)), 0));
    }

    @Test
    void whoeverHasLostItsLogDoesNotVoteAgain() {
        var before = Map.of(ONE, true, TWO, true, THREE, true);
        var waits = assertInstanceOf(Result.Waits.class, start.judge(Map.of(ONE, quorum(ONE, ONE, before)), 0));
        assertTrue(waits.why().contains("weirlog controller remove 3"), waits::why);
        var removed = Map.of(ONE, true, TWO, true);
        assertEquals(new Result.Joins(), start.judge(Map.of(ONE, quorum(ONE, ONE, removed)), 0));
    }

    @Test
    void aVoterWithoutItsLogLeavesOnceItWasMissedForTheWholeDelay() {
        assertInstanceOf(Result.Waits.class, start.judge(active(false), 0));
        assertInstanceOf(Result.Waits.class, start.judge(active(true), 60_000), "its namesake runs");
        assertInstanceOf(Result.Waits.class, start.judge(active(false), 70_000));
        var waits = assertInstanceOf(Result.Waits.class, start.judge(active(false), 129_000));
        assertTrue(waits.why().contains("by itself in 1 s"), waits::why);
        assertEquals(new Result.Leaves(), start.judge(active(false), 130_000));
    }

    /// A script may run the removal at any time, and must not hit a voter that has joined meanwhile.
    @Test
    void withoutADelayOnlyAnOperatorRemovesTheVoter() {
        var patient = new BootstrapDecision(THREE, Set.of(ONE, TWO, THREE), Optional.empty(), Optional.empty());
        for (long nowMillis : new long[] {0, 5_000, 61_000, 3_600_000}) {
            var waits = assertInstanceOf(Result.Waits.class, patient.judge(active(false), nowMillis));
            assertTrue(waits.why().contains("Run weirlog controller remove 3"), waits::why);
        }
        var removed = quorum(ONE, ONE, Map.of(ONE, true, TWO, true));
        assertEquals(new Result.Joins(), patient.judge(Map.of(ONE, removed), 3_600_100));
    }

    private static Map<BrokerId, DescribeQuorumResponse> active(boolean thirdIsInSync) {
        var answer = quorum(ONE, ONE, Map.of(ONE, true, TWO, true)).toBuilder()
                .addControllers(
                        Controller.newBuilder().setNodeId(3).setRegistered(true).setInSync(thirdIsInSync));
        return Map.of(ONE, answer.build());
    }

    /// The advice for a lost disk would remove the running controller, or form a second quorum beside it.
    @Test
    void aCopiedIdIsNotMistakenForALostDisk() {
        var justAdded = quorum(ONE, ONE, Map.of(ONE, true)).toBuilder()
                .addControllers(Controller.newBuilder()
                        .setNodeId(3)
                        .setRegistered(false)
                        .setInSync(true));
        var followsIt = quorum(ONE, THREE, Map.of(ONE, true, THREE, true));
        for (var answers : List.of(active(true), Map.of(ONE, justAdded.build()), Map.of(ONE, followsIt))) {
            var waits = assertInstanceOf(Result.Waits.class, start.judge(answers, 0));
            assertTrue(waits.why().startsWith("another node runs as controller 3"), waits::why);
        }
    }

    @Test
    void noneOfSeveralClustersIsJoinedByChance() {
        var first = quorum(ONE, ONE, Map.of(ONE, true));
        var second = quorum(TWO, TWO, Map.of(TWO, true));
        var waits = assertInstanceOf(Result.Waits.class, start.judge(Map.of(ONE, first, TWO, second), 0));
        assertTrue(waits.why().contains("1, 2 belong to separate clusters"), waits::why);
        assertEquals(new Result.Joins(), start.judge(Map.of(TWO, second), 0));
    }

    @Test
    void theActiveControllerIsBelievedBeforeTheOthers() {
        var lagging = quorum(ONE, TWO, Map.of(ONE, true, TWO, true, THREE, false));
        var newest = quorum(TWO, TWO, Map.of(ONE, true, TWO, true, THREE, true));
        assertInstanceOf(Result.Waits.class, start.judge(Map.of(ONE, lagging, TWO, newest), 0));
    }

    @Test
    void withoutAnActiveControllerNobodyKnows() {
        var searching = DescribeQuorumResponse.newBuilder()
                .setNodeId(ONE.value())
                .setLogEnd(100)
                .addControllers(Controller.newBuilder().setNodeId(3))
                .build();
        assertInstanceOf(Result.Waits.class, start.judge(Map.of(ONE, searching, TWO, empty(TWO)), 0));
    }
}
