package io.weirlog.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Backoff;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.Archives;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.fault.FaultyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveVerifierTest {
    static final String[] RECORDS = {"a=1", "b=2", "c=3", "d=4"};

    /// The archive has a manifest, one page and four objects.
    static UploadScene archived(String... configs) throws IOException {
        var scene = UploadScene.of(configs);
        scene.verifies = true;
        scene.archive(RECORDS);
        scene.sweep(scene.image());
        assertEquals(6, scene.store.objects().size());
        return scene;
    }

    static TopicPartition id(UploadScene scene) {
        return new TopicPartition(scene.topic().id(), 0);
    }

    static String keyAt(UploadScene scene, int index) throws IOException {
        return scene.objects(scene.head()).get(index).key();
    }

    static ArchiveHealth settle(UploadScene scene) {
        for (int i = 0; i < 8; i++) {
            scene.pass(UploadScene.INTERVAL);
        }
        var health = scene.verifier.health().getFirst();
        assertTrue(health.settled());
        return health;
    }

    static List<OffsetRange> lostAfterAnInterval(UploadScene scene) {
        scene.pass(UploadScene.VERIFY_INTERVAL);
        return settle(scene).losses().stream().map(Loss::offsets).toList();
    }

    static ArchiveHealth request(UploadScene scene, List<Offset> suspects, Optional<OffsetRange> givenUp) {
        var _ = scene.verifier.request(
                new ArchiveVerifier.Request(scene.request().value(), _ -> true, suspects, givenUp));
        return settle(scene);
    }

    static void flip(UploadScene scene, String key) {
        Objects.requireNonNull(scene.store.objects().get(key))[30] ^= 1;
    }

    @Test
    void aPartitionCountsAsVerifiedOnlyAfterAComparison() throws IOException {
        var scene = archived();
        assertTrue(settle(scene).verified());
        var restarted = new VerifyMachine(new UploadConfig(100, 1_000, 200, 3, 2, new Backoff(10, 100)), 1_000);
        restarted.observe(scene.head(), true, false, 0);
        restarted.failed("the store is down", 1);
        assertFalse(restarted.health(id(scene), Optional.empty(), 2).verified());
    }

    @ParameterizedTest
    @CsvSource({"delete,false", "delete,true", "compact,false", "compact,true"})
    void eachMissingOrDamagedObjectIsRepaired(String policy, boolean flips) throws Exception {
        for (int i = 0; i < 6; i++) {
            var scene = archived("cleanup.policy=" + policy);
            var key = List.copyOf(scene.store.objects().keySet()).get(i);
            if (flips) {
                flip(scene, key);
                var loss = Archives.losses(scene.store, scene.head(), ArchiveCheck.Depth.CONTENT)
                        .getFirst();
                assertEquals(
                        List.of(),
                        request(scene, List.of(loss.offsets().from()), Optional.empty())
                                .losses());
            } else {
                scene.store.delete(key);
                assertEquals(List.of(), lostAfterAnInterval(scene));
            }
            scene.sweep(scene.image());
            scene.assertArchived(RECORDS);
            scene.assertNoGarbage();
        }
    }

    @Test
    void aFailedUploadHasTheManifestRebuiltWithoutTheDisks() throws Exception {
        var scene = archived();
        scene.log().deleteRecordsBefore(new Offset(4));
        scene.store.objects().keySet().removeIf(key -> !key.endsWith(".records"));
        scene.append("e=5");
        settle(scene);
        scene.assertArchived("a=1", "b=2", "c=3", "d=4", "e=5");
    }

    @Test
    void aStartAndAReturningStoreAreReasonsToCompare() throws Exception {
        var scene = archived();
        scene.store.objects().clear();
        scene.restart();
        settle(scene);
        scene.assertArchived(RECORDS);

        scene.ownsFolder = false;
        scene.store.objects().clear();
        assertTrue(request(scene, List.of(), Optional.empty()).failure().isPresent());
        assertEquals(Map.of(), scene.store.objects());
        scene.ownsFolder = true;
        settle(scene);
        scene.assertArchived(RECORDS);
    }

    @Test
    @Tag("slow")
    void noSetOfHiddenObjectsLosesARecord() throws Exception {
        for (int set = 1; set < 64; set++) {
            var scene = archived();
            scene.log().deleteRecordsBefore(new Offset(2));
            var keys = List.copyOf(scene.store.objects().keySet());
            var all = Map.copyOf(scene.store.objects());
            for (int i = 0; i < keys.size(); i++) {
                if ((set >> i & 1) == 1) {
                    scene.store.delete(keys.get(i));
                }
            }
            var _ = lostAfterAnInterval(scene);
            scene.store.objects().putAll(all);
            assertEquals(List.of(), lostAfterAnInterval(scene));
            scene.sweep(scene.image());
            scene.assertArchived(RECORDS);
        }
    }

    @Test
    void onlyTheRecordsThatNoDiskHasAreGivenUp() throws Exception {
        var scene = archived();
        scene.append("e=5", "f=6", "g=7");
        scene.upload();
        scene.log().deleteRecordsBefore(new Offset(6));
        scene.store.delete(keyAt(scene, 4));
        assertEquals(List.of(OffsetRange.of(4, 6)), lostAfterAnInterval(scene));
        assertEquals(
                0, request(scene, List.of(), Optional.of(OffsetRange.of(4, 5))).givenUpRecords());

        var health = request(scene, List.of(), Optional.of(OffsetRange.of(0, 100)));
        assertEquals(List.of(), health.losses());
        assertEquals(2, health.givenUpRecords());
        scene.archive("h=8");
        scene.sweep(scene.image());
        scene.assertArchived("a=1", "b=2", "c=3", "d=4", "g=7", "h=8");

        // The consent does not outlast its request.
        scene.store.delete(keyAt(scene, 1));
        assertEquals(List.of(OffsetRange.of(1, 2)), lostAfterAnInterval(scene));
        scene.deleteBefore(2);
        assertEquals(List.of(), settle(scene).losses());
    }

    @Test
    void aFlippedBitStaysKnownAlthoughTheListingIsComplete() throws Exception {
        var scene = archived();
        scene.log().deleteRecordsBefore(new Offset(4));
        flip(scene, keyAt(scene, 1));
        scene.verifier.readFailed(id(scene), new Offset(1));
        settle(scene);
        scene.archive("e=5");
        assertEquals(List.of(OffsetRange.of(1, 2)), lostAfterAnInterval(scene));
        assertEquals(new Offset(5), scene.head().end());
    }

    @Test
    void continuousUploadsDoNotStarveARepair() throws Exception {
        var scene = archived();
        scene.store.delete(keyAt(scene, 1));
        scene.verifier.readFailed(id(scene), new Offset(1));
        for (int i = 0; i < 20; i++) {
            scene.append("k=" + "v".repeat(UploadScene.ROUND_BYTES));
            scene.tick(100);
            if (!scene.uploads.isEmpty()) {
                scene.step();
            }
        }
        assertEquals(List.of(RECORDS), scene.records(scene.head()).subList(0, 4));
    }

    @Test
    void aLocalCopyStaysUntilTheStoreHasItsRecords() throws Exception {
        var scene = archived("local.retention.bytes=0");
        var log = scene.log();
        var woken = new AtomicInteger();
        log.tier().setHead(Optional.of(scene.head()));
        log.tier().setGuard(wanted -> scene.verifier.guard().confirmedEnd(id(scene), wanted, woken::incrementAndGet));
        scene.store.delete(keyAt(scene, 1));
        scene.store.inject(
                (call, _) -> call == FaultyStore.Call.PUT ? FaultyStore.Fault.REFUSED : FaultyStore.Fault.NONE);
        for (int i = 0; i < 2; i++) {
            log.applyRetention(scene.nowMillis, scene.nowMillis, log.logEndOffset());
            assertEquals(Offset.ZERO, log.logStartOffset());
            assertEquals(1, settle(scene).losses().size());
        }

        scene.store.calm();
        request(scene, List.of(), Optional.empty());
        assertEquals(1, woken.get());
        log.applyRetention(scene.nowMillis, scene.nowMillis, log.logEndOffset());
        assertEquals(new Offset(4), log.logStartOffset());
        scene.assertArchived(RECORDS);
    }
}
