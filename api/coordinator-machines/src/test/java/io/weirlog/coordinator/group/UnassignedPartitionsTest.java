package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.ClassicBench.named;
import static io.weirlog.coordinator.group.GroupBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.ClassicReply.State;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// G4: the new process of a static member does not know that its predecessor owed the group a rebalance.
class UnassignedPartitionsTest {
    private final ClassicBench classic = new ClassicBench(GroupConfig.DEFAULT);
    private final GroupBench bench = classic.machine;

    @BeforeEach
    void join() {
        classic.join("a", named("a", "orders"));
        classic.join("b", named("b", "orders"));
        bench.pass(3_000);
    }

    /// The leader takes the partitions 0 and 1, and gives these to `b`.
    private void assign(String leader, int generation, int... numbers) {
        classic.sync(leader, generation, Map.of(leader, assignment(0, 1), "b", assignment(numbers)));
        classic.sync("b", generation);
        assertEquals(State.STABLE, classic.state());
    }

    private String assignment(int... numbers) {
        return ClassicBench.text(ConsumerBytes.write(partitions(numbers), bench.topics(), 0));
    }

    private void ordersHas(int partitions) {
        var orders = Map.of("orders", new Topics.Topic(GroupBench.ORDERS, partitions));
        bench.topicsBecome(GroupBench.topics(bench.topics().metadataIndex() + 1, orders));
    }

    @Test
    void leaderAssignsThePartitionsThatWereAddedWhileItWasAway() {
        assign("a", 1, 2, 3);
        ordersHas(5);
        classic.beat("b", 1).done();

        var next = classic.join("a2", named("a", "orders"));
        assertEquals(GroupError.REBALANCING, classic.beat("b", 1).refused());
        classic.joinAgain("b", named("b", "orders"));
        assertEquals(2, next.joined().generation());
        assertEquals(2, next.joined().members().size());
    }

    @Test
    void coordinatorMayLearnOfThePartitionsAfterTheNewLeader() {
        assign("a", 1, 2, 3);
        assertTrue(classic.join("a2", named("a", "orders")).joined().isAssigned());
        ordersHas(5);
        assertEquals(GroupError.REBALANCING, classic.beat("b", 1).refused());
    }

    @Test
    void nextCoordinatorKnowsThatTheLeaderWasReplaced() {
        assign("a", 1, 2, 3);
        assertTrue(classic.join("a2", named("a", "orders")).joined().isAssigned());
        bench.failOver();
        classic.beat("b", 1).done();
        ordersHas(5);
        assertEquals(GroupError.REBALANCING, classic.beat("b", 1).refused());
    }

    /// A cooperative leader withholds a partition until its holder has joined without it.
    @Test
    void partitionThatTheFormerProcessHadToReleaseIsAssigned() {
        assign("a", 1, 2);
        assertTrue(classic.join("b2", named("b", "orders")).waits());
        assertEquals(GroupError.REBALANCING, classic.beat("a", 1).refused());
    }

    @Test
    void leaderThatOmitsAPartitionIsAskedOnlyOnce() {
        assign("a", 1, 2);
        classic.join("a2", named("a", "orders"));
        classic.joinAgain("b", named("b", "orders"));
        assign("a2", 2, 2);
        ordersHas(4);
        classic.beat("b", 2).done();
    }
}
