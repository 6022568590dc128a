package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class UnvalidatedBytesTest {
    private final UnvalidatedBytes bytes = new UnvalidatedBytes();

    @Test
    void onlyLoadedBytesNeedAValidationAndOnlyOnce() {
        bytes.add(100, 300);
        assertFalse(bytes.overlaps(0, 100) || bytes.overlaps(300, 400));
        bytes.remove(150, 250);
        assertFalse(bytes.overlaps(150, 250));
        assertTrue(bytes.overlaps(149, 250) && bytes.overlaps(150, 251));
    }

    @Test
    void scatteredReadsForgetValidationsInsteadOfLoads() {
        bytes.add(0, 10_000);
        for (int i = 0; i < UnvalidatedBytes.RANGES_MAX; i++) {
            assertFalse(i > 0 && bytes.overlaps(10, 20));
            bytes.remove(100L * i + 10, 100L * i + 20);
        }
        assertTrue(bytes.overlaps(10, 20) && bytes.overlaps(9_999, 10_000));
    }
}
