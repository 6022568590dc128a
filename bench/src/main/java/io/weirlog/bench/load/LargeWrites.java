package io.weirlog.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Measures large writes beside the floor of their disk, which takes a turn in each round if it is present.
record LargeWrites(Contenders contenders, Cases cases, Optional<DiskFloor> floor, int rounds) {
    static final int RECORD_BYTES = 1024;
    static final String BURST = "produce " + RECORD_BYTES + " B";
    static final String SUSTAINED = "sustained";
    static final String RATE = ", MiB/s";
    static final String OF_FLOOR = ", share of the disk's floor";

    /// A broker syncs at least one batch, and at most about the five of each partition that a producer has in flight.
    private static final int SMALL_SYNC_BYTES = 256 << 10;

    private static final int LARGE_SYNC_BYTES = 8 << 20;

    /// Writes and reads so little that a broker without syncs never needs the disk.
    void burst(int mebibytes) throws Exception {
        inRounds(BURST, mebibytes, (name, one) -> cases.throughput(name, one, RECORD_BYTES, mebibytes));
    }

    /// Writes so much that the kernel must write most of it to the disk, also for a broker without syncs.
    void sustained(int mebibytes) throws Exception {
        inRounds(
                SUSTAINED,
                mebibytes,
                (name, one) -> cases.produce(one, RECORD_BYTES, mebibytes, written -> {
                    cases.add(SUSTAINED, name, written);
                    var share = (double) unwrittenBytes() / written.bytes() / cases.nodes();
                    cases.figures().add(SUSTAINED + ", % not yet on the disk at the end", name, 100 * share);
                }));
    }

    /// @param writing adds the contender's rate to the figures of this row
    private void inRounds(String row, int mebibytes, Contenders.Step writing) throws Exception {
        var figures = cases.figures();
        for (var round = 1; round <= rounds; round++) {
            System.err.printf("%s: round %d of %d%n", row, round, rounds);
            if (floor.isEmpty()) {
                contenders.inTurn(round, writing);
                continue;
            }
            var small = floor.get().mebibytesPerSecond(mebibytes, SMALL_SYNC_BYTES);
            var large = floor.get().mebibytesPerSecond(mebibytes, LARGE_SYNC_BYTES);
            contenders.inTurn(round, (name, one) -> {
                writing.of(name, one);
                var rate = figures.values(row + RATE, name).getLast();
                figures.add(row + ", MiB/s of plain writers that sync each 256 KiB", name, small);
                figures.add(row + ", MiB/s of plain writers that sync each 8 MiB", name, large);
                figures.add(row + OF_FLOOR, name, rate / Math.max(small, large));
            });
        }
    }

    /// Returns the bytes of the whole machine's page cache that wait for a disk.
    private static long unwrittenBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/meminfo")).stream()
                .filter(line -> line.startsWith("Dirty:") || line.startsWith("Writeback:"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("[^0-9]", "")))
                .sum();
    }
}
