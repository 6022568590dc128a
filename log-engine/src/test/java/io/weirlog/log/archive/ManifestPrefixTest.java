package io.weirlog.log.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Offset;
import io.weirlog.fixture.Archives;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestPrefixTest {
    @Test
    void aPrefixEndsWithinAnyPageObjectOrBlock() throws Exception {
        var archive = new StoredArchive(16, 3);
        archive.manifest = archive.manifest.plus(new Manifest.Entry(archive.put(16, 22, "v"), 0), List.of());
        var head = archive.commit();
        var stored = archive.store.objects();
        var source = Manifest.Source.of(archive.store);

        for (int offset = 1; offset < 22; offset++) {
            var end = new Offset(offset);
            var prefix = source.read(new ManifestPrefix(archive.store, archive::newKey).write(head, end));

            assertEquals(archive.manifest.epochAt(end.plus(-1)), prefix.epochAt(end));
            int from = 0;
            for (var object : Archives.objectsFrom(prefix, Offset.ZERO, source)) {
                int to = Math.toIntExact(object.end().value());
                assertArrayEquals(stored.get(archive.put(from, to, "v").key()), stored.get(object.key()));
                from = to;
            }
            assertEquals(offset, from);
        }
    }

    @Test
    void noPrefixEndsWithinABatch() throws Exception {
        var archive = new StoredArchive(1, 3);
        archive.batchRecords = 2;
        archive.manifest = archive.manifest.plus(new Manifest.Entry(archive.put(1, 5, "v"), 0), List.of());
        var head = archive.commit();
        var prefix = new ManifestPrefix(archive.store, archive::newKey);
        assertThrows(DamagedObjectException.class, () -> prefix.write(head, new Offset(4)));
    }
}
