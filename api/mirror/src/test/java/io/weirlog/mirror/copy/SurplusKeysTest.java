package io.weirlog.mirror.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class SurplusKeysTest {
    @Test
    void everySurplusKeyIsFoundAmongMoreThanFitIntoMemory() throws IOException {
        for (int surplus = 0; surplus < 40; surplus++) {
            assertFound(surplus, 40, 8);
        }
        assertFound(12_345, 40_000, 1_250);
    }

    private static void assertFound(int surplus, int count, int keysMax) throws IOException {
        IntFunction<byte[]> key =
                number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        try (var keys = new SurplusKeys(keysMax)) {
            for (int number = 0; number < count; number++) {
                keys.put(key.apply(number), number);
            }
            for (int number = 0; number < count; number++) {
                keys.remove(number == surplus ? null : key.apply(number));
            }
            assertEquals(OptionalLong.of(surplus), keys.lastOffset());
            keys.remove(key.apply(surplus));
            assertEquals(OptionalLong.empty(), keys.lastOffset());
        }
    }
}
