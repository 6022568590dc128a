package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.ClassicBench.named;
import static io.weirlog.coordinator.group.ClassicBench.reads;
import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicReply.State;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Members of classic groups that have a name of their own (KIP-345): a new process takes the place of the one before.
class ClassicStaticMembersTest {
    private final ClassicBench bench = new ClassicBench(GroupConfig.DEFAULT);

    private static ClassicRequest.Ref ref(String member, int generation, String instance) {
        return new ClassicRequest.Ref(new MemberId(member), generation, Optional.of(new InstanceId(instance)));
    }

    private GroupError refused(String member, String instance) {
        return bench.ask(new ClassicRequest.Heartbeat(GROUP, ref(member, 1, instance)))
                .refused();
    }

    @Test
    void theNextProcessTakesOverWithoutARebalance() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var b2 = bench.join("b2", IdSource.DRAWN_TO_CONFIRM, named("b", "orders"));
        assertEquals(1, b2.joined().generation(), "nobody asks it to confirm its id");
        assertEquals(List.of(), b2.joined().members());
        assertEquals("b", bench.sync("b2", 1).assignment());
        bench.beat("a", 1).done();
        assertEquals(GroupError.FENCED_MEMBER, refused("b", "b"));
        assertEquals(
                GroupError.FENCED_MEMBER,
                bench.joinAgain("b", named("b", "orders")).refused());
        assertEquals(GroupError.UNKNOWN_MEMBER, bench.beat("b", 1).refused());
        assertEquals(GroupError.UNKNOWN_MEMBER, refused("b2", "c"));
    }

    /// KAFKA-10284.
    @Test
    void theProcessBeforeStaysFencedAtTheNextCoordinator() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        assertEquals(1, bench.join("b2", named("b", "orders")).joined().generation());
        bench.machine.failOver();
        assertEquals(
                GroupError.FENCED_MEMBER,
                bench.commit(Optional.of(ref("b", 1, "b")), 0, 5).refused());
        assertEquals(GroupError.FENCED_MEMBER, refused("b", "b"));
        assertEquals(
                GroupError.FENCED_MEMBER,
                bench.joinAgain("b", named("b", "orders")).refused());
        assertEquals(
                List.of(Optional.of(GroupError.UNKNOWN_MEMBER)),
                bench.leave("b").results());
        assertEquals(
                List.of(Optional.empty()),
                bench.commit(Optional.of(ref("b2", 1, "b")), 0, 7).results());
    }

    /// KAFKA-12759: Kafka leaves it at the topics that the process before wanted.
    @Test
    void whoWantsOtherTopicsHasTheGroupAssignAnew() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        assertTrue(bench.join("b2", named("b", "orders", "bills")).waits());
        assertEquals(GroupError.REBALANCING, bench.beat("a", 1).refused());
    }

    /// KIP-814.
    @Test
    void aLeaderThatComesBackDoesNotAssign() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var a2 = bench.join("a2", named("a", "orders")).joined();
        assertTrue(a2.isAssigned());
        assertEquals(new MemberId("a2"), a2.leader());
        assertEquals(2, a2.members().size());
        assertEquals("a", bench.sync("a2", 1).assignment());
    }

    /// Told that it leads, it would assign.
    @Test
    void anOldLeaderThatComesBackIsToldThatAnotherOneLeads() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var join = new ClassicRequest.Join(GROUP, new MemberId("a2"), IdSource.DRAWN, named("a", "orders"), "", false);
        var a2 = bench.ask(join).joined();
        assertEquals(new MemberId("a"), a2.leader());
        assertEquals(List.of(), a2.members());
        assertEquals("a", bench.sync("a2", 1).assignment());
        assertTrue(bench.joinAgain("a2", named("a", "orders")).waits(), "it leads all the same");
    }

    @Test
    void theProcessBeforeIsToldAtOnce() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var c = bench.join("c", named("c", "orders"));
        var c2 = bench.join("c2", named("c", "orders"));
        assertEquals(GroupError.FENCED_MEMBER, c.refused());
        bench.joinAgain("a", named("a", "orders"));
        bench.joinAgain("b", named("b", "orders"));
        assertEquals(2, c2.joined().generation());

        var b = bench.sync("b", 2);
        bench.join("b2", named("b", "orders"));
        assertEquals(GroupError.FENCED_MEMBER, b.refused());
        assertEquals(State.PREPARING_REBALANCE, bench.state(), "the leader assigns to one that is no more");
    }

    /// Others rebalance while it restarts: it has its part, and its session goes on.
    @Test
    void aMemberThatIsAwayKeepsItsPlace() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var c = bench.join("c", reads("orders"));
        bench.pass(5_000, 1, "b");
        bench.joinAgain("a", named("a", "orders"));
        bench.pass(ClassicBench.REBALANCE_MILLIS - 5_000, 1, "b");
        assertEquals(3, bench.machine.describe().classicMembers().size());
        assertEquals(2, c.joined().generation());
        assertEquals(
                "A", bench.sync("a", 2, Map.of("a", "A", "b", "B", "c", "C")).assignment());
        assertEquals(
                "B",
                bench.sync("b2", bench.join("b2", named("b", "orders")).joined().generation())
                        .assignment());
    }
}
