package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.ClassicBench.SESSION_MILLIS;
import static io.weirlog.coordinator.group.ClassicBench.named;
import static io.weirlog.coordinator.group.ClassicBench.reads;
import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.ClassicReply.State;
import org.junit.jupiter.api.Test;

/// How long a new coordinator waits for the former members of a classic group whose members are not stored.
class ClassicReturnTest {
    private static final int LONG_MILLIS = 30_000;
    private static final int VERY_LONG_MILLIS = 300_000;
    private static final ClassicMetadata SHORT = reads("orders");
    private static final ClassicMetadata LONG = lasting(LONG_MILLIS, SHORT);

    private final ClassicBench bench = new ClassicBench(GroupConfig.DEFAULT);

    private static ClassicMetadata lasting(int sessionMillis, ClassicMetadata metadata) {
        return new ClassicMetadata(
                metadata.instance(),
                metadata.clientId(),
                metadata.clientHost(),
                sessionMillis,
                metadata.rebalanceMillis(),
                metadata.protocolType(),
                metadata.protocols(),
                metadata.topics());
    }

    /// The coordinator changes, and no member comes back.
    private void assertNextCoordinatorWaits(int millis) {
        bench.machine.failOverWithoutMembers();
        bench.machine.pass(millis - 1);
        assertEquals(State.PREPARING_REBALANCE, bench.state());
        bench.machine.pass(1);
        assertEquals(State.EMPTY, bench.state());
    }

    private void storeSessionMillis(int millis) {
        var meta = bench.machine.describe().meta().withSessionMillisMax(millis);
        bench.machine.log.add(new GroupRecord.GroupChanged(GROUP, meta));
    }

    /// KafkaJS does that.
    @Test
    void aMemberThatComesBackAsANewOneWaitsForItsFormerSession() {
        bench.stable("a");
        bench.machine.failOverWithoutMembers();
        var next = bench.join("a2", SHORT);
        bench.machine.pass(SESSION_MILLIS - 1);
        assertTrue(next.waits());
        bench.machine.pass(1);
        assertEquals(2, next.joined().generation());
    }

    @Test
    void theLongestSessionCounts() {
        bench.stable(name -> name.equals("b") ? LONG : SHORT, "a", "b", "c");
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    @Test
    void aMemberThatIsBackMayBeSilentForTheLongestSession() {
        bench.stable(_ -> lasting(VERY_LONG_MILLIS, SHORT), "a");
        bench.machine.failOverWithoutMembers();
        bench.beat("a", 1);
        bench.machine.pass(VERY_LONG_MILLIS - 1);
        assertEquals(State.PREPARING_REBALANCE, bench.state());
        bench.machine.pass(1);
        assertEquals(State.EMPTY, bench.state());
    }

    @Test
    void aRecordWithoutASessionMeansTheDefault() {
        bench.stable("a");
        storeSessionMillis(0);
        assertNextCoordinatorWaits(45_000);
    }

    @Test
    void aShortSessionDoesNotStandForUnknownOnes() {
        bench.stable("a", "b");
        storeSessionMillis(0);
        bench.machine.failOverWithoutMembers();
        bench.beat("a", 1).done();
        bench.joinAgain("a", SHORT);
        assertNextCoordinatorWaits(45_000);
    }

    @Test
    void theWaitIsAtMost45Seconds() {
        bench.stable(_ -> lasting(VERY_LONG_MILLIS, SHORT), "a");
        assertNextCoordinatorWaits(45_000);
    }

    /// It owns nothing before that.
    @Test
    void aNewcomerDoesNotCountBeforeItsGeneration() {
        bench.stable("a");
        assertTrue(bench.join("b", LONG).waits());
        assertNextCoordinatorWaits(SESSION_MILLIS);
    }

    @Test
    void aNewcomerCountsWithItsGeneration() {
        bench.stable("a");
        bench.join("b", LONG);
        assertEquals(2, bench.joinAgain("a", SHORT).joined().generation());
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    @Test
    void aSessionThatGrowsWithinAGenerationCounts() {
        bench.stable("a", "b");
        assertEquals(1, bench.joinAgain("b", LONG).joined().generation());
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    @Test
    void repeatedJoinsWriteNothing() {
        bench.stable("a", "b");
        bench.joinAgain("b", LONG);
        var records = bench.machine.log.size();
        assertEquals(1, bench.joinAgain("b", LONG).joined().generation());
        assertEquals(records, bench.machine.log.size());
    }

    @Test
    void theSecondNewCoordinatorWaitsAsLongAsTheFirst() {
        bench.stable(name -> name.equals("b") ? LONG : SHORT, "a", "b");
        bench.machine.failOverWithoutMembers();
        bench.beat("a", 1).done();
        bench.joinAgain("a", SHORT);
        bench.machine.pass(LONG_MILLIS / 2);
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    @Test
    void theNextProcessOfAStaticMemberMayHaveALongerSession() {
        bench.stable(name -> named(name, "orders"), "a", "b");
        var next = bench.join("b2", lasting(LONG_MILLIS, named("b", "orders")));
        assertEquals(1, next.joined().generation());
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    @Test
    void aShorterSessionDoesNotCountBeforeTheNextGeneration() {
        bench.stable(name -> lasting(LONG_MILLIS, named(name, "orders")), "a");
        assertEquals(1, bench.join("a2", named("a", "orders")).joined().generation());
        assertNextCoordinatorWaits(LONG_MILLIS);
    }

    /// The new coordinator does not know the instance ids of the former members.
    @Test
    void aStaticMemberThatRestartsDuringTheChangeWaitsAtMost45Seconds() {
        var metadata = lasting(VERY_LONG_MILLIS, named("a", "orders"));
        bench.stable(_ -> metadata, "a");
        bench.machine.failOverWithoutMembers();
        var next = bench.join("a2", metadata);
        bench.machine.pass(45_000 - 1);
        assertTrue(next.waits());
        bench.machine.pass(1);
        assertEquals(2, next.joined().generation());
    }

    @Test
    void aMemberThatHasLeftCountsNoMoreInTheNextGeneration() {
        bench.stable(name -> name.equals("b") ? LONG : SHORT, "a", "b");
        bench.leave("b");
        assertEquals(2, bench.joinAgain("a", SHORT).joined().generation());
        assertNextCoordinatorWaits(SESSION_MILLIS);
    }

    @Test
    void anEmptyGroupWaitsForNobodyAndForgetsTheSession() {
        bench.stable(_ -> LONG, "a");
        bench.leave("a");
        bench.machine.failOverWithoutMembers();
        assertEquals(State.EMPTY, bench.state());
        assertEquals(0, bench.machine.describe().meta().sessionMillisMax());
        bench.stable("b");
        assertNextCoordinatorWaits(SESSION_MILLIS);
    }
}
