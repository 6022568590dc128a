package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.fixture.Folders;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.partition.FollowerRole;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// All brokers stop with ten committed records. The first one comes back with less, and the controller elects it.
class LostLogTest extends ThreeBrokers {
    private static final String LOG = "orders-0";

    /// The brokers whose proposals never reach the controller.
    private final Set<BrokerId> unheard = ConcurrentHashMap.newKeySet();

    LostLogTest() {
        lagMax = Duration.ofMinutes(1);
    }

    /// Keeps a copy of the first broker's data directory as it was with four records.
    private void writeAndStop(Durability durability) throws Exception {
        start(LogConfig.builder().durability(durability).build(), 1);
        appended(ONE);
        appended(ONE);
        awaitSameLogs(ALL, 4);
        stopAll();
        Folders.copy(first(), older());
        restartWith(ALL);
        for (var i = 0; i < 3; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, 10);
        stopAll();
    }

    private Path first() {
        return folder.resolve(ONE.toString());
    }

    private Path older() {
        return folder.resolve("older");
    }

    private void stopAll() {
        reachable.clear();
        brokers.values().forEach(ReplicaManager::close);
        brokers.clear();
    }

    private void startAll() throws IOException {
        for (var id : ALL) {
            start(id);
            broker(id).assignments().quarantineUnexpected(Set.of(LOG));
        }
    }

    @Override
    IsrController controllerOf(BrokerId id) {
        return changes -> (unheard.contains(id) ? IsrController.NONE : super.controllerOf(id)).alter(changes);
    }

    private void restartWith(List<BrokerId> inSync) throws Exception {
        startAll();
        controller().restartWith(inSync);
        for (var id : ALL) {
            assertTrue(broker(id).assignments().awaitOpen(List.of(ID), 20_000));
        }
    }

    private void putOlderLogBack() throws IOException {
        Folders.delete(first().resolve(LOG));
        Folders.copy(older().resolve(LOG), first().resolve(LOG));
    }

    private PartitionView view(BrokerId broker) {
        return broker(broker).view(ID).orElseThrow();
    }

    private void assertHealed() throws Exception {
        var leader = controller().current().leader().orElseThrow();
        await(() -> view(leader) instanceof PartitionView.Leading);
        assertEquals(new Offset(10), appended(leader).baseOffset());
        await(() -> controller().current().metadata().inSync().equals(ALL));
        awaitSameLogs(ALL, 12);
    }

    @ParameterizedTest
    @EnumSource
    void aMissingLogIsCopiedFromAnotherReplica(Durability durability) throws Exception {
        writeAndStop(durability);
        Folders.delete(first().resolve(LOG));
        restartWith(ALL);
        assertHealed();
    }

    @Test
    void aMissingLogIsNoticedWithoutASavedWatermark() throws Exception {
        writeAndStop(Durability.FSYNC);
        Folders.delete(first());
        restartWith(ALL);
        assertHealed();
    }

    /// The disk looks the same as after the loss of a log whose watermark was not saved yet.
    @Test
    void aLogThatWasNeverCreatedWaitsForAnotherReplica() throws Exception {
        withoutController.add(ONE);
        start(LogConfig.defaults(), 1);
        stopAll();
        assertFalse(Files.exists(first().resolve(LOG)));
        withoutController.clear();

        start(ONE);
        broker(ONE).assignments().quarantineUnexpected(Set.of(LOG));
        controller().restartWith(ALL);
        assertTrue(broker(ONE).assignments().awaitOpen(List.of(ID), 20_000));
        assertEquals(List.of(TWO, THREE), controller().current().metadata().inSync());

        start(TWO);
        controller().publish();
        await(() -> controller().current().metadata().inSync().contains(ONE));
    }

    /// Its followers would take the later start for a deletion.
    @Test
    @Tag("slow")
    void aLogWithoutItsFirstSegmentIsCopiedFromAnotherReplica() throws Exception {
        start(LogConfig.builder().segmentBytes(900).build(), 1);
        for (var i = 0; i < 5; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, 10);
        stopAll();
        Files.delete(first().resolve(LOG).resolve("00000000000000000000.log"));

        restartWith(ALL);

        var leader = controller().current().leader().orElseThrow();
        await(() -> view(leader) instanceof PartitionView.Leading);
        appended(leader);
        await(() -> highWatermark(TWO) == 12 && highWatermark(THREE) == 12);
        for (var other : List.of(TWO, THREE)) {
            assertFalse(
                    Files.exists(folder.resolve(other + "/" + LOG + "/log-start-offset")), "it has deleted records");
        }
        awaitSameLogs(ALL, 12);
    }

