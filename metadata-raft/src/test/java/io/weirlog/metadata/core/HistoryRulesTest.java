package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.controller.LogReview;
import io.weirlog.metadata.controller.RecoveryStatus;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionReview;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryRulesTest extends RecoveryScenario {
    @Test
    void twoContinuationsOfACopyDifferFromTheirFirstCommand() {
        var copy = image();
        cluster.fence(3);
        var lost = image().position().orElseThrow();
        var restored = after(copy, command(new HistoryRequest.BeginEra()));

        assertEquals(MetadataLineage.Relation.AHEAD, copy.relationTo(lost));
        assertEquals(
                MetadataLineage.Relation.UNKNOWN,
                copy.relationTo(restored.position().orElseThrow()));
        assertEquals(MetadataLineage.Relation.DIVERGED, restored.relationTo(lost));
        assertEquals(
                MetadataLineage.Relation.CONTAINED,
                restored.relationTo(copy.position().orElseThrow()));
    }

    @Test
    void noAbsenceOpensARecovery() {
        var seen = image().position();
        for (int failovers = 0; failovers <= MetadataLineage.ERAS_MAX; failovers++) {
            cluster.accepted(command(new HistoryRequest.BeginEra()));
            assertFalse(
                    after(image(), command(new HistoryRequest.Open(seen, NOW))).isRecovering());
        }
        assertEquals(MetadataLineage.ERAS_MAX, image().history().eras().size());
    }

    @Test
    void schemaIdsAreReservedOnceAndJumpAgainForTheSameCopy() {
        cluster.accepted(new MetadataCommand.ReserveSchemaIds(Commands.request(), 1, 101));
        cluster.rejection(new MetadataCommand.ReserveSchemaIds(Commands.request(), 100, 200));
        cluster.accepted(new MetadataCommand.ReserveSchemaIds(Commands.request(), 50, 50));
        assertEquals(101, cluster.state().nextSchemaId());

        var first = after(image(), force(NOW));
        long next = first.state().nextSchemaId();
        assertTrue(next > 100 * IdRules.SCHEMA_ID_MARGIN, "beyond the ids that registries usually import");
        assertEquals(next + 600, after(image(), force(NOW + 600_000)).state().nextSchemaId());
        for (long millis : List.of(0L, NOW, NOW + 600_000)) {
            long later = after(first, force(millis)).state().nextSchemaId();
            assertTrue(later >= next + IdRules.SCHEMA_ID_MARGIN && later < next + 2 * IdRules.SCHEMA_ID_MARGIN);
        }
        assertEquals(IdRules.SCHEMA_IDS_END, IdRules.schemaIdAfter(Integer.MAX_VALUE, NOW));
    }

    @Test
    void countersJumpAgainForTheSameCopyAndWithAClockThatIsBehind() {
        var first = after(image(), force(NOW));
        for (var later : List.of(after(image(), force(NOW + 600_000)), after(first, force(0)))) {
            var was = first.partition(id()).orElseThrow();
            var is = later.partition(id()).orElseThrow();
            assertTrue(later.index() > first.index() + 1_000_000);
            assertTrue(later.state().nextProducerId() > first.state().nextProducerId() + 1_000_000);
            assertTrue(is.leaderEpoch().value() > was.leaderEpoch().value() + 500);
            assertTrue(is.partitionEpoch() > was.partitionEpoch() + 1_000_000);
            assertTrue(later.history().supersedes(first.history()));
        }
        assertEquals(image().index() + 3, first.state().logIndex());
    }

    @Test
    void aPartitionThatIsAddedAgainRepeatsNoEpoch() {
        cluster.accepted(force(NOW));
        cluster.accepted(new MetadataCommand.CreatePartitions(
                Commands.request(), new TopicRef.ById(id().topicId()), 2, List.of()));

        assertEquals(
                cluster.partition().leaderEpoch(),
                cluster.topic().partitions().getLast().leaderEpoch());
    }

    @Test
    void aMovedReplicaIsAdoptedOnceNobodyIsAwaited() {
        cluster.accepted(force(NOW));
        cluster.fence(2);
        report(1, true, id());
        report(3, true, id());
        assertEquals("waits", review(log(1, 5, 0, 30), log(3, 5, 7, 60, 0, 30)));
        assertEquals(
                RejectReason.INVALID_RECOVERY,
                cluster.rejection(command(new HistoryRequest.End())).reason());

        cluster.accepted(command(new HistoryRequest.Proceed()));

        assertEquals("LEAD 3 []", review(log(1, 5, 0, 30), log(3, 5, 7, 60, 0, 30)));
        assertEquals("[1, 3]", cluster.partition().replicas().toString());
    }

    @Test
    void aPartitionWithoutAnyLogNeedsAnOperatorsElection() {
        cluster.accepted(force(NOW));
        IntStream.of(1, 2, 3).forEach(broker -> report(broker, true));
        assertEquals("waits", review(log(1, 0), log(2, 0)));
        assertEquals(List.of(id()), RecoveryStatus.of(image()).lost());

        cluster.accepted(new MetadataCommand.ElectLeaders(
                Commands.request(), ElectionKind.UNCLEAN, List.of(id()), Map.of(id(), new BrokerId(2)), Map.of()));

        assertEquals(Optional.of(new BrokerId(2)), cluster.partition().leader());
    }

    @Test
    void theLeadersLogMayBeReplacedUntilAllOthersAreComparedOrExcused() {
        BooleanSupplier mayBeReplaced = () -> RecoveryStatus.mayReplaceLog(image(), cluster.partition());
        assertFalse(mayBeReplaced.getAsBoolean());
        cluster.fence(2);
        cluster.accepted(command(new HistoryRequest.Open(Optional.of(new HistoryPosition(1, 2, 99)), NOW)));
        report(1, false, id());
        report(3, false);
        assertTrue(mayBeReplaced.getAsBoolean());
        cluster.accepted(command(new HistoryRequest.Proceed()));
        assertFalse(mayBeReplaced.getAsBoolean());

        report(2, true, id());
        cluster.unfence(2);
        assertTrue(mayBeReplaced.getAsBoolean());
        review(log(1, 5, 1, 60, 0, 30), log(2, 5, 0, 30));
        assertFalse(mayBeReplaced.getAsBoolean());
    }

    @Test
    void aRecoveryOutlastsTheComparisonOfForeignLogs() {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        BooleanSupplier mayEnd =
                () -> !after(image(), command(new HistoryRequest.End())).isRecovering();
        assertFalse(mayEnd.getAsBoolean(), "the log of broker 2 may still lead");
        cluster.fence(2);
        assertTrue(mayEnd.getAsBoolean(), "broker 2 may never return");
        cluster.unfence(2);
        review(log(1, 5, 1, 60, 0, 30), log(2, 5, 0, 30));
        assertTrue(mayEnd.getAsBoolean());
    }

    @Test
    void anOperatorCanEndARecoveryWhoseComparisonWaitsForALostBroker() {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        cluster.fence(1);
        assertEquals("STOP 2 []", review());
        assertEquals("waits", review(log(2, 5, 0, 30)));

        var refusal = cluster.rejection(command(new HistoryRequest.End())).message();

        assertTrue(refusal.endsWith("waits for the brokers [1]: start them, or go on without them"), refusal);
        cluster.accepted(command(new HistoryRequest.Proceed()));
        review(log(2, 5, 0, 30));
        cluster.accepted(command(new HistoryRequest.End()));
    }

    @Test
    void aLateLogThatTheLeaderCoversStopsNothing() {
        secondBrokerReturnsFromAnotherHistory();
        assertEquals(Optional.of(new BrokerId(1)), cluster.partition().leader());
        assertEquals("ADMIT 2 []", review(log(1, 5, 1, 60, 0, 30), log(2, 5, 0, 30)));
        assertEquals(PartitionReview.NONE, cluster.partition().review());
    }

    @Test
    void aLateLogWithMoreLeadsAndAnEpochOfTheOtherHistoryDoesNotFollowIt() {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        var logs = new LogReview.Log[] {log(1, 5, 1, 30, 0, 30), log(2, 5, 1, 60, 0, 45)};
        assertEquals("STOP 2 []", review(logs));
        assertEquals("LEAD 2 [1]", review(logs));
    }

    @Test
    void otherRecordsUnderEqualEpochsNeedAChoice() {
        secondBrokerReturnsFromAnotherHistory();
        report(3, false);
        var logs = new LogReview.Log[] {log(1, 5, 1, 60, 0, 30), log(2, 6, 1, 60, 0, 30)};
        assertEquals("STOP 2 []", review(logs));
        assertEquals("CONFLICT 1 []", review(logs));
        cluster.restart(1);
        cluster.accepted(new MetadataCommand.ElectLeaders(
                Commands.request(), ElectionKind.UNCLEAN, List.of(id()), Map.of(id(), new BrokerId(1)), Map.of()));
        cluster.rejection(command(new HistoryRequest.End()));
        assertEquals(List.of(id()), RecoveryStatus.of(image()).conflicts());

        cluster.accepted(command(new HistoryRequest.Choose(id(), new BrokerId(2))));

        assertFalse(cluster.partition().isHostedBy(new BrokerId(1)));
        assertFalse(after(image(), command(new HistoryRequest.End())).isRecovering());
    }

    @Test
    void followersAndSnapshotsHaveTheStateOfAnyRecovery() throws Exception {
        for (int seed = 0; seed < 40; seed++) {
            var commands = new RandomOperations(seed);
            var state = MetadataMachine.apply(
                            MetadataState.EMPTY, 1, new MetadataCommand.FinalizeFeatureLevel(Commands.request(), 4))
                    .state();
            var followed = state;
            for (int entry = 2; entry < 300; entry++) {
                var command = commands.next(state);
                if (command instanceof MetadataCommand.AlterHistory) {
                    assertEquals(command, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
                }
                var applied = MetadataMachine.apply(state, state.indexOf(entry), command);
                state = applied.state();
                followed = followed.followed(state.index(), applied.events());
            }
            var restored = SnapshotCodec.decode(SnapshotCodec.encode(followed.withoutRequests()));
            assertEquals(state.history(), restored.history());
            assertEquals(SnapshotCodec.hash(state.withoutRequests()), SnapshotCodec.hash(restored));
        }
    }
}
