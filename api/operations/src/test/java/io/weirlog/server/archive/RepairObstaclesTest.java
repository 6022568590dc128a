package io.weirlog.server.archive;

import static io.weirlog.server.archive.ArchiveVerifierTest.RECORDS;
import static io.weirlog.server.archive.ArchiveVerifierTest.archived;
import static io.weirlog.server.archive.ArchiveVerifierTest.id;
import static io.weirlog.server.archive.ArchiveVerifierTest.keyAt;
import static io.weirlog.server.archive.ArchiveVerifierTest.lostAfterAnInterval;
import static io.weirlog.server.archive.ArchiveVerifierTest.request;
import static io.weirlog.server.archive.ArchiveVerifierTest.settle;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.AbortedTransaction;
import io.weirlog.log.Markers;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Repairs that meet a second fault.
class RepairObstaclesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPageThatCannotBeRebuiltDelaysNoOtherRepair(int index) throws Exception {
        var scene = archived();
        scene.archive("e=5", "f=6", "g=7");
        scene.sweep(scene.image());
        scene.log().deleteRecordsBefore(new Offset(6));
        var before = scene.head();
        var records = scene.records(before);
        var hidden = List.of(
                keyAt(scene, 3 * index),
                scene.manifest(before).pages().get(index).key());
        scene.store.delete(keyAt(scene, 6));
        var all = Map.copyOf(scene.store.objects());
        hidden.forEach(scene.store.objects()::remove);

