package io.weirlog.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.fault.FaultyStore;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checks before a deletion must keep up with the uploads, or the disks fill.
class LocalCopyGuardTest {
    private static boolean ask(UploadScene scene, int partition, OffsetRange offsets) {
        var id = new TopicPartition(scene.topic().id(), partition);
        return scene.verifier.guard().confirmedEnd(id, offsets, () -> {}).equals(offsets.to());
    }

    private static boolean confirms(UploadScene scene, OffsetRange offsets) {
        var _ = ask(scene, 0, offsets);
        scene.pass(0);
        return ask(scene, 0, offsets);
    }

    private static int requestsToConfirm(UploadScene scene, OffsetRange offsets) {
        int before = scene.store.calls(FaultyStore.Call.GET);
        assertTrue(confirms(scene, offsets));
        return scene.store.calls(FaultyStore.Call.GET) - before;
    }

    private static UploadScene objectOfThreeBlocks() throws IOException {
        var scene = UploadScene.of();
        var record = "k=" + "v".repeat(133);
        scene.append(record, record, "k=v");
        scene.upload();
        return scene;
    }

    @Test
    void neighbouringBlocksShareARequest() throws Exception {
        assertEquals(3, requestsToConfirm(objectOfThreeBlocks(), OffsetRange.of(0, 3)));
    }

    @ParameterizedTest
    @CsvSource({"0,0,true", "0,1,false", "1,1,true"})
    void onlyTheFirstDeletionReadsTheWholeObject(int start, int from, boolean isWhole) throws Exception {
        for (int flipped = start; flipped < 3; flipped++) {
            var scene = objectOfThreeBlocks();
            scene.deleteBefore(start);
            var object = scene.objects(scene.head()).getFirst();
            var block = ObjectReader.open(scene.store, object).footer().blocks().get(flipped);
            Objects.requireNonNull(scene.store.objects().get(object.key()))[(int) block.position()] ^= 1;
            assertEquals(!isWhole && flipped != from, confirms(scene, OffsetRange.of(from, from + 1)));
        }
    }

    @Test
    void aWholeLogCostsAFewRequestsForEachObject() throws Exception {
        var scene = UploadScene.of();
        int objects = 300;
        for (int i = 0; i < objects; i++) {
            scene.archive("k=" + "v".repeat(UploadScene.ROUND_BYTES));
        }
        int requests = requestsToConfirm(scene, OffsetRange.of(0, objects));
        assertTrue(requests < 10 * objects, requests + " requests");
    }

    @Test
    void threeChecksRunForEachUploadThread() throws Exception {
        var scene = new UploadScene("own", 7);
        scene.pass(0);
        scene.archive("a=1");
        for (int partition = 0; partition < 7; partition++) {
            assertFalse(ask(scene, partition, OffsetRange.of(0, 1)));
        }
        scene.tick(0);
        assertEquals(6, scene.uploads.size());
    }
}
