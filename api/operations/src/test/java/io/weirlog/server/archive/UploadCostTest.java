package io.weirlog.server.archive;

import static io.weirlog.server.archive.UploadScene.INTERVAL;
import static io.weirlog.server.archive.UploadScene.ROUND_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What uploads take from a broker's other work.
class UploadCostTest {
    private static final String ROUND = "r".repeat(ROUND_BYTES);

    private static void tickDuringBurst(UploadScene scene, long millis) {
        scene.appendedBytes += millis * ROUND_BYTES;
        scene.tick(millis);
    }

    /// Three partitions with two rounds each, of which the first has just taken 100 ms.
    private static UploadScene pausing() throws Exception {
        var scene = new UploadScene("own", 3);
        scene.pass(0);
        scene.append(ROUND, ROUND);
        tickDuringBurst(scene, 1);
        assertEquals(1, scene.uploads.size());
        tickDuringBurst(scene, 100);
        scene.pass(0);
        assertEquals(2, scene.store.objects().size(), "one object and its manifest");
        return scene;
    }

    @Test
    void duringABurstUploadsKeepAQuarterOfTheTime() throws Exception {
        var scene = pausing();
        tickDuringBurst(scene, 299);
        assertEquals(0, scene.uploads.size());
        tickDuringBurst(scene, 1);
        assertEquals(1, scene.uploads.size());
    }

    @Test
    void theEndOfTheBurstEndsThePause() throws Exception {
        var scene = pausing();
        scene.tick(1);
        assertEquals(2, scene.uploads.size());
    }

    @Test
    void aFlushDoesNotYield() throws Exception {
        var scene = pausing();
        var _ = scene.uploader.flush(List.of(new TopicPartition(scene.topic().id(), 2)));
        tickDuringBurst(scene, 1);
        assertEquals(1, scene.uploads.size());
    }

    @Test
    void oldRecordsDoNotYield() throws Exception {
        var scene = pausing();
        tickDuringBurst(scene, INTERVAL);
        assertEquals(2, scene.uploads.size());
    }

    @Test
    void aLargeBacklogDoesNotYield() throws Exception {
        var scene = pausing();
        scene.append(ROUND.repeat(UploadPace.BACKLOG_ROUNDS_MAX / 3));
        tickDuringBurst(scene, 1);
        assertEquals(2, scene.uploads.size());
    }

    @Test
    void aLogBeyondItsLocalRetentionDoesNotYield() throws Exception {
        var scene = new UploadScene("own", 3, "local.retention.bytes=" + ROUND_BYTES);
        scene.pass(0);
        scene.append(ROUND);
        tickDuringBurst(scene, 1);
        assertEquals(2, scene.uploads.size());
    }

    @Test
    void anUploadReadsItsRecordsOnce() throws Exception {
        var scene = UploadScene.of();
        var large = "v".repeat(1_000_000);
        scene.append(large);
        var before = scene.disk.faults().readBytes();
        scene.upload();
        var bytes = scene.disk.faults().readBytes() - before;
        assertTrue(bytes < large.length() * 1.2, bytes + " bytes");
        scene.assertArchived(large);
    }

    @Test
    void aTopicsPartitionsAreSearchedOnlyAfterTheyChanged() throws Exception {
        var scene = UploadScene.of();
        var topics = new OwnTopics(UploadScene.BROKER);
        var hosted = topics.in(scene.image()).getFirst().hosted();
        scene.archive("a");
        assertSame(hosted, topics.in(scene.image()).getFirst().hosted());
        scene.restart();
        assertEquals(
                scene.topic().partitions(), topics.in(scene.image()).getFirst().hosted());
        assertEquals(List.of(), new OwnTopics(new BrokerId(2)).in(scene.image()));
    }
}
