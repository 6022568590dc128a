package io.weirlog.bench.load;

import io.weirlog.bench.cluster.SlowDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The cases of `bench/scale` in which node 1 waits for its disk.
///
/// @param divisor what the volumes are divided by
record DiskCases(Side side, int rounds, int divisor) {
    private static final String OLD = "old";
    private static final String QUIET = "quiet";
    private static final int READERS = 96;
    private static final int READER_MEBIBYTES = 16;
    private static final int PARTITIONS = 400;
    private static final int BACKLOG_MEBIBYTES = 2;
    private static final int CRASH_PARTITIONS = 8;
    private static final int CRASH_MEBIBYTES = 100;
    /// A measurement ends when the disk has read this share, because the load thins out towards its end.
    private static final double MEASURED_SHARE = 0.75;

    private static final Duration UNLOADED = Duration.ofSeconds(3);
    private static final Duration SYNC = Duration.ofMillis(5);
    /// The pause covers two of Weirlog's checkpoints.
    private static final Duration BEFORE_CRASH = Duration.ofSeconds(11);

    /// Times a fresh record from its producer to its consumer, while others read uncached partitions.
    void coldReaders() throws Exception {
        var disk = new SlowDisk(side.nodes(), 1, OLD);
        side.start();
        side.createTopic(QUIET, 1, List.of(1));
        side.createTopic(OLD, READERS, List.of(1));
        var bytes = side.fill(OLD, READERS, READER_MEBIBYTES / divisor).bytes();
        side.nodes().evict(1, OLD + "-*.log");
        try (var fresh = side.clients().reader(QUIET);
                var probe = new Probe(side, QUIET, () -> hasRecord(fresh));
                var readers = new Readers(side, OLD)) {
            probe.warmUp();
            probe.measure("a fresh record alone", rounds, UNLOADED);
            var fencingsBefore = side.fencings();
            IntStream.range(0, READERS).forEach(readers::addReader);
            Side.POLLING.until("the readers have begun", () -> readers.records() >= READERS);
            var watch = new Measured.Watch(side.nodes());
            var before = readers.records();
            probe.measureUntil("beside cold readers", rounds, () -> disk.readBytes() >= MEASURED_SHARE * bytes);
            var read = readers.records() - before;
            side.add(
                    "the cold readers' MiB/s",
                    watch.stop(read, read * Side.LARGE_RECORD_BYTES).mebibytesPerSecond());
            if (!side.isKafka()) {
                side.add("fencings", side.fencings() - fencingsBefore);
            }
        }
    }

    private static boolean hasRecord(Contender.Reader reader) {
        var values = new ArrayList<byte[]>();
        reader.poll(Duration.ofSeconds(1), values::add);
        return !values.isEmpty();
    }

    /// Times appends to a partition that is in sync, while its follower copies the uncached backlog of others.
    void catchUp() throws Exception {
        var disk = new SlowDisk(side.nodes(), 1, OLD);
        side.start();
        side.createTopic(QUIET, 1, List.of(1, 2));
        side.createTopic(OLD, PARTITIONS / divisor, List.of(1, 2));
        try (var probe = new Probe(side, QUIET, () -> true)) {
            probe.warmUp();
            side.nodes().process(2).stopCleanly();
            var bytes = side.fill(OLD, PARTITIONS / divisor, BACKLOG_MEBIBYTES).bytes();
            side.nodes().evict(1, OLD + "-*.log");
            side.nodes().start(2);
            side.awaitInSync(QUIET);
            var watch = new Measured.Watch(side.nodes());
            var before = disk.readBytes();
            probe.measureUntil(
                    "acks=all during the catch-up", rounds, () -> disk.readBytes() >= MEASURED_SHARE * bytes);
            side.add(
                    "the catch-up's MiB/s",
                    watch.stop(0, disk.readBytes() - before).mebibytesPerSecond());
            if (!side.clients().isInSync(QUIET)) {
                throw new IllegalStateException("the follower left the in-sync set, so appends did not wait for it");
            }
            side.awaitInSync(OLD);
            probe.measure("acks=all afterwards", rounds, UNLOADED);
        }
    }

    /// Counts the bytes that a start reads from the real disk after SIGKILL.
    void crash() throws Exception {
        side.start();
        side.createTopic(OLD, CRASH_PARTITIONS, List.of(1));
        side.fill(OLD, CRASH_PARTITIONS, CRASH_MEBIBYTES / divisor);
        Thread.sleep(BEFORE_CRASH);
        side.nodes().process(1).crash();
        side.nodes().evict(1, "*");
        side.nodes().start(1);
        side.kafka().awaitLeaders(OLD, CRASH_PARTITIONS);
        side.add("MiB read until all partitions answer", side.nodes().process(1).diskReadBytes() / Side.MEBIBYTE);
    }

    /// Times SIGTERM with slow syncs, after a write to each partition.
    void stop() throws Exception {
        var disk = new SlowDisk(side.nodes(), 1, OLD);
        var partitions = PARTITIONS / divisor;
        side.start();
        side.createTopic(QUIET, partitions, List.of(1));
        for (var round = 0; round < rounds; round++) {
            if (round > 0) {
                disk.delaySyncs(Duration.ZERO);
                side.nodes().start(1);
                side.kafka().awaitLeaders(QUIET, partitions);
            }
            side.touch(QUIET, partitions);
            disk.delaySyncs(SYNC);
            var syncsBefore = disk.syncs();
            var beganNanos = System.nanoTime();
            side.nodes().process(1).stopCleanly();
            side.add("clean stop, s", (System.nanoTime() - beganNanos) / 1e9);
            side.add("its syncs", (double) (disk.syncs() - syncsBefore));
        }
    }
}
