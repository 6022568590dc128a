package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas follow the head of their archive (A2, A5).
class TieredReplicasTest extends TieredBrokers {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWipedReplicaKnowsTheLastFiveBatchesWhetherArchivedOrDeleted(boolean tiered) throws Exception {
        if (tiered) {
            start(OptionalLong.of(0));
        } else {
            start(LogConfig.builder().segmentBytes(900).build(), 1);
        }
        for (var sequence = 0; sequence < END; sequence += 2) {
            assertInstanceOf(AppendResult.Appended.class, append(ONE, sequence).get());
        }
        awaitSameLogs(ALL, END);
        if (tiered) {
            controller().archive(0, 14, 0);
            awaitLogs(ALL, 12, END);
        } else {
            broker(ONE).deleteRecords(ID, Optional.of(new Offset(14))).get();
        }
        stop(THREE);
        Files.move(folder.resolve(THREE.toString()), folder.resolve("wiped"));
        start(THREE);
        controller().restartWith(List.of(ONE, TWO));
        awaitLogs(List.of(THREE), tiered ? 12 : 14, END);

        controller().restartWith(List.of(THREE, ONE, TWO));
        leading(THREE);
        for (var sequence = END - 10; sequence < END; sequence += 2) {
            var retry = assertInstanceOf(
                    AppendResult.Repeated.class, append(THREE, sequence).get());
            assertEquals(Optional.of(new Offset(sequence)), retry.first().map(AppendResult.First::baseOffset));
        }
    }

    /// KAFKA-15695.
    @ParameterizedTest
    @ValueSource(ints = {0, 12})
    void aWipedReplicaCopiesWhatLocalRetentionKeepsAndKnowsEarlierProducers(int start) throws Exception {
        write(start == 0 ? ALL_BYTES : OptionalLong.of(0));
        controller().archive(0, 14, 0);
        awaitLogs(ALL, start, END);
        stop(THREE);
        Files.move(folder.resolve(THREE.toString()), folder.resolve("wiped"));
        start(THREE);
        controller().restartWith(List.of(ONE, TWO));
        awaitLogs(List.of(THREE), start, END);

        controller().restartWith(List.of(THREE, ONE, TWO));

        assertEquals(Offset.ZERO, leading(THREE).start());
        assertInstanceOf(AppendResult.Repeated.class, append(THREE, 0).get());
        assertEquals(END, leading(THREE).log().logEndOffset().value(), "the batch is a duplicate");
        assertInstanceOf(AppendResult.Appended.class, append(THREE, 2).get());
        awaitLogs(List.of(ONE, TWO), start, END + 2);

        controller().dropArchive();
        appended(THREE);
        awaitLogs(ALL, start, END + 4);
    }

    @Test
    @Tag("slow")
    void recordsAreDeletedOnlyAfterTheHeadHasMoved() throws Exception {
        write(ALL_BYTES);
        assertEquals(
                new DeletionResult.Unconfirmed(),
                broker(ONE).deleteRecords(ID, Optional.empty()).get());
        assertEquals(0, localStart(ONE));

        controller().archive(7, 14, 0);

        awaitLogs(ALL, 7, END);
    }

    @Test
    @Tag("slow")
    void aNewHeadFreesTheDisksAndClientsKeepTheirStart() throws Exception {
        write(OptionalLong.of(0));
        controller().archive(1, 10, 0);
        awaitLogs(ALL, 6, END);
        controller().archive(1, END, 0);
        awaitLogs(ALL, END, END);

        controller().restartWith(List.of(TWO, ONE, THREE));

        assertEquals(new Offset(1), leading(TWO).start());
        assertEquals(
                new DeletionResult.Begins(new Offset(1)),
                broker(TWO).deleteRecords(ID, Optional.of(Offset.ZERO)).get());
        assertInstanceOf(AppendResult.Appended.class, append(TWO, 2).get());
        awaitLogs(ALL, END, END + 2);
    }

    @Test
    @Tag("slow")
    void aFollowerAppliesAnEarlierHeadOnceItHasCaughtUp() throws Exception {
        write(OptionalLong.of(0));
        stop(THREE);
        controller().restartWith(List.of(ONE, TWO));
        leading(ONE);
        appended(ONE);
        withoutController.add(ONE);
        start(THREE);

        controller().archive(0, END + 2, 1);

        awaitLogs(List.of(THREE), END + 2, END + 2);
    }

