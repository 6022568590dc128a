package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.metadata.controller.LogReview;
import io.weirlog.metadata.controller.RecoveryStatus;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.PartitionReview;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Recoveries that meet moves, elections, earlier recoveries and logs that cannot be compared.
class RecoveryInterplayTest extends RecoveryScenario {
    private static final int JUMPED_EPOCH = 200_000_000;

    private void move(int... target) {
        var replicas = IntStream.of(target).mapToObj(BrokerId::new).toList();
        var move = new ReplicaMove(id(), Optional.of(replicas).filter(_ -> target.length > 0));
        cluster.apply(new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), false));
    }

    private void electUnclean(int broker) {
        cluster.accepted(new MetadataCommand.ElectLeaders(
                Commands.request(), ElectionKind.UNCLEAN, List.of(id()), Map.of(id(), new BrokerId(broker)), Map.of()));
    }

    private void openForAnotherHistory() {
        cluster.accepted(command(new HistoryRequest.Open(Optional.of(new HistoryPosition(1, 2, 99)), NOW)));
    }

    @Test
    void aCopyRestoredTwiceGetsOtherProducerIdsDespiteAWrongClock() {
        var yearsAhead = after(image(), force(NOW * 3 / 2));
        Map.of(0L, image(), Long.MAX_VALUE, image(), NOW, yearsAhead).forEach((millis, copy) -> {
            var ids = LongStream.of(1, 2)
                    .mapToObj(attempt -> new MetadataCommand.AlterHistory(
                            new RequestId(new UUID(-1, attempt)), new HistoryRequest.Open(Optional.empty(), millis)))
                    .map(open -> after(copy, open).state().nextProducerId())
                    .toList();
            assertTrue(Math.abs(ids.getFirst() - ids.getLast()) > 1_000_000, ids::toString);
        });
    }

    @Test
    void logsOfTwoLostHistoriesNeedAChoice() {
        cluster.accepted(force(NOW));
        IntStream.of(1, 2).forEach(broker -> report(broker, true, id()));
        report(3, true);
        assertEquals("CONFLICT 1 []", review(log(1, 5, 7, 60, 0, 30), log(2, 5, JUMPED_EPOCH, 31, 0, 30)));
    }

    @Test
    void theTailOfADeposedLeaderIsNoConflict() {
        cluster.accepted(force(NOW));
        IntStream.of(1, 2).forEach(broker -> report(broker, true, id()));
        report(3, true);
        assertEquals("LEAD 2 []", review(log(1, 5, 0, 35), log(2, 5, JUMPED_EPOCH, 50, 1, 40, 0, 30)));
    }

    @Test
    void aLogOfAnotherHistoryThatBeginsLaterDoesNotDisplaceServedRecords() {
        assertNeedsChoice(new LogEnd(new BrokerId(2), 70, 90, 90, List.of(new LogEnd.EpochEnd(5, 90))));
    }

    private void assertNeedsChoice(LogEnd foreign) {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        var logs = new LogReview.Log[] {log(1, 5, 1, 60, 0, 30), new LogReview.Log(foreign, Map.of())};
        assertEquals("STOP 2 []", review(logs));
        assertEquals("CONFLICT 1 []", review(logs));
    }

    @Test
    void anEmptyLogIsNotSetAside() {
        secondBrokerReturnsFromAnotherHistory();
        assertEquals("ADMIT 2 []", review(log(1, 5, 0, 30), log(2, 0)));
    }

    @Test
    void aCancelKeepsTheOnlyLogOfAMoveThatTheLostHistoryFinished() {
        move(3);
        cluster.accepted(force(NOW));
        report(3, true, id());
        move();
        IntStream.of(1, 2).forEach(broker -> report(broker, true));
        assertEquals("LEAD 3 []", review(log(1, 0), log(2, 0), log(3, 5, 7, 60)));
        assertEquals(List.of(new BrokerId(3)), cluster.partition().replicas());
    }

    @Test
    void aMoveThatRemovesAnAdoptedReplicaLeavesNoSurplus() {
        openForAnotherHistory();
        report(3, true, id());
        assertEquals(1, cluster.partition().review().surplus());
        move(1, 2);
        assertEquals(
                PartitionReview.serving(List.of(), List.of(new BrokerId(3))),
                cluster.partition().review());
    }

    @Test
    void anUncleanElectionDoesNotChooseBetweenUncomparedHistories() {
        secondBrokerReturnsFromAnotherHistory();
        assertEquals("STOP 2 []", review(log(1, 5, 1, 60), log(2, 6, 1, 70)));
        electUnclean(2);
        assertEquals(Optional.empty(), cluster.partition().leader());
        cluster.fence(2);
        electUnclean(1);
        assertEquals(Optional.of(new BrokerId(1)), cluster.partition().leader());
    }

    @Test
    void aLogThatTheRecoveryCreatedDoesNotLeadInTheNextOne() {
        cluster.accepted(force(NOW));
        IntStream.of(1, 2, 3).forEach(broker -> report(broker, true));
        cluster.accepted(force(NOW + 1_000));
        var created = List.of(new HistoryRequest.FoundLog(id(), "t", 0, 0, Map.of()));
        cluster.accepted(command(new HistoryRequest.Report(new BrokerId(1), cluster.epoch(1), false, created, true)));
        IntStream.of(2, 3).forEach(broker -> report(broker, false));
        assertEquals("waits", review(log(1, 0), log(2, 0)));
        assertEquals(List.of(id()), RecoveryStatus.of(image()).lost());
    }

    @Test
    void anEligibleReplicaWhoseLogTheLostHistoryRemovedIsNotElected() {
        cluster.accepted(new MetadataCommand.DeleteTopic(Commands.request(), new TopicRef.ByName("t")));
        cluster.create("t", 2, Map.of("min.insync.replicas", "2"));
        cluster.fence(2);
        assertEquals(List.of(new BrokerId(2)), cluster.partition().eligibleLeaderReplicas());
        openForAnotherHistory();
        report(2, true);
        cluster.unfence(2);
        cluster.fence(1);
        assertEquals(Optional.empty(), cluster.partition().leader());
    }

    @Test
    void aBrokerThatHasReturnedIsNoLongerExcused() {
        cluster.accepted(force(NOW));
        cluster.fence(3);
        IntStream.of(1, 2).forEach(broker -> report(broker, false, id()));
        cluster.accepted(command(new HistoryRequest.Proceed()));
        cluster.accepted(command(new HistoryRequest.End()));
        cluster.unfence(3);
        cluster.fence(3);
        openForAnotherHistory();
        assertEquals("[1, 2, 3]", image().history().recovery().awaited().toString());
    }

    @Test
    void anInternalTopicIsNotCreatedWhileABrokerMayStillReportIt() {
        cluster.accepted(force(NOW));
        var create = Commands.create("__offsets", 1, 1, Map.of());
        assertEquals(RejectReason.INVALID_RECOVERY, cluster.rejection(create).reason());
        IntStream.of(1, 2, 3).forEach(broker -> report(broker, false));
        cluster.accepted(create);
    }

    @Test
    void noOrderOfCommandsBreaksAnInvariantOrTrustsAnUncomparedLog() {
        var random = new Random(1);
        openForAnotherHistory();
        for (int step = 0; step < 5_000; step++) {
            act(random, 1 + random.nextInt(3));
            var partition = cluster.partition();
            var review = partition.review();
            assertTrue(review.isPending() || review.surplus() == 0, partition::toString);
            assertTrue(
                    Stream.concat(partition.inSyncReplicas().stream(), partition.eligibleLeaderReplicas().stream())
                            .allMatch(replica -> !review.isStopped()
                                    && partition.isHostedBy(replica)
                                    && !review.foreign().contains(replica)),
                    partition::toString);
        }
    }

    private void act(Random random, int broker) {
        var partition = cluster.partition();
        var self = new BrokerId(broker);
        switch (random.nextInt(16)) {
            case 0 -> cluster.fence(broker);
            case 1, 2 -> cluster.unfence(broker);
            case 3 -> cluster.restart(broker);
            case 4 -> move(random.ints(random.nextInt(4), 1, 4).distinct().toArray());
            case 5 -> electUnclean(broker);
            case 6 -> report(broker, random.nextBoolean(), id());
            case 7 -> report(broker, random.nextBoolean());
            case 8 -> cluster.apply(random.nextInt(4) == 0 ? force(NOW) : command(new HistoryRequest.Proceed()));
            case 9 -> cluster.apply(command(new HistoryRequest.Choose(id(), self)));
            case 10, 11 ->
                partition.leader().ifPresent(leader -> cluster.alterIsr(leader.value(), leader.value(), broker));
            case 12 ->
                cluster.accepted(command(new HistoryRequest.Settle(List.of(new HistoryRequest.ReviewVerdict(
                        id(), partition.partitionEpoch(), HistoryRequest.Step.SET_ASIDE, self, List.of())))));
            default ->
                review(partition.replicas().stream()
                        .filter(partition::isHostedBy)
                        .map(replica -> log(replica.value(), random.nextInt(9) / 8, 0, random.nextInt(3)))
                        .toArray(LogReview.Log[]::new));
        }
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void aHundredThousandPartitionsAreAdoptedAndResume() {
        cluster.accepted(force(NOW));
        var ids = IntStream.range(0, 100_000)
                .mapToObj(i -> new TopicPartition(new TopicId(new UUID(-1, i / 10_000)), i % 10_000))
                .gather(Gatherers.windowFixed(HistoryRequest.ITEMS_MAX))
                .toList();
        for (var some : ids) {
            var logs = some.stream()
                    .map(id -> new HistoryRequest.FoundLog(id, "t", 7, 0, Map.of()))
                    .toList();
            cluster.accepted(command(new HistoryRequest.Report(new BrokerId(1), cluster.epoch(1), true, logs, false)));
        }
        report(1, true);
        cluster.accepted(force(NOW));
        for (var some : ids) {
            cluster.accepted(command(new HistoryRequest.Settle(some.stream()
                    .map(id -> new HistoryRequest.ReviewVerdict(
                            id,
                            image().partition(id).orElseThrow().partitionEpoch(),
                            HistoryRequest.Step.LEAD,
                            new BrokerId(1),
                            List.of()))
                    .toList())));
        }
        assertEquals(List.of(id()), List.copyOf(cluster.state().topics().leaderless()));
    }
}
