package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.wire.MirrorMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// The case `distance` of `bench/mirror`: many partitions under steady writes, behind a long round trip.
///
/// @param rate records per second
record DistantMirror(Figures figures, Path folder, int topics, int rate) {
    private static final Duration ROUND_TRIP = Duration.ofMillis(70);
    private static final int PARTITIONS_EACH = 10;
    private static final int RECORD_BYTES = 1024;
    private static final Duration FIRST_CHECKPOINT_MAX = Duration.ofMinutes(2);
    private static final Duration LOOK = Duration.ofMillis(20);
    /// The mebibytes in use after a collection, in the collector's log.
    private static final Pattern COLLECTED = Pattern.compile("M->(\\d+)M");

    void measure(int brokers, Duration time) throws Exception {
        var isOver = new AtomicBoolean();
        var targetFolder = Files.createDirectory(folder.resolve("target"));
        try (var to = WeirlogNodes.started(targetFolder, 1, Map.of(), WeirlogNodes.Extras.NONE);
                var from = distantNodes(brokers);
                var source = new WeirlogContender(from, "fsync");
                var target = WeirlogClient.connect(to.addresses())) {
            MirrorLoad.demote(to, folder);
            for (var topic = 0; topic < topics; topic++) {
                source.createTopic("topic-" + topic, PARTITIONS_EACH, 1);
            }
            touch(source.client());
            var writes =
                    CompletableFuture.runAsync(() -> write(source.client(), isOver::get), Thread.ofPlatform()::start);
            var log = folder.resolve("gc.log");
            var mirror = MirrorLoad.follow(from, to, "none", "-Xmx256m -Xlog:gc:file=" + log, folder);
            try {
                watch(mirror, target, time);
                add("resident MiB at the end", mirror.residentBytes() / Side.MEBIBYTE);
                add("live heap at the end, MiB", mirror.liveHeapBytes() / Side.MEBIBYTE);
                var collected = COLLECTED.matcher(Files.readString(log)).results();
                add(
                        "peak heap after a collection, MiB",
                        collected
                                .mapToInt(one -> Integer.parseInt(one.group(1)))
                                .max()
                                .orElseThrow());
            } finally {
                isOver.set(true);
                mirror.kill();
                System.err.print(mirror.output());
            }
            writes.join();
        }
    }

    private WeirlogNodes distantNodes(int brokers) throws IOException, InterruptedException {
        var roles = new ArrayList<>(Collections.nCopies(brokers, "broker"));
        roles.set(0, "controller,broker");
        var nodes = new WeirlogNodes(Files.createDirectory(folder.resolve("source")), roles, Map.of());
        for (var id = 1; id <= brokers; id++) {
            nodes.delayClients(id, ROUND_TRIP);
        }
        nodes.startAll();
        return nodes;
    }

    /// Returns when the source has opened all its logs.
    private void touch(WeirlogClient client) {
        try (var producer = client.producer()) {
            for (var number = 0; number < topics * PARTITIONS_EACH; number++) {
                producer.send(recordOf(number, new byte[1]), new Workload.Counted());
            }
            producer.flush(FIRST_CHECKPOINT_MAX);
        }
    }

    private ProducerRecord recordOf(long number, byte[] value) {
        return ProducerRecord.of("topic-" + number % topics, value)
                .toPartition((int) (number / topics % PARTITIONS_EACH));
    }

    /// Writes to all partitions in turn, so that nearly each record is a batch of its own.
    private void write(WeirlogClient client, BooleanSupplier isOver) {
        var value = new byte[RECORD_BYTES];
        var counted = new Workload.Counted();
        var beganNanos = System.nanoTime();
        var sent = 0L;
        try (var producer = client.producer()) {
            for (; !isOver.getAsBoolean(); sent++) {
                Workload.awaitNanos(beganNanos + TimeUnit.SECONDS.toNanos(sent) / rate);
                producer.send(recordOf(sent, value), counted);
            }
            producer.flush(Duration.ofMinutes(1));
        }
        counted.requireSuccess(sent);
        add("records written per second", sent / ((System.nanoTime() - beganNanos) / 1e9));
    }

    /// Reads the checkpoints from the standby, where a promotion would find them.
    private void watch(NodeProcess mirror, WeirlogClient target, Duration time) throws IOException {
        var options = ConsumerOptions.builder().topic(MirrorMark.STATE_TOPIC).start(StartAt.earliest());
        var beganMillis = System.currentTimeMillis();
        try (var state = target.consumer(options.build())) {
            var recoveryMillis = 0L;
            while (recoveryMillis == 0) {
                MirrorLoad.requireAlive(mirror);
                if (System.currentTimeMillis() - beganMillis > FIRST_CHECKPOINT_MAX.toMillis()) {
                    throw new IOException("no checkpoint within " + FIRST_CHECKPOINT_MAX.toSeconds() + " s");
                }
                recoveryMillis = recoveryMillis(state);
            }
            var firstMillis = System.currentTimeMillis();
            var processors = ProcessorUse.now();
            var cpu = mirror.cpu();
            var agesMillis = new long[2];
            for (var passed = 0L; passed < time.toMillis(); passed = System.currentTimeMillis() - firstMillis) {
                MirrorLoad.requireAlive(mirror);
                var newestMillis = recoveryMillis(state);
                var half = (int) (2 * passed / time.toMillis());
                agesMillis[half] = Math.max(agesMillis[half], System.currentTimeMillis() - recoveryMillis);
                recoveryMillis = Math.max(recoveryMillis, newestMillis);
            }
            add("first checkpoint after the JVM's start, s", (firstMillis - beganMillis) / 1e3);
            add("greatest age of the recovery point, s (goal: 10)", Math.max(agesMillis[0], agesMillis[1]) / 1e3);
            add("the same in the second half, s", agesMillis[1] / 1e3);
            add(
                    "% of a processor in the mirror",
                    100.0 * mirror.cpu().minus(cpu).toMillis() / time.toMillis());
            add("% of all processors busy", ProcessorUse.now().busyPercentSince(processors));
        }
    }

    /// Returns the recovery point of the last checkpoint that a poll brings, or 0.
    private static long recoveryMillis(Consumer state) throws IOException {
        var millis = 0L;
        for (var record : state.poll(LOOK)) {
            var value = record.value();
            if (value != null) {
                millis = Math.max(
                        millis, MirrorEntry.parseFrom(value).getCheckpoint().getRecoveryMillis());
            }
        }
        return millis;
    }

    private void add(String row, double value) {
        figures.add(row, MirrorLoad.WEIRLOG, value);
    }
}
