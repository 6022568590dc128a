package io.weirlog.cli.bench;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Random;

/// Generates random, incompressible record values, optionally stamped with their scheduled send time.
public final class Values {
    /// A stamp holds the run's id and the scheduled send time.
    public static final int STAMP_BYTES = 2 * Long.BYTES;

    private static final int KINDS = 256;

    private final byte[][] values;
    private final long run;
    private int next;

    /// @param run an id that distinguishes the records of this run from others in the same topic
    public Values(int bytes, long run) {
        this.run = run;
        this.values = new byte[KINDS][bytes];
        var random = new Random(run);
        for (var value : values) {
            random.nextBytes(value);
        }
    }

    /// Returns a shared array, which the caller must not modify.
    public byte[] next() {
        next = (next + 1) % KINDS;
        return values[next];
    }

    /// @param dueNanos by `System.nanoTime` of this process
    public byte[] stamped(long dueNanos) {
        var value = next().clone();
        ByteBuffer.wrap(value).putLong(run).putLong(dueNanos);
        return value;
    }

    /// Returns the scheduled send time in a value, or empty if the value is not from this run.
    public OptionalLong dueNanos(byte[] value) {
        if (value.length < STAMP_BYTES) {
            return OptionalLong.empty();
        }
        var stamp = ByteBuffer.wrap(value);
        return stamp.getLong() == run ? OptionalLong.of(stamp.getLong()) : OptionalLong.empty();
    }
}
