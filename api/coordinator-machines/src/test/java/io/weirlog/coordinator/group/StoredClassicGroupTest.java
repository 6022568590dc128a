package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.ClassicBench.SESSION_MILLIS;
import static io.weirlog.coordinator.group.ClassicBench.named;
import static io.weirlog.coordinator.group.ClassicBench.reads;
import static io.weirlog.coordinator.group.ClassicBench.ref;
import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.ClassicReply.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A classic group whose members are stored, under a new coordinator.
class StoredClassicGroupTest {
    private static final ClassicMetadata ORDERS = reads("orders");

    private final ClassicBench bench = new ClassicBench(GroupConfig.DEFAULT);

    private static List<String> storedMembers(ClassicBench bench) {
        return bench.machine.machine().records().stream()
                .filter(GroupRecord.ClassicMemberChanged.class::isInstance)
                .map(record ->
                        ((GroupRecord.ClassicMemberChanged) record).member().value())
                .toList();
    }

    private static ClassicMetadata withBytes(int bytes) {
        var protocol = new ClassicMetadata.Protocol("range", OpaqueBytes.of(new byte[bytes]));
        return new ClassicMetadata(
                Optional.empty(), "", "", SESSION_MILLIS, SESSION_MILLIS, "connect", List.of(protocol), Set.of());
    }

    @Test
    void aStableGroupGoesOnInItsGeneration() {
        int generation = bench.stable("b", "a");
        var before = bench.machine.describe();
        int records = bench.machine.log.size();
        bench.machine.failOver();
        assertEquals(before, bench.machine.describe());
        bench.pass(10 * SESSION_MILLIS, generation, "a", "b");
        bench.beat("a", generation).done();
        assertEquals("a", bench.sync("a", generation).assignment());
        assertEquals(member("b"), bench.joinAgain("a", ORDERS).joined().leader());
        assertEquals(records, bench.machine.log.size(), "neither the change nor a healthy group writes records");
    }

    @Test
    void onlyItsMembersCommit() {
        int generation = bench.stable("a");
        bench.machine.failOver();
        assertEquals(
                List.of(Optional.empty()),
                bench.commit(Optional.of(ref("a", generation)), 0, 7).results());
        assertEquals(
                GroupError.UNKNOWN_MEMBER, bench.beat("stranger", generation).refused());
    }

    @Test
    void aCrashBetweenJoinAndSyncCostsOneRebalanceWithoutAWait() {
        bench.stable("a");
        bench.join("b", ORDERS);
        assertEquals(2, bench.joinAgain("a", ORDERS).joined().generation());
        bench.machine.failOver();
        assertEquals(GroupError.REBALANCING, bench.sync("b", 2).refused());
        var first = bench.joinAgain("b", ORDERS);
        assertTrue(first.waits(), "the other member may still hold partitions");
        assertEquals(3, bench.joinAgain("a", ORDERS).joined().generation());
        assertEquals(3, first.joined().generation());
    }

    @Test
    void aMemberThatLeftBeforeTheChangeIsNotAwaited() {
        bench.stable("a", "b");
        bench.leave("b");
        bench.machine.failOver();
        assertEquals(GroupError.REBALANCING, bench.beat("a", 1).refused());
        assertEquals(2, bench.joinAgain("a", ORDERS).joined().generation());
    }

    @Test
    void aGroupWithOnlyNewcomersIsEmptyAfterTheChange() {
        bench.stable("a");
        bench.join("unconfirmed", ClassicRequest.IdSource.DRAWN_TO_CONFIRM, ORDERS);
        assertTrue(bench.join("b", ORDERS).waits());
        bench.leave("a");
        bench.machine.failOver();
        assertEquals(State.EMPTY, bench.state());
        assertTrue(bench.machine.describe().meta().emptySinceMillis().isPresent());
    }

    @Test
    void theNextProcessOfANewcomerIsANewcomer() {
        bench.stable("a");
        bench.join("b", named("b", "orders"));
        bench.join("b2", named("b", "orders"));
        assertEquals(List.of("a"), storedMembers(bench));
    }

    @Test
    void anUnusedMemberIdLeavesAGroupOfTheOtherProtocolAlone() {
        bench.join("unconfirmed", ClassicRequest.IdSource.DRAWN_TO_CONFIRM, ORDERS);
        bench.machine.pass(SESSION_MILLIS / 2);
        bench.machine.join("a");
        bench.machine.pass(SESSION_MILLIS / 2);
        bench.machine.failOver();
        assertEquals(1, bench.machine.describe().members().size());
    }

