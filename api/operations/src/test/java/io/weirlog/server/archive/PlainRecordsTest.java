package io.weirlog.server.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogConfig;
import io.weirlog.log.LogHints;
import io.weirlog.log.LogRoom;
import io.weirlog.log.Markers;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.TransactionMarker;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
    void aFullNodeExaminesALargeBatchLater() throws Exception {
        var account = new HeapAccount(128 << 20, 100, Runnable::run);
        var large = new RecordBatchBuilder(Compression.ZSTD, 128);
        large.append(1, null, "x".repeat(6 << 20).getBytes(ISO_8859_1), List.of());
        var identity = new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 2)), 0));
        var hints = LogHints.NONE.withRoom(new LogRoom(account));
        try (var log = PartitionLog.open(
                new FaultyStorage(1),
                Path.of("/t-0"),
                identity,
                LogConfig.builder().build(),
                DelayedTasks.AT_ONCE,
                hints)) {
            log.beginEpoch(new LeaderEpoch(0));
            log.append(List.of(large.build()), new LeaderEpoch(0), 1);
            var end = log.logEndOffset();
            account.heap().charge(Holder.GROUPS, account.heap().room());
            assertThrows(NoRoomException.class, () -> PlainRecords.end(log, Offset.ZERO, end, 1));
            account.heap().release(Holder.GROUPS, account.heap().room());
            assertEquals(Optional.of(end), PlainRecords.end(log, Offset.ZERO, end, 1));
        }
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
