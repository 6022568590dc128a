package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrongBitTest {
    private static byte[] batch() {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(1000, null, "some value".getBytes(StandardCharsets.UTF_8), List.of());
        var built = builder.build();
        var bytes = new byte[built.remaining()];
        built.get(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void explainsEachBitOfABatch(int bytesBehind) {
        var sound = batch();
        for (var bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            var rest = Arrays.copyOf(sound, sound.length + bytesBehind);
            rest[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertTrue(WrongBit.explains(ByteBuffer.wrap(rest)), "bit " + bit);
        }
    }

    @Test
    void explainsNoBatchThatIsCutOffOrEndsInZeros() {
        var sound = batch();
        // The last byte of the batch is zero anyway.
        for (var kept = 0; kept < sound.length - 1; kept++) {
            var torn = Arrays.copyOf(sound, kept);
            assertFalse(WrongBit.explains(ByteBuffer.wrap(torn)), kept + " bytes");
            assertFalse(WrongBit.explains(ByteBuffer.wrap(Arrays.copyOf(torn, 1000))), kept + " bytes and zeros");
        }
    }

    @Test
    void explainsNoHoleBeforeASoundBatch() {
        var sound = batch();
        var rest = ByteBuffer.allocate(2 * sound.length).put(sound).put(sound).flip();
        rest.putLong(BatchFormat.HEADER_BYTES, 0);
        assertFalse(WrongBit.explains(rest));
    }
}