    @Test
    void aJoinWritesOnlyTheNewSubscriptionOfAStoredMember() {
        bench.stable("a", "b", "c");
        bench.joinAgain("a", ORDERS);
        int records = bench.machine.log.size();
        bench.joinAgain("b", ORDERS);
        bench.join("d", ORDERS);
        assertEquals(records, bench.machine.log.size());
        bench.joinAgain("b", reads("orders", "bills"));
        assertEquals(records + 1, bench.machine.log.size());
        bench.joinAgain("c", ORDERS);
        assertEquals(List.of("a", "b", "c", "d"), storedMembers(bench));
    }

    @Test
    void aStaticMemberRestartsAcrossChangesWithoutARebalance() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        bench.machine.failOver();
        assertEquals(1, bench.join("b2", named("b", "orders")).joined().generation());
        bench.machine.failOver();
        assertEquals("b", bench.sync("b2", 1).assignment());
        var former = new ClassicRequest.Ref(member("b"), 1, Optional.of(new InstanceId("b")));
        assertEquals(
                GroupError.FENCED_MEMBER,
                bench.ask(new ClassicRequest.Heartbeat(GROUP, former)).refused());
        assertEquals(List.of("a", "b2"), storedMembers(bench));
    }

    @Test
    void aNewSubscriptionOfAStaticMemberStillRebalances() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        assertTrue(bench.join("b2", named("b", "bills")).waits());
        bench.machine.failOver();
        assertEquals(GroupError.REBALANCING, bench.beat("a", 1).refused());
    }

    @Test
    void aGroupThatGrowsTooLargeWaitsForItsMembersInstead() {
        var large = withBytes(900_000);
        bench.stable(_ -> large, "a", "b", "c", "d");
        assertEquals(4, storedMembers(bench).size());
        bench.join("e", large);
        List.of("a", "b", "c", "d").forEach(member -> bench.joinAgain(member, large));
        bench.sync("a", 2, Map.of());
        assertEquals(List.of(), storedMembers(bench));
        bench.machine.failOver();
        assertEquals(State.PREPARING_REBALANCE, bench.state());
        bench.beat("e", 2).done();
    }

    private static long membersThatFit(ClassicBench small) {
        var large = withBytes(100_000);
        small.stable(_ -> large, "a", "b", "c");
        small.machine.pass(SESSION_MILLIS - 1);
        return IntStream.range(0, 10)
                .takeWhile(i -> small.join("new" + i, large).waits())
                .count();
    }

    @Test
    void storedMembersTakeNoMemoryFromOthers() {
        var config = GroupBench.withMemory(1 << 20);
        assertEquals(4, membersThatFit(new ClassicBench(config)));
        var small = new ClassicBench(config);
        assertEquals(4, membersThatFit(small));
        assertEquals(List.of("a", "b", "c"), storedMembers(small));
    }

    @Test
    void aRecordSharesTheDataOfItsMember() {
        bench.stable(_ -> withBytes(100), "a", "b");
        for (int bytes : List.of(100, 10)) {
            bench.joinAgain("b", withBytes(bytes));
            var live = bench.machine.describe().classicMembers().getLast();
            var stored = (GroupRecord.ClassicMemberChanged)
                    bench.machine.machine().records().getLast();
            assertSame(live.metadata(), stored.metadata());
        }
    }

    @Test
    void aGroupConvertsUnderTheNextCoordinator() {
        var consumer = ClassicBench.consumer(Optional.empty(), SESSION_MILLIS, SESSION_MILLIS, List.of());
        bench.join("a", consumer);
        bench.machine.pass(3_000);
        var all = GroupBench.partitions(0, 1, 2, 3);
        var assignment = ConsumerBytes.write(List.copyOf(all), bench.machine.topics(), 0);
        bench.ask(new ClassicRequest.Sync(
                GROUP, ref("a", 1), Optional.empty(), Optional.empty(), Map.of(member("a"), assignment)));
        bench.machine.failOver();
        var metadata =
                GroupBench.metadata(Optional.empty(), Subscription.of("orders")).with(KafkaMember.consumer(""));
        var joined =
                bench.machine.ask(GroupReply.Membership.class, new GroupRequest.Join(GROUP, member("b"), metadata));
        assertEquals(Set.of(), joined.assigned(), "the classic member holds all partitions");
        assertEquals(List.of(), storedMembers(bench));
        bench.machine.failOver();
        assertEquals(2, bench.machine.describe().members().size());
    }

    @Test
    void nothingIsLeftOfMembersThatExpire() {
        bench.stable("a", "b");
        bench.machine.pass(SESSION_MILLIS);
        assertEquals(1, bench.machine.machine().records().size());
    }
}