        assertEquals(List.of(OffsetRange.at(new Offset(3L * index))), lostAfterAnInterval(scene));
        assertEquals(before.sizeBytes(), scene.head().sizeBytes());
        scene.store.objects().putAll(all);
        scene.sweep(scene.image());
        assertEquals(records, scene.records(scene.head()));
    }

    @Test
    void aDamagedLocalCopyDelaysNoOtherRepair() throws Exception {
        var scene = archived();
        long batchBytes = scene.log().sizeBytes() / RECORDS.length;
        scene.disk.flipBit(scene.log().directory().resolve("0".repeat(20) + ".log"), 8 * (batchBytes + 66));
        scene.store.delete(keyAt(scene, 1));
        scene.store.delete(keyAt(scene, 3));
        assertEquals(List.of(OffsetRange.of(1, 2)), lostAfterAnInterval(scene));
    }

    @Test
    void aGapThatWasNeverCommittedDoesNotReturnInARebuild() throws Exception {
        var scene = archived();
        scene.log().deleteRecordsBefore(new Offset(4));
        var all = Map.copyOf(scene.store.objects());
        scene.store.delete(keyAt(scene, 1));
        scene.controllersAway = true;
        request(scene, List.of(), Optional.of(OffsetRange.of(1, 2)));
        scene.controllersAway = false;
        scene.store.objects().putAll(all);
        scene.archive("e=5", "f=6", "g=7");
        scene.store.delete(scene.head().manifestKey().orElseThrow());
        assertEquals(List.of(), lostAfterAnInterval(scene));
        scene.assertArchived("a=1", "b=2", "c=3", "d=4", "e=5", "f=6", "g=7");
    }

    @Test
    void aRepairInAnIncompleteCopyOfTheBucketLosesNothingInTheOriginal() throws Exception {
        var scene = archived();
        var floor = scene.image();
        var original = Map.copyOf(scene.store.objects());
        scene.store.delete(keyAt(scene, 1));
        assertEquals(List.of(), lostAfterAnInterval(scene));
        scene.log().deleteRecordsBefore(new Offset(4));
        scene.store.objects().clear();
        scene.store.objects().putAll(original);
        scene.sweep(floor);
        assertEquals(List.of(), lostAfterAnInterval(scene));
        scene.sweep(scene.image());
        scene.assertArchived(RECORDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deletion", "election", "sweep"})
    void anEventBetweenTheUploadsOfARepairLosesNothing(String event) throws Exception {
        var scene = archived();
        scene.store.delete(keyAt(scene, 1));
        var happened = new AtomicBoolean();
        scene.store.inject((call, key) -> {
            if (call == FaultyStore.Call.PUT && key.endsWith(".manifest") && !happened.getAndSet(true)) {
                assertDoesNotThrow(() -> {
                    switch (event) {
                        case "deletion" -> scene.deleteBefore(1);
                        case "election" -> scene.restart();
                        default -> scene.sweep(scene.image());
                    }
                });
            }
            return FaultyStore.Fault.NONE;
        });
        assertEquals(List.of(), lostAfterAnInterval(scene));
        assertTrue(happened.get());
        scene.sweep(scene.image());
        assertEquals(List.of(RECORDS).subList(event.equals("deletion") ? 1 : 0, 4), scene.records(scene.head()));
        scene.assertNoGarbage();
    }

    @Test
    void aRepairedObjectNamesAnAbortWhoseMarkerFollowsIt() throws Exception {
        var scene = archived();
        var batch = UploadScene.batch("x".repeat(UploadScene.ROUND_BYTES), scene.nowMillis);
        batch.producer(7, (short) 0, 0);
        batch.transactional();
        scene.append(batch);
        var abort = new TransactionMarker(7, (short) 1, TransactionMarker.Outcome.ABORT, 0);
        assertEquals(Optional.empty(), Markers.append(scene.log(), abort, scene.epoch(), scene.nowMillis));
        settle(scene);
        scene.store.delete(keyAt(scene, 4));
        assertEquals(List.of(), lostAfterAnInterval(scene));
        var footer = ObjectReader.open(scene.store, scene.objects(scene.head()).get(4))
                .footer();
        assertEquals(new Offset(5), footer.end());
        assertEquals(
                List.of(5L),
                footer.aborted().stream().map(AbortedTransaction::lastOffset).toList());
    }

    @Test
    void aStoreThatStopsLocalRetentionIsReported() throws Exception {
        var scene = archived();
        scene.store.inject((call, key) -> call == FaultyStore.Call.GET && key.endsWith(".records")
                ? FaultyStore.Fault.REFUSED
                : FaultyStore.Fault.NONE);
        assertEquals(Offset.ZERO, scene.verifier.guard().confirmedEnd(id(scene), OffsetRange.of(0, 4), () -> {}));
        assertTrue(settle(scene).retentionFailure().isPresent());
        scene.store.calm();
        assertEquals(Optional.empty(), settle(scene).retentionFailure());
    }

    @Test
    void aRepairDoesNotWaitForTheComparisonsAfterAStart() throws Exception {
        var scene = new UploadScene("own", 20);
        scene.pass(0);
        scene.archive("a=1");
        var last = scene.topic().archiveHead(19).orElseThrow();
        scene.store.delete(last.manifestKey().orElseThrow());
        scene.verifies = true;
        scene.verifier.readFailed(new TopicPartition(scene.topic().id(), 19), Offset.ZERO);
        for (int i = 0; i < 8; i++) {
            scene.tick(1);
            scene.step();
        }
        assertFalse(scene.uploads.isEmpty());
        assertEquals(List.of("a=1"), scene.records(scene.topic().archiveHead(19).orElseThrow()));
    }

    /// The object before the unclean election has the offsets and the size of the committed one.
    @ParameterizedTest
    @CsvSource({"0,manifest", "4,manifest", "4,page"})
    void anUploadFromBeforeAnUncleanElectionReplacesNoLostObject(int later, String index) throws Exception {
        var scene = archived();
        var former = archived();
        former.archive("e=x");
        var key = new ArchiveKey(scene.head().version(), 1, ArchiveKey.Kind.RECORDS)
                .in(keyAt(scene, 0).replaceFirst("[^/]*$", ""));
        scene.store.objects().put(key, former.store.readAll(keyAt(former, 4), 1 << 20));
        scene.restart();
        scene.archive("e=5");
        for (int i = 0; i < later; i++) {
            scene.archive("f=6");
        }
        var records = scene.records(scene.head());
        scene.store.delete(keyAt(scene, 4));
        scene.store.delete(
                index.equals("page")
                        ? scene.manifest(scene.head()).pages().get(1).key()
                        : scene.head().manifestKey().orElseThrow());
        assertEquals(List.of(), lostAfterAnInterval(scene));
        assertEquals(records, scene.records(scene.head()));
    }

    /// Nothing in the store shows that the first repair has left an object to the sweep.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRebuildNeedsNoObjectThatAHiddenRepairHasReplaced(boolean isOtherDamaged) throws Exception {
        var scene = archived();
        var replaced = keyAt(scene, 1);
        var before = Map.copyOf(scene.store.objects());
        scene.store.delete(replaced);
        assertEquals(List.of(), lostAfterAnInterval(scene));
        var other = keyAt(scene, 0);
        scene.store.objects().clear();
        scene.store.objects().putAll(before);
        if (isOtherDamaged) {
            scene.store.objects().computeIfPresent(other, (_, bytes) -> new byte[bytes.length]);
        }

        assertEquals(List.of(), lostAfterAnInterval(scene));

        scene.store.delete(replaced);
        scene.assertArchived(RECORDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRebuiltPageNamesAnObjectOnlyIfItsDigestProvesIt(boolean isTwin) throws Exception {
        var scene = archived();
        var committed = keyAt(scene, 2);
        var key = isTwin ? committed.replaceFirst("[0-9a-f]{16}[.]", "0".repeat(16) + ".") : committed;
        var bytes = scene.store.readAll(committed, 1 << 20);
        scene.store.delete(committed);
        scene.store.objects().put(key, bytes);
        scene.store.delete(scene.manifest(scene.head()).pages().getFirst().key());

        assertEquals(List.of(), lostAfterAnInterval(scene));

        assertEquals(!isTwin, key.equals(keyAt(scene, 2)));
        scene.assertArchived(RECORDS);
    }
}
