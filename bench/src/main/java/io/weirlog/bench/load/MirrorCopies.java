package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.MirrorMakerProcess;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.PartitionOffset;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The case `copy` of `bench/mirror`. The contenders share a source, and each has its own topics and its own target.
/// After its first copy, a process is paused while the next backlog is written. So later rounds find it warm.
record MirrorCopies(Figures figures, Path folder, int mebibytes) {
    private static final List<Integer> RECORD_BYTES = List.of(100, 1024);
    private static final int PARTITIONS = 6;
    private static final Polling ARRIVAL = new Polling(180, 10);
    /// Small segments let each round free its disk space.
    private static final Map<String, String> CONFIGS = Map.of("durability", "fsync", "segment.bytes", "33554432");

    void measure(List<String> names, int warmUpRounds, int rounds) throws Exception {
        var copiers = new ArrayList<Copier>();
        try (var source = cluster("source")) {
            for (var name : names) {
                copiers.add(new Copier(name, source, cluster("target-" + copiers.size()), figures));
            }
            for (var copier : copiers) {
                copier.copyFirst(mebibytes, folder);
            }
            for (var round = -warmUpRounds; round < rounds; round++) {
                for (var bytes : RECORD_BYTES) {
                    for (var copier : round % 2 == 0 ? copiers : copiers.reversed()) {
                        copier.copyBacklog(bytes, mebibytes, round >= 0);
                    }
                }
            }
        } finally {
            copiers.forEach(Copier::close);
        }
    }

    private WeirlogContender cluster(String name) throws IOException, InterruptedException {
        var extras = new WeirlogNodes.Extras(true, "");
        return new WeirlogContender(
                WeirlogNodes.started(Files.createDirectory(folder.resolve(name)), 1, Map.of(), extras), CONFIGS);
    }

    private static final class Copier {
        private final String name;
        private final WeirlogContender source;
        private final WeirlogContender target;
        private final Figures figures;
        private final boolean isOwn;
        private Optional<NodeProcess> process = Optional.empty();

        Copier(String name, WeirlogContender source, WeirlogContender target, Figures figures) {
            this.name = name;
            this.source = source;
            this.target = target;
            this.figures = figures;
            isOwn = name.equals(MirrorLoad.WEIRLOG);
        }

        private String topic(int bytes) {
            return (isOwn ? "own-" : "peer-") + bytes;
        }

        private String copy(int bytes) {
            return (isOwn ? "" : MirrorMakerProcess.PREFIX) + topic(bytes);
        }

        void copyFirst(int mebibytes, Path folder) throws Exception {
            var from = (WeirlogNodes) source.nodes();
            var to = (WeirlogNodes) target.nodes();
            for (var bytes : RECORD_BYTES) {
                source.createTopic(topic(bytes), PARTITIONS, 1);
                fill(bytes, mebibytes);
            }
            if (isOwn) {
                MirrorLoad.demote(to, folder);
            }
            var beganNanos = System.nanoTime();
            var started = isOwn
                    ? MirrorLoad.follow(from, to, "peer-.*", "", folder)
                    : MirrorMakerProcess.start(from, to, "peer-.*", folder);
            process = Optional.of(started);
            for (var bytes : RECORD_BYTES) {
                awaitCopy(bytes, total(source, topic(bytes)));
            }
            add("first copy with the JVM's start, s", (System.nanoTime() - beganNanos) / 1e9);
            add("first copy with the JVM's start, s of CPU", started.cpu().toNanos() / 1e9);
        }

        void copyBacklog(int bytes, int mebibytes, boolean counts) throws Exception {
            var running = process.orElseThrow();
            var before = total(source, topic(bytes));
            deleteRecords(source, topic(bytes));
            if (!isOwn) {
                deleteRecords(target, copy(bytes));
            }
            running.pause();
            fill(bytes, mebibytes);
            var end = total(source, topic(bytes));
            var cpu = running.cpu();
            var compilersCpu = running.compilersCpu();
            var nodesCpu = nodesCpu();
            var beganNanos = System.nanoTime();
            running.resume();
            awaitCopy(bytes, end);
            var seconds = (System.nanoTime() - beganNanos) / 1e9;
            if (counts) {
                double records = (double) (end - before);
                add(bytes + " B, records/s", records / seconds);
                var used = running.cpu().minus(cpu);
                var compiling = running.compilersCpu().minus(compilersCpu);
                add(bytes + " B, MiB/s", records * bytes / Side.MEBIBYTE / seconds);
                add(bytes + " B, ns of CPU for a record", used.toNanos() / records);
                add(
                        bytes + " B, the same without compilers",
                        used.minus(compiling).toNanos() / records);
                add(
                        bytes + " B, ns of the nodes without compilers",
                        nodesCpu().minus(nodesCpu).toNanos() / records);
            }
        }

        private Duration nodesCpu() {
            var from = source.nodes();
            var to = target.nodes();
            return from.cpu().minus(from.compilersCpu()).plus(to.cpu()).minus(to.compilersCpu());
        }

        private void fill(int bytes, int mebibytes) {
            new Workload(source, topic(bytes), bytes)
                    .produceInTurn(Side.IN_BATCHES, ((long) mebibytes << 20) / bytes, PARTITIONS);
        }

        private void awaitCopy(int bytes, long end) throws IOException, InterruptedException {
            ARRIVAL.until(copy(bytes) + " has exactly " + end + " records", () -> {
                MirrorLoad.requireAlive(process.orElseThrow());
                try {
                    return total(target, copy(bytes)) == end;
                } catch (WeirlogException e) {
                    // The copy may not exist yet.
                    return false;
                }
            });
        }

        private void add(String row, double value) {
            System.err.printf(Locale.ROOT, "%s: %s: %.2f%n", name, row, value);
            figures.add(row, name, value);
        }

        void close() {
            process.ifPresent(NodeProcess::kill);
            target.close();
        }
    }

    private static Map<PartitionRef, Long> ends(WeirlogContender cluster, String topic) {
        return cluster.client().admin().listOffsets(topic, StartAt.latest()).stream()
                .collect(Collectors.toMap(
                        PartitionOffset::partition, end -> end.offset().orElseThrow()));
    }

    private static long total(WeirlogContender cluster, String topic) {
        return ends(cluster, topic).values().stream().mapToLong(end -> end).sum();
    }

    private static void deleteRecords(WeirlogContender cluster, String topic) {
        cluster.client().admin().deleteRecords(ends(cluster, topic));
    }
}