    /// Uploads wait for this deletion, so the leader must not answer that the records are gone already.
    @Test
    @Tag("slow")
    void aLeaderThatBeginsAfterItsArchiveAsksTheControllerToCloseTheGap() throws Exception {
        write(OptionalLong.of(0));
        controller().archive(0, 12, 0);
        awaitLogs(ALL, 12, END);
        controller().archive(0, 6, 0);

        assertEquals(
                new DeletionResult.Unconfirmed(),
                broker(ONE).deleteRecords(ID, Optional.of(new Offset(12))).get());
    }

    /// KAFKA-15241. The last leader's log is too short, or has other records.
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    @Tag("slow")
    void theArchiveWinsAnUncleanElection(int ownBatches) throws Exception {
        write(ALL_BYTES);
        controller().allowUncleanElections();
        reachable.clear();
        ALL.forEach(from -> ALL.forEach(transport(from)::cut));
        leadAlone(THREE, ownBatches);
        leadAlone(ONE, 2);
        controller().archive(0, END + 2, 2);
        reachable.put(THREE, broker(THREE).followers());

        leadAlone(THREE, 1);

        assertEquals(Offset.ZERO, leading(THREE).start());
        assertEquals(END + 2, leading(THREE).epochStart().value());
        awaitLogs(ALL, END + 2, END + 4);
    }

    @Test
    @Tag("slow")
    void aLogThatContradictsTheArchiveWaitsForRoomToBeKept() throws Exception {
        write(ALL_BYTES);
        controller().allowUncleanElections();
        reachable.clear();
        ALL.forEach(from -> ALL.forEach(transport(from)::cut));
        leadAlone(THREE, 3);
        leadAlone(ONE, 2);
        controller().archive(0, END + 2, 2);

        full.add(THREE);
        controller().restartWith(List.of(THREE));
        await(() -> localStart(THREE) != 0);
        assertInstanceOf(PartitionView.Failed.class, view(THREE));

        full.clear();
        assertEquals(END + 2, leading(THREE).epochStart().value());
        await(() -> !broker(THREE).disks().keptTails().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    @Tag("slow")
    void aShortLogIsKeptAsideUnlessTheStoreConfirmsIt(boolean leads, boolean isStored) throws Exception {
        write(OptionalLong.of(0));
        stop(THREE);
        leadAlone(ONE, 1);
        controller().archive(0, END + 2, 1);
        awaitLogs(List.of(ONE), END + 2, END + 2);
        start(THREE);
        var questions = new AtomicInteger();
        broker(THREE)
                .guardLocalCopies(
                        (_, wanted, _) -> questions.incrementAndGet() > 3 && isStored ? wanted.to() : wanted.from());

        controller().restartWith(List.of(leads ? THREE : ONE));

        awaitLogs(List.of(THREE), END + 2, END + 2);
        assertEquals(
                isStored ? List.of() : List.of(OffsetRange.of(0, END)),
                broker(THREE).disks().keptTails().stream()
                        .map(tail -> OffsetRange.of(tail.startOffset(), tail.endOffset()))
                        .toList());
    }

    @Test
    @Tag("slow")
    void aRestoredPartitionBeginsAtTheEndOfItsArchiveWithAllReplicasInSync() throws Exception {
        withoutController.addAll(ALL);
        start(ALL_BYTES);
        controller().archive(5, 1000, 0);
        withoutController.clear();
        controller().restartWith(ALL);
        awaitLogs(ALL, 1000, 1000);

        for (var broker : ALL) {
            stop(broker);
            start(broker);
        }
        controller().restartWith(ALL);

        assertEquals(new Offset(5), leading(ONE).start());
        appended(ONE);
        awaitLogs(ALL, 1000, 1002);
        assertEquals(2, controller().current().metadata().partitionEpoch(), "no replica has left");
    }

    @Test
    void theTrashIsPartialUntilTheLogHasFollowedTheStartOfItsArchive() throws Exception {
        write(ALL_BYTES);
        var keeper = broker(ONE).trashKeeper();
        controller().restartWith(List.of());
        await(() -> !(view(ONE) instanceof PartitionView.Leading));

        controller().archive(6, 6, 0);

        await(() -> keeper.mayHoldMore(ID::equals));
        assertEquals(
                0,
                broker(ONE).hosted().soundLog(ID).orElseThrow().logStartOffset().value());
        assertFalse(keeper.mayHoldMore(id -> !id.equals(ID)));

        controller().restartWith(ALL);
        await(() -> localStart(ONE) == 6);
        assertFalse(keeper.mayHoldMore(ID::equals));
    }
}
