package io.weirlog.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.status.ArchiveRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Flushes, and the count of the records that a restore would lack.
class LastRecordsTest {
    private static Optional<String> flush(UploadScene scene) {
        return flushing(scene).obstacle();
    }

    private static ArchiveUploader.Flushing flushing(UploadScene scene) {
        var answer =
                scene.uploader.flush(List.of(new TopicPartition(scene.topic().id(), 0)));
        scene.pass(0);
        return answer.resultNow().getFirst();
    }

    @Test
    void aFlushUploadsThePresentRecordsOnceTheStoreWorks() throws Exception {
        var scene = UploadScene.of();
        scene.append("a");
        scene.store.inject((_, _) -> FaultyStore.Fault.BROKEN);
        assertEquals(Optional.empty(), flush(scene));
        assertTrue(flush(scene).isPresent());

        scene.store.calm();
        scene.pass(100);
        scene.append("b");
        scene.pass(100);
        scene.assertArchived("a");
    }

    @Test
    void aFlushStopsAtAnOpenTransaction() throws Exception {
        var scene = UploadScene.of();
        scene.append("a");
        var open = UploadScene.batch("b", scene.nowMillis);
        open.producer(7, (short) 0, 0);
        open.transactional();
        scene.append(open);

        flush(scene);

        scene.assertArchived("a");
        assertTrue(flush(scene).orElseThrow().contains("open transaction"));
    }

    @Test
    void uploadedRecordsStayAtRiskUntilACheckpointHasThem() throws Exception {
        var scene = UploadScene.of();
        // This one is of a later history.
        var checkpoints = new ArrayList<>(List.of(1_000L));
        var risk = new ArchiveRisk(scene::image, scene::view, _ -> checkpoints, List::of);
        scene.archive("a", "b");
        assertEquals(2, afterAnInterval(risk));

        checkpoints.add(scene.image().index());
        scene.archive("c");
        scene.append("d", "e");
        assertEquals(3, afterAnInterval(risk));
        var restarted = new ArchiveRisk(scene::image, scene::view, _ -> checkpoints, List::of);
        assertEquals(5, afterAnInterval(restarted));

        scene.upload();
        risk.checkpointed(scene.image().index());
        assertEquals(new ArchiveRisk.Count(1, 0), risk.count());
    }

    @Test
    void theRecordsOfALostObjectAreAtRisk() throws Exception {
        var scene = UploadScene.of();
        var risk = new ArchiveRisk(scene::image, scene::view, _ -> List.of(), scene.verifier::health);
        scene.archive("a", "b");
        risk.checkpointed(scene.image().index());
        scene.log().deleteRecordsBefore(scene.head().end());
        assertEquals(0, risk.count().records());

        scene.store.objects().clear();
        scene.verifies = true;
        scene.upload();
        scene.pass(UploadScene.VERIFY_INTERVAL);
        scene.upload();

        assertEquals(2, risk.count().records());
    }

    @Test
    void theRecordsOfALogThatIsShorterThanItsKeptBackupWait() throws Exception {
        var scene = withWipedLog();
        scene.append("d=1");
        scene.upload();

        assertEquals(1, scene.lag().records());
        assertTrue(scene.lag().bytes() > 0);
        assertTrue(scene.lag().behindMillis() >= UploadScene.INTERVAL);
    }

    @Test
    void theRecordsOfALogThatIsShorterThanItsKeptBackupAreAtRisk() throws Exception {
        var scene = withWipedLog();
        var risk = new ArchiveRisk(scene::image, scene::view, _ -> List.of(), List::of);
        risk.checkpointed(scene.image().index());
        scene.append("d=1");

        assertEquals(1, risk.count().records());
    }

    @Test
    void aKeptBackupFinishesAFlushOnlyWhileTheLogIsEmpty() throws Exception {
        var scene = withWipedLog();
        assertEquals(Offset.ZERO, flushing(scene).end());

        scene.append("d=1");
        assertTrue(flushing(scene).end().isAfter(scene.head().end()));
        assertTrue(flush(scene).orElseThrow().contains("restore"));
    }

    private static UploadScene withWipedLog() throws Exception {
        var scene = UploadScene.of("cleanup.policy=compact");
        scene.archive("a=1", "b=1", "c=1");
        scene.log().cuts().truncateFullyAndStartAt(Offset.ZERO);
        scene.restart();
        scene.pass(0);
        return scene;
    }

    private static long afterAnInterval(ArchiveRisk risk) {
        for (int i = 0; i < ArchiveRisk.TICKS_PER_CHECKPOINT; i++) {
            risk.tick();
        }
        return risk.count().records();
    }
}
