package io.weirlog.coordinator.queue;

import io.weirlog.common.Invariant;
import java.util.Arrays;
import java.util.BitSet;

/// An immutable, compressed set of offsets. A regular pattern of any length takes a few bytes, and a random half of a
/// range about three bits for each member.
///
/// The bytes are a sequence of *stripes*, starting at offset 0. A stripe repeats a gap and a run of members, and has
/// three numbers: the gap plus 1, the run's length, and the repetitions. Each is an Elias gamma code: n zeros, a one,
/// and the n bits below the number's highest. Low bits come first, and trailing zero bytes are left out.
public final class OffsetSet {
    private final byte[] bytes;
    private final long first;
    private final long end;
    private final long count;

    private OffsetSet(byte[] bytes, long first, long end, long count) {
        this.bytes = bytes;
        this.first = first;
        this.end = end;
        this.count = count;
    }

    public static OffsetSet range(long from, long to) {
        return new Builder().add(from, to).build();
    }

    /// @throws io.weirlog.common.InvariantViolation if the bytes are not from [#toBytes]
    public static OffsetSet parse(byte[] bytes) {
        var set = new Builder();
        for (var runs = new Runs(bytes); runs.exist(); ) {
            runs.moveTo(set, runs.times);
        }
        return set.build();
    }

    public byte[] toBytes() {
        return bytes.clone();
    }

    int sizeBytes() {
        return bytes.length;
    }

    long count() {
        return count;
    }

    long first() {
        return first;
    }

    /// One past the last member.
    long end() {
        return end;
    }

    /// The number of consecutive members from the first one on.
    long firstRunLength() {
        return new Runs(bytes).length;
    }

    /// Returns the members between the offsets.
    OffsetSet slice(long from, long to) {
        if (from <= first && end <= to) {
            return this;
        }
        var set = new Builder();
        for (var runs = new Runs(bytes); from < end && runs.exist() && runs.start < to; ) {
            if (runs.endingBy(from) > 0) {
                runs.skip(runs.endingBy(from));
            } else if (runs.start >= from && runs.endingBy(to) > 0) {
                int nextStripe = runs.position;
                boolean keepsGap = set.count > 0;
                runs.moveTo(set, runs.endingBy(to));
                if (keepsGap && to >= end) {
                    // Jobs leave a page from its front, so the unchanged stripes are copied without decoding.
                    return set.buildBefore(
                            runs.bits.get(nextStripe, Integer.MAX_VALUE), end, count - slice(0, from).count);
                }
            } else {
                set.add(Math.max(from, runs.start), Math.min(to, runs.start + runs.length));
                runs.skip(1);
            }
        }
        return set.build();
    }

    OffsetSet without(long from, long to) {
        var after = slice(to, Long.MAX_VALUE);
        return from <= first ? after : slice(0, from).union(after);
    }

    OffsetSet union(OffsetSet that) {
        var set = new Builder();
        var one = new Runs(bytes);
        var other = new Runs(that.bytes);
        while (one.exist() || other.exist()) {
            var lower = one.start <= other.start ? one : other;
            lower.moveTo(set, Math.max(1, lower.endingBy(Math.max(one.start, other.start))));
        }
        return set.build();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OffsetSet that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "%d offsets from %d to %d".formatted(count, first, end);
    }

    /// Reads the runs of a set in ascending order. After the last one, `start` is `Long.MAX_VALUE`.
    private static final class Runs {
        private final BitSet bits;
        private int position;
        private long start;
        private long length;
        private long gap;
        /// The runs that are left of the current stripe.
        private long times;

        Runs(byte[] bytes) {
            bits = BitSet.valueOf(bytes);
            readStripe(0);
        }

        boolean exist() {
            return times > 0;
        }

        /// The number of runs in the current stripe that end at or before the offset.
        long endingBy(long offset) {
            return start + length > offset ? 0 : Math.min(times, (offset - start - length) / (gap + length) + 1);
        }

        void moveTo(Builder set, long runs) {
            set.addStripe(start, length, gap, runs);
            skip(runs);
        }

