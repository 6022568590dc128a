package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// One partition's archive as uploads write it, with one record in each object.
final class StoredArchive {
    final FaultyStore store = new FaultyStore();
    final List<ArchivedObject> objects = new ArrayList<>();
    Manifest manifest = Manifest.EMPTY;
    String folder = "c/topics/t/0/";
    long version = 1;
    /// Is added to the epochs of new batches, which then belong to another log.
    int epochShift;

    int batchRecords = 1;

    private final Random random = new Random(1);

    StoredArchive(int count, int pageEntries) throws Exception {
        for (int offset = 0; offset < count; offset++) {
            version++;
            var object = put(offset, "v");
            objects.add(object);
            manifest = manifest.plus(
                    new Manifest.Entry(object, 0), List.of(new Manifest.EpochStart(epochAt(offset), object.start())));
            if (manifest.entries().size() == pageEntries) {
                var key = new ArchiveKey(version, manifest.digest(), ArchiveKey.Kind.PAGE).in(folder);
                store.objects().put(key, ManifestCodec.encode(manifest.entriesAsPage()));
                manifest = manifest.withEntriesIn(key);
            }
        }
    }

    private static LeaderEpoch epochAt(int offset) {
        return new LeaderEpoch(Math.min(offset / 3, 5));
    }

    /// Stores an object of the current version, which no manifest names yet.
    ArchivedObject put(int offset, String value) throws Exception {
        return put(offset, offset + 1, value);
    }

    /// Each block has two batches.
    ArchivedObject put(int from, int to, String value) throws Exception {
        try (var writer = new ObjectWriter(new Offset(from), 100)) {
            for (int offset = from; offset < to; offset += batchRecords) {
                writer.append(batch(offset, value));
            }
            var object = writer.finish(new Offset(to), List.of()).describe(newKey(ArchiveKey.Kind.RECORDS));
            store.put(object.key(), new ObjectStore.Body(object.sizeBytes(), writer::open));
            return object;
        }
    }

    private LogSlice batch(int offset, String value) {
        var builder = new RecordBatchBuilder(Compression.NONE, 100);
        for (int i = 0; i < batchRecords; i++) {
            builder.append(offset, null, value.getBytes(StandardCharsets.UTF_8), List.of());
        }
        var bytes = builder.build();
        RecordBatch.stampBaseOffset(bytes, bytes.position(), offset);
        RecordBatch.stampLeaderEpoch(bytes, bytes.position(), epochAt(offset).value() + epochShift);
        var start = new Offset(offset);
        return LogSlice.ofCopy(bytes, start, start.plus(batchRecords));
    }

    String newKey(ArchiveKey.Kind kind) {
        return new ArchiveKey(version, random.nextLong(), kind).in(folder);
    }

    ArchiveHead commit() throws IOException {
        var key = newKey(ArchiveKey.Kind.MANIFEST);
        store.objects().put(key, ManifestCodec.encode(manifest));
        var first = objects.getFirst();
        var contents = new ArchiveHead.Contents(key, manifest.sizeBytes(), 0, first.end(), first.sizeBytes(), 0);
        return new ArchiveHead(
                Offset.ZERO,
                manifest.end(),
                Optional.of(epochAt(objects.size() - 1)),
                version + 1,
                Optional.of(contents));
    }

    ArchiveHead commitAndLoseManifest() throws IOException {
        var head = commit();
        store.delete(head.manifestKey().orElseThrow());
        return head;
    }
}