    @Test
    void anOlderCopyOfALogIsKeptAndCatchesUp() throws Exception {
        writeAndStop(Durability.FSYNC);
        putOlderLogBack();
        restartWith(ALL);
        assertHealed();
        assertFalse(Files.exists(first().resolve(LOG + ".stray")));
    }

    /// The copy may end with records that were truncated after it was made.
    @Test
    void nothingOfAShortenedLogCountsAsCommitted() throws Exception {
        writeAndStop(Durability.FSYNC);
        putOlderLogBack();
        start(ONE);
        controller().restartWith(List.of(TWO, THREE));
        broker(ONE).assignments().assign(controller().current());
        await(() -> view(ONE) instanceof PartitionView.Following);
        assertEquals(0, highWatermark(ONE));
    }

    /// A broker asks to be put into service once its partitions are open.
    @Test
    void theStartWaitsUntilTheReplicaHasLeftAndARestartKeepsTheEvidence() throws Exception {
        writeAndStop(Durability.FSYNC);
        putOlderLogBack();
        withoutController.add(ONE);
        startAll();
        broker(ONE).assignments().assign(controller().current());
        await(() -> !(view(ONE) instanceof PartitionView.Opening));
        assertInstanceOf(PartitionView.Failed.class, view(ONE));
        assertFalse(broker(ONE).assignments().awaitOpen(List.of(ID), 50));
        stopAll();
        withoutController.clear();
        restartWith(ALL);
        assertHealed();
    }

    @Test
    void theLastCompleteReplicaWaitsForTheOperator() throws Exception {
        writeAndStop(Durability.FSYNC);
        putOlderLogBack();
        restartWith(List.of(ONE));
        var message = assertInstanceOf(PartitionView.Failed.class, view(ONE)).message();
        assertTrue(message.endsWith(LOG + " ends at offset 4, but was committed up to offset 10"), message);
        assertEquals(10, highWatermark(TWO));
        stopAll();
        Files.delete(first().resolve(HighWatermarkCheckpoint.FILE));
        restartWith(List.of(ONE));
        assertEquals(new Offset(4), appended(ONE).baseOffset());
    }

    /// The broker may die between its election and the start of its epoch. The former watermark would then keep the
    /// only complete replica offline.
    @Test
    void aShortenedLogSavesItsLoweredWatermarkBeforeItCanBeElected() throws Exception {
        writeAndStop(Durability.PAGE_CACHE);
        putOlderLogBack();
        watermarkCheckpointInterval = Duration.ofHours(1);
        start(ONE);
        controller().restartWith(List.of());
        broker(ONE).assignments().assign(controller().current());
        await(() -> view(ONE) instanceof PartitionView.Following);
        assertEquals(
                Offset.ZERO,
                HighWatermarkCheckpoint.read(new FileStorage(), first()).get(ID));
    }

    /// Leaves what a crash does before the synced offset and the watermark are saved, with a wrong bit at offset 4.
    private void crashWithWrongBit(BrokerId broker) throws IOException {
        var directory = folder.resolve(broker.toString());
        Files.delete(directory.resolve(HighWatermarkCheckpoint.FILE));
        Files.delete(directory.resolve(LOG).resolve("clean-shutdown"));
        Files.delete(directory.resolve(LOG).resolve("synced-offset"));
        var bytes = segment(broker);
        bytes[bytes.length / 2] ^= 1;
        Files.write(directory.resolve(LOG).resolve("00000000000000000000.log"), bytes);
    }

    @Test
    void aReplicaLeavesBeforeItCutsAWrongBitAndARestartKeepsTheEvidence() throws Exception {
        writeAndStop(Durability.FSYNC);
        crashWithWrongBit(ONE);
        withoutController.add(ONE);
        startAll();
        broker(ONE).assignments().assign(controller().current());
        await(() -> !(view(ONE) instanceof PartitionView.Opening));
        assertEquals(segment(TWO).length, segment(ONE).length);
        assertFalse(broker(ONE).assignments().awaitOpen(List.of(ID), 50));
        stopAll();
        withoutController.clear();
        restartWith(ALL);
        assertHealed();
    }

