package io.weirlog.server.explain;

import static io.weirlog.server.explain.Scene.LATER;
import static io.weirlog.server.explain.Scene.ONE;
import static io.weirlog.server.explain.Scene.ORDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.weirlog.server.explain.finding.Since;
import io.weirlog.server.explain.text.FindingText;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.DescribeTransactionResponse;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.GroupDelay;
import io.weirlog.v1.GroupDelayKind;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.v1.TransactionEnder;
import io.weirlog.v1.TransactionState;
import io.weirlog.v1.TransactionSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What can go wrong with groups and transactions, from what their coordinators say.
class CoordinatedFaultsTest {
    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    private static DescribeGroupResponse.Builder group(GroupState state) {
        return DescribeGroupResponse.newBuilder().setGroupId("billing").setState(state);
    }

    private static GroupOffset offset(int partition, long lag, long lagSeconds, String member) {
        return GroupOffset.newBuilder()
                .setTopic("orders")
                .setPartition(partition)
                .setHighWatermark(1_000)
                .setLagRecords(lag)
                .setLagAge(seconds(lagSeconds))
                .setMemberId(member)
                .build();
    }

    private static FindingText first(Explanation explanation) {
        return FindingTexts.of(explanation.findings().getFirst());
    }

    @Test
    void oneMemberIsBehindOrAllAre() {
        var one = group(GroupState.GROUP_STATE_STABLE)
                .addOffsets(offset(0, 5, 1, "a"))
                .addOffsets(offset(1, 40, 700, "b"))
                .addOffsets(offset(2, 60, 900, "b"))
                .build();
        var explained = Explanations.group(one, LATER);
        assertEquals("Group billing is stable, with 0 members. Its lag is 105 records.", explained.summary());
        assertEquals(
                Optional.of(Since.exactly(LATER.minusSeconds(900))),
                explained.findings().getFirst().since());
        var told = first(explained);
        assertEquals("Group billing is 100 records behind in orders-2, orders-1.", told.what());
        assertTrue(told.cause().startsWith("Only partitions of member b are lagging"), told::cause);

        var all = group(GroupState.GROUP_STATE_STABLE)
                .addOffsets(offset(0, 50, 600, "a"))
                .addOffsets(offset(1, 40, 700, "b"))
                .build();
        assertEquals(
                "The members consume more slowly than the producers write.",
                first(Explanations.group(all, LATER)).cause());
        var nobody = group(GroupState.GROUP_STATE_STABLE)
                .addOffsets(offset(0, 50, 600, ""))
                .build();
        assertEquals(
                "No member is assigned to these partitions.",
                first(Explanations.group(nobody, LATER)).cause());
    }

    @Test
    void aGroupAtWorkIsNotBehind() {
        var busy = group(GroupState.GROUP_STATE_STABLE)
                .addOffsets(offset(0, 5, 9, "a"))
                .build();
        assertEquals(List.of(), Explanations.group(busy, LATER).findings());
    }

    /// Who waits for the revoked partitions is told with them, and not once more.
    @Test
    void theMemberThatDoesNotLetGoIsNamedFirst() {
        var partitions =
                TopicPartitions.newBuilder().setTopic("orders").addPartitions(2).addPartitions(3);
        var stuck = group(GroupState.GROUP_STATE_RECONCILING)
                .addDelays(GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_REVOKING)
                        .setMemberId("a")
                        .addPartitions(partitions)
                        .setLastsFor(seconds(42))
                        .setSilentFor(seconds(30))
                        .setEndsWithin(seconds(18)))
                .addDelays(GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_WAITING)
                        .setMemberId("b")
                        .addPartitions(partitions)
                        .addAwaitedMemberIds("a"))
                .build();
        var explained = Explanations.group(stuck, LATER);
        assertEquals(1, explained.findings().size(), explained::toString);
        assertEquals(
                Optional.of(Since.exactly(LATER.minusSeconds(42))),
                explained.findings().getFirst().since());
        var told = first(explained);
        assertEquals("Member a has not released orders-2, orders-3: b is waiting.", told.what());
        assertTrue(told.cause().contains("30 s ago"), told::cause);
        assertTrue(told.remedy().contains("in 18 s at the latest"), told::remedy);
    }

    @Test
    void membersOfAnOlderKindHaveToJoinAgain() {
        var joining = group(GroupState.GROUP_STATE_RECONCILING)
                .addDelays(GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_JOINING)
                        .setCause("member c joins")
                        .addAwaitedMemberIds("a")
                        .setLastsFor(seconds(5))
                        .setEndsWithin(seconds(55)))
                .build();
        var told = first(Explanations.group(joining, LATER));
        assertEquals("Group billing is rebalancing, and is waiting for a.", told.what());
        assertEquals("member c joins", told.cause());
        assertEquals("Wait: the rebalance continues in 55 s at the latest.", told.remedy());
    }

    private static DescribeTransactionResponse.Builder transaction(TransactionState state) {
        return DescribeTransactionResponse.newBuilder()
                .setSummary(TransactionSummary.newBuilder()
                        .setTransactionalId("pay roll")
                        .setState(state))
                .setUsedTime(Timestamp.newBuilder().setSeconds(LATER.getEpochSecond()));
    }

    @Test
    void aTransactionCannotEndSinceAPartitionHasNoLeader() {
        var scene = new Scene(Map.of()).becomes(Optional.empty(), ONE).outOfService(ONE);
        var ending = transaction(TransactionState.TRANSACTION_STATE_COMMITTING)
                .addPartitions(TopicPartitions.newBuilder().setTopic("orders").addPartitions(0))
                .build();
        var blocking = Explanations.blocking(scene.snapshot(), List.of(ORDERS));
        var kinds = Explanations.transaction(ending, blocking).findings().stream()
                .map(finding -> FindingTexts.of(finding).kind())
                .toList();
        assertEquals(List.of(FindingKind.FINDING_KIND_NO_LEADER, FindingKind.FINDING_KIND_TRANSACTION_ENDING), kinds);
    }

    @Test
    void aTransactionWasAbortedByItsTimeout() {
        var aborted = transaction(TransactionState.TRANSACTION_STATE_ABORTED)
                .setLastEndedBy(TransactionEnder.TRANSACTION_ENDER_TIMEOUT)
                .build();
        var told = first(Explanations.transaction(aborted, List.of()));
        assertEquals("It was open for longer than its timeout.", told.cause());
        assertEquals(List.of("weirlog transaction describe 'pay roll'"), told.commands());
        var byProducer = transaction(TransactionState.TRANSACTION_STATE_ABORTED)
                .setLastEndedBy(TransactionEnder.TRANSACTION_ENDER_PRODUCER)
                .build();
        assertEquals(List.of(), Explanations.transaction(byProducer, List.of()).findings());
    }
}