        void skip(long runs) {
            long skippedEnd = start - gap + runs * (gap + length);
            times -= runs;
            if (times == 0) {
                readStripe(skippedEnd);
            } else {
                start = skippedEnd + gap;
            }
        }

        private void readStripe(long from) {
            if (position >= bits.length()) {
                start = Long.MAX_VALUE;
                return;
            }
            gap = readNumber() - 1;
            length = readNumber();
            times = readNumber();
            Invariant.check(
                    (gap > 0 || times == 1) && times <= (Long.MAX_VALUE - from) / (gap + length),
                    "Q10: a set of offsets has an invalid stripe at %d",
                    from);
            start = from + gap;
        }

        private long readNumber() {
            int width = bits.nextSetBit(position) - position;
            Invariant.check(width >= 0 && width < Long.SIZE - 1, "Q10: a set of offsets is cut at bit %d", position);
            position += width + 1;
            long number = 1L << width;
            for (int bit = 0; bit < width; bit++) {
                number |= bits.get(position++) ? 1L << bit : 0;
            }
            return number;
        }
    }

    /// Collects ranges whose starts ascend. It builds one set.
    static final class Builder {
        private final BitSet bits = new BitSet();
        private int position;
        private long first;
        private long count;
        // The last stripe may still get more runs, and the run after it more members.
        private long gap;
        private long length;
        private long times;
        private long stripeEnd;
        private long runStart;
        private long runEnd;

        Builder add(long from, long to) {
            if (from < to && to > runEnd) {
                first = count == 0 ? from : first;
                count += to - Math.max(from, runEnd);
                if (from > runEnd) {
                    endRun();
                    runStart = from;
                }
                runEnd = to;
            }
            return this;
        }

        /// Adds single runs until the last stripe has their pattern, and then the others at once.
        private void addStripe(long start, long runLength, long runGap, long runs) {
            long period = runGap + runLength;
            for (long left = runs - 1, at = start; left >= 0; left--, at += period) {
                add(at, at + runLength);
                if (runStart == at && length == runLength && gap == runGap && runContinuesStripe()) {
                    times += left;
                    count += left * length;
                    stripeEnd += left * period;
                    runStart += left * period;
                    runEnd += left * period;
                    return;
                }
            }
        }

        /// The size so far, without the last two stripes.
        int sizeBytes() {
            return position / Byte.SIZE;
        }

        OffsetSet build() {
            endRun();
            endStripe();
            return new OffsetSet(bits.toByteArray(), first, runEnd, count);
        }

        private OffsetSet buildBefore(BitSet stripes, long end, long wholeCount) {
            endRun();
            endStripe();
            var tail = stripes.toLongArray();
            int at = position / Long.SIZE;
            int shift = position % Long.SIZE;
            var words = Arrays.copyOf(bits.toLongArray(), at + tail.length + 1);
            for (int i = 0; i < tail.length; i++) {
                words[at + i] |= tail[i] << shift;
                words[at + i + 1] = shift == 0 ? 0 : tail[i] >>> (Long.SIZE - shift);
            }
            return new OffsetSet(BitSet.valueOf(words).toByteArray(), first, end, wholeCount);
        }

        private boolean runContinuesStripe() {
            return runStart - stripeEnd == gap && runEnd - runStart == length;
        }

        private void endRun() {
            if (runEnd > runStart) {
                if (!runContinuesStripe()) {
                    endStripe();
                    gap = runStart - stripeEnd;
                    length = runEnd - runStart;
                }
                times++;
                stripeEnd = runEnd;
            }
        }

        private void endStripe() {
            if (times > 0) {
                writeNumber(gap + 1);
                writeNumber(length);
                writeNumber(times);
                times = 0;
            }
        }

        private void writeNumber(long number) {
            int width = Long.SIZE - 1 - Long.numberOfLeadingZeros(number);
            bits.set(position + width);
            position += width + 1;
            for (long rest = number ^ (1L << width); rest != 0; rest &= rest - 1) {
                bits.set(position + Long.numberOfTrailingZeros(rest));
            }
            position += width;
        }
    }
}
