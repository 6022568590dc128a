package io.weirlog.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.weirlog.log.ImportableBatch;
import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CheckpointTest {
    private static final CheckpointKey KEY = CheckpointKey.of("shop.1", 7, 1_000, 255);
    private static final long MINUTE = 60_000;
    private static final long DAY = 1440 * MINUTE;

    @Test
    void hasFixedBytesAndNoticesEachFlippedBitAndCut() throws IOException {
        var body = CheckpointRecord.newBuilder().setUploadIntervalMillis(5);
        var group = CheckpointReader.newBuilder();
        group.setName("g")
                .addPositionsBuilder()
                .setTopicId(ByteString.copyFrom(new byte[16]))
                .setPartition(1)
                .setOffset(9);
        var checkpoint = new Checkpoint(KEY, body.build(), List.of(PackedReader.of(group.build())));
        var bytes = checkpoint.encode();
        assertEquals("shop.1/checkpoints/0000000000000000007-000000000001000-000000ff", KEY.text());
        assertEquals(Optional.of(KEY), CheckpointKey.parse(KEY.text()));
        assertEquals(
                "574c43500000000198439a761005221b0a016722160a100000000000000000000000000000000010011809",
                HexFormat.of().formatHex(bytes));
        assertEquals(checkpoint, Checkpoint.decode(KEY, bytes));
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            var flipped = bytes.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            var cut = Arrays.copyOf(bytes, bit / 8);
            assertThrows(DamagedObjectException.class, () -> Checkpoint.decode(KEY, flipped));
            assertThrows(DamagedObjectException.class, () -> Checkpoint.decode(KEY, cut));
        }
    }

    @Test
    void badReadsDoNotHideASoundCheckpoint() throws IOException {
        var checkpoint = new Checkpoint(KEY, CheckpointRecord.getDefaultInstance(), List.of());
        var answers = new ArrayList<>(List.of(new byte[3], new byte[0], checkpoint.encode()));
        var store = new FaultyStore();
        store.inject((_, key) -> {
            var answer = answers.removeFirst();
            store.objects().compute(key, (_, _) -> answer.length == 0 ? null : answer);
            return FaultyStore.Fault.NONE;
        });
        var notes = new ArrayList<String>();
        assertEquals(Optional.of(checkpoint), new BackupFolder(store, "shop.1").newest(List.of(KEY), notes::add));
        assertEquals(List.of(), notes);
    }

    @Test
    void fewCheckpointsStayAndNoneIsOlderThanTheFloor() {
        var random = new Random(1);
        var keys = new ArrayList<CheckpointKey>();
        for (long now = 0; now < 4 * DAY; now += MINUTE + random.nextLong(MINUTE)) {
            keys.add(new CheckpointKey(Long.toString(now), now));
            var floor = CheckpointRetention.floor(keys, now, DAY);
            keys.removeAll(CheckpointRetention.expired(keys, now, DAY, 10 * MINUTE, _ -> false));

            assertEquals(now < DAY ? Optional.empty() : Optional.of(keys.getFirst()), floor);
            assertTrue(now < DAY || now - keys.getFirst().millis() >= DAY);
            assertTrue(now - keys.getFirst().millis() < DAY + DAY / 4 + 2 * MINUTE);
            assertTrue(keys.size() <= 17, keys::toString);
            assertTrue(now
                            - CheckpointRetention.since(keys, now - 10 * MINUTE)
                                    .getFirst()
                                    .millis()
                    <= 12 * MINUTE);
            assertEquals(now, keys.getLast().millis());
        }
    }

    @Test
    void aCheckpointWithAWrongTimeNeitherAdvancesNorHoldsTheFloor() {
        long start = 1_000 * DAY;
        for (long wrong : new long[] {0, 2 * start}) {
            var keys = new ArrayList<CheckpointKey>();
            for (long now = start; now < start + 4 * DAY; now += 10 * MINUTE) {
                keys.add(new CheckpointKey(Long.toString(now), now == start + 2 * DAY ? wrong : now));
                keys.removeAll(CheckpointRetention.expired(keys, now, DAY, 10 * MINUTE, _ -> false));

                long age = now - Long.parseLong(keys.getFirst().text());
                assertTrue(now < start + DAY || (age >= DAY * 3 / 4 && age <= DAY * 3 / 2), keys::toString);
            }
        }
    }

    @Test
    void readersKeepTheirPositionsWhileCoordinatorsDoNotAnswer() {
        var group = CheckpointReader.newBuilder().setName("g");
        group.addPositionsBuilder().setOffset(9);
        var previous = List.of(PackedReader.of(group.build()));
        var nowhere = InProcessChannelBuilder.forName("no server").build();
        try {
            var survey = new ReaderSurvey(nowhere, Deadline.after(30, TimeUnit.SECONDS));
            assertEquals(List.of(), survey.mergedWith(previous, MetadataImage.EMPTY));
            assertTrue(survey.run().isPresent());
            assertEquals(previous, survey.mergedWith(previous, MetadataImage.EMPTY));
        } finally {
            nowhere.shutdownNow();
        }
    }

    @Test
    void aCleanedTransactionalBatchIsImportedWithItsOffsetsAndTimes() throws Exception {
        var builder = new RecordBatchBuilder(Compression.GZIP, 256);
        builder.producer(7, (short) 1, 0);
        builder.transactional();
        for (int i = 0; i < 4; i++) {
            builder.append(1_000 + i, new byte[] {(byte) i}, null, List.of());
        }
        var original = RecordBatch.of(builder.build());
        var cleaner = new BatchRewriter();
        cleaner.start(original, OptionalLong.of(DAY));
        for (var records = RecordReader.open(original, 1024); records.next(); ) {
            cleaner.keep(records);
        }

        var imported = RecordBatch.of(ImportableBatch.of(
                ImportableBatch.unpacking(HeapAccount.unlimited().work()),
                RecordBatch.of(cleaner.finish(original)),
                0,
                1));

        assertEquals(RecordReader.readAll(original, 1024).subList(1, 4), RecordReader.readAll(imported, 1024));
        assertTrue(imported.crcIsValid());
        assertFalse(imported.hasProducer() || imported.isTransactional() || imported.hasDeleteHorizon());
        assertEquals(OptionalLong.of(1_000), imported.firstTimestamp());
    }

    @Test
    void aRestoreOnAFullNodeRewritesALargeBatchLater() throws Exception {
        var builder = new RecordBatchBuilder(Compression.ZSTD, 100);
        builder.append(1_000, null, new byte[6 << 20], List.of());
        builder.append(1_001, null, new byte[1], List.of());
        var batch = RecordBatch.of(builder.build());
        var account = new HeapAccount(128 << 20, 100, Runnable::run);
        account.heap().charge(Holder.GROUPS, account.heap().room());

        var refusal = assertThrows(
                IOException.class, () -> ImportableBatch.of(ImportableBatch.unpacking(account.work()), batch, 0, 1));
        assertTrue(RestoreProblems.isTransient(RestoreProblems.of(refusal)));

        account.heap().release(Holder.GROUPS, account.heap().room());
        assertEquals(
                1,
                RecordBatch.of(ImportableBatch.of(ImportableBatch.unpacking(account.work()), batch, 0, 1))
                        .recordCount());
    }
}
