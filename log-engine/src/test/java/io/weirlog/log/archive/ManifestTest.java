package io.weirlog.log.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.fixture.Archives;
import io.weirlog.log.EpochEnd;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ManifestTest {
    private static final byte[] GOLDEN = HexFormat.of()
            .parseHex("574c4d4600000001"
                    + "000000010001700000000000000001000000000000000200000000000000030000000000000004"
                    + "0000000100016f000000000000000200000000000000050000000000000006"
                    + "0000000700000000000000080000000000000009" + "000000010000000a0000000000000001" + "dc4d6229");

    @Test
    void theFormatDoesNotChange() throws Exception {
        var manifest = new Manifest(
                List.of(new Manifest.Page("p", new Offset(1), new Offset(2), 3, 4)),
                List.of(new Manifest.Entry(new ArchivedObject("o", new Offset(2), new Offset(5), 6, 7, 8), 9)),
                List.of(new Manifest.EpochStart(new LeaderEpoch(10), new Offset(1))));
        assertArrayEquals(GOLDEN, ManifestCodec.encode(manifest));
        assertEquals(manifest, ManifestCodec.decode(GOLDEN));
    }

    @Test
    void damageAtAnyByteIsFound() {
        for (int at = 0; at < GOLDEN.length; at++) {
            var shortened = Arrays.copyOf(GOLDEN, at);
            var flipped = GOLDEN.clone();
            flipped[at] ^= 1;
            assertThrows(DamagedObjectException.class, () -> ManifestCodec.decode(shortened));
            assertThrows(DamagedObjectException.class, () -> ManifestCodec.decode(flipped));
        }
    }

    @Test
    void lookupsAgreeWithAPlainList() throws Exception {
        var random = new Random(1);
        var pages = new HashMap<String, Manifest>();
        Manifest.Source source = key -> pages.getOrDefault(key, Manifest.EMPTY);
        var all = new ArrayList<ArchivedObject>();
        var manifest = Manifest.EMPTY;
        for (int i = 0; i < 100; i++) {
            var object = new ArchivedObject(
                    "o" + i, new Offset(2L * i), new Offset(2L * i + 2), 9, 1, random.nextInt(-1, 50));
            all.add(object);
            manifest = manifest.plus(
                    new Manifest.Entry(object, 0),
                    List.of(new Manifest.EpochStart(new LeaderEpoch(i / 5 * 2), object.start())));
            if (random.nextInt(4) == 0) {
                pages.put("p" + i, manifest.entriesAsPage());
                manifest = manifest.withEntriesIn("p" + i);
            }
            int at = random.nextInt(2 * i + 2);
            var from = new Offset(at);
            long time = random.nextInt(50);
            var rest = all.subList(at / 2, all.size());
            var trimmed = manifest.from(from);
            var epoch = new LeaderEpoch(at / 10 * 2);

            assertEquals(rest, Archives.objectsFrom(trimmed, from, source));
            assertEquals(
                    rest.stream()
                            .filter(one -> one.latestTimestampMillis() >= time)
                            .findFirst(),
                    trimmed.find(from, time, source));
            assertEquals(Optional.of(epoch), trimmed.epochAt(from));
            assertEquals(
                    Optional.of(new EpochEnd(epoch, new Offset(Math.min(at / 10 * 10 + 10, 2 * i + 2)))),
                    trimmed.endOf(epoch.next()));
        }
        var first = manifest.pages().getFirst();
        var other = source.read(manifest.pages().getLast().key());
        assertThrows(DamagedObjectException.class, () -> first.entries(_ -> other));
    }

    @Test
    void theExpiredObjectsOfAListedPageKeepTheirEpochs() throws Exception {
        var manifest = new StoredArchive(10, 5).manifest;
        assertEquals(
                manifest.epochs().subList(1, 4), manifest.from(new Offset(9)).epochs());
    }
}
