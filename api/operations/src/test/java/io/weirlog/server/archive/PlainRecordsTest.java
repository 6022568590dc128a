package io.weirlog.server.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.Markers;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.TransactionMarker;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Uploads while the schema registry cannot be copied.
class PlainRecordsTest {
    private static final String FRAME = "\0\0\0\0\7payload";

    private static UploadScene withoutRegistry(String... configs) throws Exception {
        var scene = UploadScene.of(configs);
        scene.registryAway = true;
        return scene;
    }

    /// Looks at all objects, because a restore can find those that no head names.
    private static boolean hasFramed(UploadScene scene) {
        return scene.store.objects().values().stream().anyMatch(bytes -> new String(bytes, ISO_8859_1).contains(FRAME));
    }

    @Test
    void recordsWithoutSchemasAreUploaded() throws Exception {
        for (var policy : List.of("delete", "compact")) {
            var scene = withoutRegistry("cleanup.policy=" + policy);
            var large = "large=" + "x".repeat(2 * UploadScene.ROUND_BYTES);
            scene.append(large, "\0\0\0\7=short", "tombstone", "empty=", "a=1");
            scene.upload();
            scene.assertArchived(large, "\0\0\0\7=short", "tombstone", "empty=", "a=1");
        }
    }

    @Test
    void aMarkerNamesNoSchema() throws Exception {
        var scene = withoutRegistry();
        var marker = new TransactionMarker(7, (short) 1, TransactionMarker.Outcome.ABORT, 0);
        assertEquals(Optional.empty(), Markers.append(scene.log(), marker, scene.epoch(), scene.nowMillis));
        scene.upload();
        assertEquals(1, scene.head().end().value());
    }

    @Test
    void eachPlaceOfAnIdOrGuidWaitsForTheRegistry() throws Exception {
        var guid = new byte[17];
        guid[0] = 1;
        var text = new byte[] {'x'};
        for (var frame : List.of(new byte[] {0, 0, 0, 0, 7}, guid)) {
            for (int place = 0; place < 3; place++) {
                var scene = withoutRegistry();
                var batch = new RecordBatchBuilder(Compression.GZIP, 100);
                batch.append(scene.nowMillis, text, text, List.of(new RecordHeader("none", null)));
                batch.append(
                        scene.nowMillis,
                        place == 0 ? frame : text,
                        place == 1 ? frame : text,
                        List.of(new RecordHeader("h", place == 2 ? frame : text)));
                scene.append("a");
                scene.append(batch);
                scene.upload();
                assertEquals(0, scene.store.objects().size());
                assertEquals(Optional.of("no registry"), scene.lag().failure());

                scene.registryAway = false;
                scene.upload();
                assertEquals(3, scene.head().end().value());
            }
        }
    }

    @Test
    void noObjectReachesBeyondTheRecordsThatWereRead() throws Exception {
        for (var policy : List.of("delete", "compact")) {
            for (int plain = 0; plain < 16; plain++) {
                var scene = withoutRegistry("cleanup.policy=" + policy);
                for (int i = 0; i < plain; i++) {
                    scene.append("k=" + "x".repeat(7 * i));
                }
                scene.append("k=" + FRAME, "a");
                scene.upload();
                assertFalse(hasFramed(scene));

                scene.registryAway = false;
                scene.upload();
                assertTrue(hasFramed(scene));
            }
        }
    }
}
