package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.InvariantViolation;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OffsetSetTest {
    private static final int END = 300;

    @Test
    void agreesWithABitSet() {
        var random = new SplittableRandom(1);
        for (int round = 0; round < 2000; round++) {
            var bits = pattern(random);
            var more = pattern(random);
            var set = of(bits).union(of(more));
            bits.or(more);
            assertMembers(bits, set);
            int from = random.nextInt(END);
            int to = random.nextInt(from, END + 1);
            var outside = (BitSet) bits.clone();
            outside.clear(from, to);
            assertMembers(outside, set.without(from, to));
            bits.andNot(outside);
            assertMembers(bits, OffsetSet.parse(set.slice(from, to).toBytes()));
        }
    }

    @Test
    void theBytesNeverChange() {
        // The stripes are (3, 3, 2) and (2, 1, 1).
        var set = new OffsetSet.Builder().add(2, 5).add(7, 10).add(11, 12).build();
        assertEquals("b634", HexFormat.of().formatHex(set.toBytes()));
        assertThrows(InvariantViolation.class, () -> OffsetSet.parse(new byte[] {6}));
    }

    @Test
    void aRegularPatternTakesBytesAndARandomOneBitsForEachMember() {
        var random = new SplittableRandom(1);
        var regular = new OffsetSet.Builder();
        var irregular = new OffsetSet.Builder();
        for (long i = 1L << 60; i < (1L << 60) + 100_000; i++) {
            regular.add(2 * i, 2 * i + 1);
            irregular.add(i, i + random.nextInt(2));
        }
        assertTrue(regular.build().sizeBytes() < 24);
        assertTrue(irregular.build().sizeBytes() < 50_000 / 2);
    }

    private static BitSet pattern(SplittableRandom random) {
        var bits = new BitSet();
        for (int stripes = random.nextInt(4); stripes > 0; stripes--) {
            int length = random.nextInt(1, 5);
            int period = length + random.nextInt(6);
            for (int at = random.nextInt(4) * 30, left = random.nextInt(20); left > 0; left--, at += period) {
                bits.set(at, at + length);
            }
        }
        return bits;
    }

    private static OffsetSet of(BitSet bits) {
        var set = new OffsetSet.Builder();
        bits.stream().forEach(offset -> set.add(offset, offset + 1L));
        return set.build();
    }

    private static void assertMembers(BitSet bits, OffsetSet set) {
        assertEquals(bits.cardinality(), set.count());
        assertEquals(bits.length(), set.end());
        assertEquals(of(bits), set);
        var found = new BitSet();
        for (var rest = set; rest.count() > 0; rest = rest.without(0, found.length())) {
            found.set((int) rest.first(), (int) (rest.first() + rest.firstRunLength()));
        }
        assertEquals(bits, found);
    }
}
