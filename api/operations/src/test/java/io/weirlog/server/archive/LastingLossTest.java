package io.weirlog.server.archive;

import static io.weirlog.server.archive.ArchiveVerifierTest.RECORDS;
import static io.weirlog.server.archive.ArchiveVerifierTest.archived;
import static io.weirlog.server.archive.ArchiveVerifierTest.flip;
import static io.weirlog.server.archive.ArchiveVerifierTest.id;
import static io.weirlog.server.archive.ArchiveVerifierTest.keyAt;
import static io.weirlog.server.archive.ArchiveVerifierTest.lostAfterAnInterval;
import static io.weirlog.server.archive.ArchiveVerifierTest.request;
import static io.weirlog.server.archive.ArchiveVerifierTest.settle;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Losses that outlast a restart, or that no disk can repair.
class LastingLossTest {
    private static List<OffsetRange> lostMuchLater(UploadScene scene) {
        for (int i = 0; i < 8; i++) {
            var _ = lostAfterAnInterval(scene);
        }
        return lostAfterAnInterval(scene);
    }

    private static void loseLists(UploadScene scene) {
        scene.store.objects().keySet().removeIf(key -> !key.endsWith(".records"));
    }

    @Test
    void aFlippedBlockIsRepairedBeforeTheLocalCopyGoes() throws Exception {
        var scene = archived();
        flip(scene, keyAt(scene, 1));
        scene.restart();
        var confirmed = new ArrayList<String>();
        var before = scene.head().manifestKey().orElseThrow();
        var _ = scene.verifier
                .guard()
                .confirmedEnd(
                        id(scene),
                        OffsetRange.of(0, 4),
                        () -> confirmed.add(scene.head().manifestKey().orElseThrow()));
        settle(scene);
        assertTrue(confirmed.size() == 1 && !confirmed.contains(before));
        scene.assertArchived(RECORDS);
    }

    @Test
    void aLongRangeIsConfirmedInSteps() throws Exception {
        var scene = UploadScene.of();
        for (int i = 0; i < 20; i++) {
            scene.archive("k=" + "v".repeat(UploadScene.ROUND_BYTES));
        }
        var all = OffsetRange.of(0, 20);
        var guard = scene.verifier.guard();
        assertEquals(all.from(), guard.confirmedEnd(id(scene), all, () -> {}));
        scene.tick(0);
        scene.step();
        assertTrue(OffsetRange.of(1, 20).contains(guard.confirmedEnd(id(scene), all, () -> {})));
        scene.pass(0);
        assertEquals(all.to(), guard.confirmedEnd(id(scene), all, () -> {}));
    }

    @Test
    @Tag("slow")
    void uploadsPassAnySetOfHiddenObjectsAndTheseCanReturn() throws Exception {
        for (int set = 1; set < 64; set++) {
            var scene = UploadScene.of();
            scene.verifies = true;
            for (var record : RECORDS) {
                scene.archive(record);
                scene.restart();
            }
            scene.sweep(scene.image());
            var epochs = scene.manifest(scene.head()).epochs();
            scene.log().deleteRecordsBefore(new Offset(3 + set % 2));
            var keys = List.copyOf(scene.store.objects().keySet());
            var all = Map.copyOf(scene.store.objects());
            for (int i = 0; i < keys.size(); i++) {
                if ((set >> i & 1) == 1) {
                    scene.store.delete(keys.get(i));
                }
            }
            scene.append("e=5");
            var _ = lostMuchLater(scene);
            assertEquals(new Offset(5), scene.head().end());
            keys.stream()
                    .filter(key -> key.endsWith(".records"))
                    .forEach(key -> scene.store.objects().put(key, all.get(key)));
            assertEquals(List.of(), lostAfterAnInterval(scene));
            scene.sweep(scene.image());
            scene.assertArchived("a=1", "b=2", "c=3", "d=4", "e=5");
            assertEquals(epochs, scene.manifest(scene.head()).epochs().subList(0, 4));
        }
    }

    @Test
    void uploadsPassHolesWhichCanThenReturnOrBeGivenUp() throws Exception {
        var scene = archived();
        scene.log().deleteRecordsBefore(new Offset(4));
        var key = keyAt(scene, 2);
        var hidden = scene.store.readAll(key, 1 << 20);
        flip(scene, keyAt(scene, 0));
        scene.store.delete(key);
        loseLists(scene);
        scene.append("e=5");
        assertEquals(List.of(OffsetRange.of(0, 1), OffsetRange.of(2, 3)), lostMuchLater(scene));
        var head = scene.head();
        assertEquals(new Offset(5), head.end());
        assertEquals(2, lostMuchLater(scene).size());
        assertEquals(head, scene.head());

        assertEquals(
                1, request(scene, List.of(), Optional.of(OffsetRange.of(0, 1))).givenUpRecords());
        scene.store.objects().put(key, hidden);
        assertThrows(IOException.class, () -> scene.sweep(scene.image()));
        assertEquals(List.of(), lostAfterAnInterval(scene));
        scene.assertArchived("b=2", "c=3", "d=4", "e=5");
    }

    @Test
    void aHoleExpires() throws Exception {
        var scene = archived("retention.ms=1500000");
        scene.log().deleteRecordsBefore(new Offset(4));
        scene.store.objects().clear();
        assertEquals(List.of(OffsetRange.of(0, 4)), lostMuchLater(scene));
        scene.append("e=5");
        assertEquals(List.of(), lostMuchLater(scene));
        scene.assertArchived("e=5");
    }

    @Test
    void aBatchThatIsDamagedOnTheOnlyDiskTooIsGivenUpAlone() throws Exception {
        var scene = archived();
        long batchBytes = scene.log().sizeBytes() / RECORDS.length;
        scene.append("e=5", "f=6", "g=7");
        scene.upload();
        scene.disk.flipBit(scene.log().directory().resolve("0".repeat(20) + ".log"), 8 * (5 * batchBytes + 66));
        try (var verification = scene.log().repair().verify(OffsetRange.of(0, 7))) {
            while (!verification.isDone()) {
                verification.step(1 << 20);
            }
        }
        scene.store.delete(keyAt(scene, 4));
        assertEquals(
                1, request(scene, List.of(), Optional.of(OffsetRange.of(0, 7))).givenUpRecords());
        scene.assertArchived("a=1", "b=2", "c=3", "d=4", "e=5", "g=7");
    }

    /// Only the log's epochs, or only the head's last one, show that an unclean election has discarded the upload.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStaleUploadFillsNoHole(boolean isOnDisk) throws Exception {
        var scene = archived();
        var former = archived();
        former.archive("e=x");
        var key = new ArchiveKey(scene.head().version(), 1, ArchiveKey.Kind.RECORDS)
                .in(keyAt(scene, 0).replaceFirst("[^/]*$", ""));
        scene.store.objects().put(key, former.store.readAll(keyAt(former, 4), 1 << 20));
        scene.restart();
        scene.archive("e=5");
        scene.append("f=6");
        if (isOnDisk) {
            scene.upload();
        } else {
            scene.log().deleteRecordsBefore(new Offset(5));
        }
        scene.store.delete(keyAt(scene, 4));
        loseLists(scene);
        assertEquals(isOnDisk ? List.of() : List.of(OffsetRange.of(4, 5)), lostMuchLater(scene));
        assertEquals(new Offset(6), scene.head().end());
        if (isOnDisk) {
            scene.assertArchived("a=1", "b=2", "c=3", "d=4", "e=5", "f=6");
        }
    }
}
