package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.JournalBlocks.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalBlocksTest {
    private static final Entry ENTRY = new Entry("a-0", 1, 2, 3, 4, ByteBuffer.wrap(new byte[] {5, 6}));
    private static final byte[] GOLDEN = HexFormat.of()
            .parseHex("574c4a00" + "0003612d30" + "0000000000000001" + "0000000000000002" + "0000000000000003"
                    + "00000004" + "00020506" + "00".repeat(4047) + "9b0b539555540952");

    @Test
    void aBlockHasItsGoldenBytes() {
        var blocks = new JournalBlocks(BLOCK_BYTES);
        assertTrue(blocks.add(ENTRY));
        assertEquals(ByteBuffer.wrap(GOLDEN), blocks.finish());
    }

    @Test
    void aWrongBitIsCorrected() throws IOException {
        assertCorrected(31);
    }

    @Test
    @Tag("slow")
    void everyWrongBitIsCorrected() throws IOException {
        assertCorrected(1);
    }

    private static void assertCorrected(int bitsApart) throws IOException {
        for (var bit = 0; bit < BLOCK_BYTES * Byte.SIZE; bit += bitsApart) {
            var block = GOLDEN.clone();
            block[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertEquals(Optional.of(List.of(ENTRY)), JournalBlocks.decode(ByteBuffer.wrap(block)));
        }
    }

    @Test
    void aNewerVersionIsRefusedOnlyInASoundBlock() throws IOException {
        var block = ByteBuffer.wrap(GOLDEN.clone()).put(3, (byte) 3);
        assertEquals(Optional.empty(), JournalBlocks.decode(block));

        var crc = new CRC32();
        crc.update(block.array(), 0, 4088);
        block.putInt(4088, (int) crc.getValue());
        assertThrows(IOException.class, () -> JournalBlocks.decode(block));
    }

    @Test
    void entriesOfAnySizeAreReadBack() throws IOException {
        var blocks = new JournalBlocks(4 * BLOCK_BYTES);
        var source = ByteBuffer.allocate(8 * BLOCK_BYTES);
        new Random(0).nextBytes(source.array());
        for (var seed = 0; seed < 2000; seed++) {
            var random = new Random(seed);
            var end = 0;
            for (var i = 0; i < 20; i++) {
                var bytes = source.slice(end, 1 + random.nextInt(random.nextBoolean() ? 100 : 9000));
                end += blocks.add(new Entry("x".repeat(1 + random.nextInt(255)), 1, 2, 3, end, bytes))
                        ? bytes.limit()
                        : 0;
            }
            var written = blocks.finish();
            var read = ByteBuffer.allocate(end);
            for (var at = 0; at < written.limit(); at += BLOCK_BYTES) {
                for (var entry :
                        JournalBlocks.decode(written.slice(at, BLOCK_BYTES)).orElseThrow()) {
                    assertEquals(read.position(), entry.position(), "seed " + seed);
                    read.put(entry.bytes());
                }
            }
            assertEquals(source.slice(0, end), read.flip(), "seed " + seed);
        }
    }
}
