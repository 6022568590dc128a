package io.weirlog.log.archive;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Crc;
import io.weirlog.fixture.FuzzTarget;
import io.weirlog.fixture.KeptFiles;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An input is a manifest, or an archived object with its footer.
class ManifestsFuzzTargetTest extends FuzzTarget {
    private static final int MANIFEST = 0;
    private static final int OBJECT = 1;

    @Override
    protected List<byte[]> seeds() throws IOException {
        var seeds = new ArrayList<byte[]>();
        for (var bytes : KeptFiles.matching(".*\\.manifest")) {
            seeds.add(choosing(MANIFEST, bytes));
            seeds.add(choosing(
                    MANIFEST,
                    ManifestCodec.encode(ManifestCodec.decode(bytes).withEntriesIn("1-0000000000000002.page"))));
        }
        KeptFiles.matching(".*\\.records").forEach(bytes -> seeds.add(choosing(OBJECT, bytes)));
        return seeds;
    }

    @Override
    protected boolean accepts(byte[] input) throws IOException {
        try {
            if (choice(input, 2) == MANIFEST) {
                use(ManifestCodec.decode(withChecksum(content(input), 0)));
            } else {
                readObject(content(input));
            }
            return true;
        } catch (DamagedObjectException | StoreException refused) {
            return false;
        }
    }

    private static void use(Manifest manifest) throws IOException {
        var encoded = ManifestCodec.encode(manifest);
        assertEquals(manifest, assertDoesNotThrow(() -> ManifestCodec.decode(encoded)));
        var _ = manifest.digest();
        manifest.epochs().stream().limit(10).forEach(epoch -> {
            var _ = manifest.from(epoch.start()).endOf(epoch.epoch());
            var _ = Placeholder.provenEpochAt(manifest, epoch.start());
        });
        for (var entry : manifest.entries()) {
            if (!entry.object().isGap()) {
                var store = new FaultyStore();
                store.objects().put(entry.object().key(), new byte[400]);
                assertThrows(IOException.class, () -> ObjectReader.open(store, entry.object()));
            }
        }
    }

    private static void readObject(byte[] bytes) throws IOException {
        int footerBytes = bytes.length < ObjectFooter.TAIL_BYTES
                ? 0
                : ByteBuffer.wrap(bytes).getInt(bytes.length - ObjectFooter.TAIL_BYTES);
        var store = new FaultyStore();
        store.objects().put("key", withChecksum(bytes, bytes.length - footerBytes));
        var reader = ObjectReader.open(store, ObjectReader.describe(store, "key", bytes.length));
        for (var block : reader.footer().blocks()) {
            reader.read(block);
        }
    }

    private static byte[] withChecksum(byte[] bytes, int from) {
        int end = bytes.length - Integer.BYTES;
        return from < 0 || from > end
                ? bytes
                : ByteBuffer.wrap(bytes).putInt(end, Crc.of(bytes, from, end)).array();
    }
}
