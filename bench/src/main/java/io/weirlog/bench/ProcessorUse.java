package io.weirlog.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// A snapshot of the clock ticks of all the machine's processors. Time that the hypervisor took counts as busy.
public record ProcessorUse(long idleTicks, long allTicks) {
    /// From this load on, a latency is mostly the wait for a processor.
    public static final int FULL_PERCENT = 90;

    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    /// Later columns repeat the time of guests.
    private static final int COLUMNS = 8;

    public static ProcessorUse now() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    }

    static ProcessorUse parse(String line) {
        var ticks = Arrays.stream(line.split(" +"))
                .skip(1)
                .limit(COLUMNS)
                .mapToLong(Long::parseLong)
                .toArray();
        return new ProcessorUse(
                ticks[IDLE] + ticks[IO_WAIT], Arrays.stream(ticks).sum());
    }

    public double busyPercentSince(ProcessorUse earlier) {
        long all = allTicks - earlier.allTicks;
        return 100.0 * (all - (idleTicks - earlier.idleTicks)) / Math.max(1, all);
    }

    public boolean isFullSince(ProcessorUse earlier) {
        return busyPercentSince(earlier) >= FULL_PERCENT;
    }
}
