package io.weirlog.metadata.image;

/// Computes the random leaps that keep two continuations of one copy from using the same values of a small counter
/// (ADR 66). No clock takes part.
///
/// Each leap takes a share of the remaining values, and the shares shrink with the number of leaps. The first leap in
/// 31 bits has four million possible lengths, and a million leaps leave half of the values.
public final class Leaps {
    /// A recovery passes as many of the longest leaps, since the lost history may have had some.
    public static final int PER_RECOVERY = 16;

    private static final int SHARES_PER_LEAP = 8;
    private static final int SHARES_MIN = 512;

    private Leaps() {}

    /// Returns the number of possible lengths of the next leap.
    ///
    /// @param room the number of values that the counter has left
    /// @param taken the number of its earlier leaps
    public static long range(long room, int taken) {
        return Math.max(0, room) / (SHARES_MIN + (long) SHARES_PER_LEAP * taken);
    }

    /// Returns the length of a leap. Its minimum passes the values of a history that went on without a leap.
    ///
    /// @param seed see [MetadataLineage#leap]
    public static long length(long seed, long range) {
        // Counters with similar ranges get similar lengths, so their number does not multiply the risk of a collision.
        long fraction = mixed(seed) >>> 33;
        return range / 16 + ((fraction * range) >>> 31);
    }

    /// Spreads the bits as SplitMix64 does. Voters must agree on the result, whatever their version of Java.
    private static long mixed(long seed) {
        long bits = (seed ^ (seed >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
