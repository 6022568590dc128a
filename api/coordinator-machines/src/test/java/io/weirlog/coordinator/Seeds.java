package io.weirlog.coordinator;

import java.util.stream.LongStream;

/// The seeds of the coordinators' simulators. They begin at `-Dweirlog.seeds.first=S`, which the long tier derives from
/// the date.
public final class Seeds {
    private static final long FIRST = Long.getLong("weirlog.seeds.first", 1);

    private Seeds() {}

    public static LongStream first(int count) {
        return LongStream.range(FIRST, FIRST + count);
    }
}