    @Test
    @Tag("slow")
    void aRepairOfEarlierDamageKeepsTheEvidenceToo() throws Exception {
        writeAndStop(Durability.FSYNC);
        crashWithWrongBit(ONE);
        var log = first().resolve(LOG);
        Files.copy(older().resolve(LOG).resolve("synced-offset"), log.resolve("synced-offset"));
        var bytes = segment(ONE);
        var batchBytes = bytes.length / 5;
        bytes[batchBytes / 2] ^= 1;
        Files.write(log.resolve("00000000000000000000.log"), bytes);
        withoutController.add(ONE);
        startAll();
        controller().publish();
        broker(ONE).assignments().assign(controller().current());

        // The second round shows that the first one has ended.
        await(() -> broker(ONE).replicationStats().repairBytes() > batchBytes
                || broker(ONE).replicationStats().repairedSegments() > 0);
        assertEquals(bytes.length, segment(ONE).length);
        stopAll();
        withoutController.clear();
        restartWith(ALL);
        assertHealed();
    }

    @Test
    void theLastCompleteReplicaCutsAWrongBitWithoutAnOperator() throws Exception {
        writeAndStop(Durability.FSYNC);
        for (var broker : ALL) {
            crashWithWrongBit(broker);
        }
        restartWith(ALL);
        await(() -> ALL.stream().allMatch(broker -> highWatermark(broker) == 4));
        assertEquals(
                new Offset(4),
                appended(controller().current().leader().orElseThrow()).baseOffset());
        awaitSameLogs(ALL, 6);
    }

    /// The saved watermarks are as old as the log, or gone with its files, so only the followers can tell.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followersKeepWhatACleanlyElectedLeaderLacks(boolean emptied) throws Exception {
        writeAndStop(Durability.FSYNC);
        controller().recordCleanElections();
        Folders.delete(first());
        if (emptied) {
            Files.createDirectories(first().resolve(LOG));
        } else {
            Folders.copy(older(), first());
        }
        var logged = new ListAppender<ILoggingEvent>();
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        var logger = (Logger) LoggerFactory.getLogger(FollowerRole.class);
        logger.addAppender(logged);
        try {
            restartWith(List.of(ONE));
            await(() -> highWatermark(TWO) < 10 || logged.list.size() >= 2);
        } finally {
            logger.detachAppender(logged);
        }
        assertEquals(List.of(10L, 10L), List.of(highWatermark(TWO), highWatermark(THREE)));
        var message = logged.list.getFirst().getFormattedMessage();
        assertTrue(message.matches(".*Broker 1 leads .* " + (emptied ? 0 : 4) + " to 10.* stop it.*"), message);
        assertEquals(Optional.of(ONE), controller().current().leader(), "they are not complete");
        controller().restartWith(List.of(TWO, THREE));
        assertHealed();
    }

    @Test
    void aLeaderThatACompleteFollowerRefusesResignsAndCatchesUp() throws Exception {
        writeAndStop(Durability.FSYNC);
        Folders.delete(first());
        Folders.copy(older(), first());
        restartWith(ALL);
        await(() -> controller().current().leader().equals(Optional.of(TWO)));
        assertHealed();
    }

    /// The followers were in sync when the leader was elected, but cannot make it resign.
    @Test
    void followersGiveUpWhatTheLeaderLacksIfTheTopicAllowsIt() throws Exception {
        writeAndStop(Durability.FSYNC);
        Folders.delete(first());
        Folders.copy(older(), first());
        lagMax = Duration.ofMillis(750);
        unheard.addAll(List.of(TWO, THREE));
        restartWith(ALL);
        await(() -> controller().current().metadata().inSync().equals(List.of(ONE)));
        assertEquals(10, highWatermark(TWO));
        controller().allowUncleanElections();
        awaitSameLogs(ALL, 4);
        await(() -> !broker(TWO).disks().keptTails().isEmpty());
        var kept = broker(TWO).disks().keptTails().getFirst();
        assertEquals(new KeptTails.Tail(kept.directory(), KeptTails.Risk.LOST, ID.topicId(), 4, 10), kept);
    }

    @Test
    @SuppressWarnings("try") // The log is closed before its folder is deleted, and opened again.
    void anOnlyReplicaContinuesWithoutItsRecords() throws Exception {
        try (var lone = new LonePartition(folder)) {
            lone.host(LogConfig.defaults());
            lone.append();
            lone.close();
            Folders.delete(folder.resolve(LOG));
            lone.restart();
            lone.host(LogConfig.defaults());
            assertEquals(
                    Offset.ZERO,
                    assertInstanceOf(AppendResult.Appended.class, lone.append()).baseOffset());
        }
    }
}
