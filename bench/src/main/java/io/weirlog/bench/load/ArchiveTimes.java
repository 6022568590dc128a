package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.DelayedBucket;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.RestoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.NewTopic;

/// The cases of `bench/archive` that measure a time, each on a cluster of its own in an empty folder.
record ArchiveTimes(Path folder, String heap, int rounds) {
    private static final String WEIRLOG = "weirlog";
    private static final String TOPIC = "old";
    /// Times within this ratio count as equal, because two starts of the same JVM differ by about as much.
    private static final double EQUAL_RATIO_MAX = 1.1;
    private static final int START_PARTITIONS = 100;
    private static final Polling CLOSELY = new Polling(300, 20);

    void firstRecord(Duration delay) throws Exception {
        var row = "first record, store delay " + delay.toMillis() + " ms, ms";
        var figures = new Figures(List.of(WEIRLOG), WEIRLOG);
        try (var bucket = new DelayedBucket(delay);
                var cluster = TieredCluster.ofWeirlog(folder, 1, heap, bucket.settings(folder))) {
            for (int round = 0; round <= rounds; round++) {
                cluster.createArchived(TOPIC + round, 1, 8 * TieredCluster.RECORDS_PER_MEBIBYTE);
                long beganNanos = System.nanoTime();
                cluster.workload(TOPIC + round).consume(1);
                figures.add(round == 0 ? "the node's very first read, ms" : row, WEIRLOG, millisSince(beganNanos));
            }
        }
        ArchiveLoad.print(figures, new Goals().staysWithin(300, row, WEIRLOG));
    }

    /// @param histories ascending, in mebibytes
    void wipedReplica(List<Integer> histories) throws Exception {
        var row = "from the launch of a wiped node until it is in sync, ms";
        var names = histories.stream().map(size -> size + " MiB").toList();
        var figures = new Figures(names, names.getFirst());
        var configs = Map.of(
                "remote.storage.enable", "true",
                "durability", "page-cache",
                "min.insync.replicas", "1",
                "segment.bytes", Integer.toString(64 << 20),
                "local.retention.bytes", Integer.toString(256 << 20));
        try (var cluster = TieredCluster.ofWeirlog(folder, 2, heap, Map.of("archive.url", store().toString()))) {
            var nodes = cluster.own().nodes();
            cluster.kafka()
                    .admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2))).configs(configs)))
                    .all()
                    .get();
            nodes.process(2).terminate();
            for (int i = 0; i < histories.size(); i++) {
                long more = (long) histories.get(i) - (i == 0 ? 0 : histories.get(i - 1));
                cluster.workload(TOPIC).produce(TieredCluster.WRITING, more * TieredCluster.RECORDS_PER_MEBIBYTE);
                TieredCluster.POLLING.until("all is archived", () -> cluster.archivedShare(TOPIC, 1) >= 1);
                for (int round = 0; round < rounds; round++) {
                    CLOSELY.until(
                            "node 2 is out of sync", () -> !cluster.kafka().isInSync(TOPIC));
                    new TemporaryDirectory(folder.resolve("node-2")).close();
                    long beganNanos = System.nanoTime();
                    nodes.start(2);
                    CLOSELY.until("node 2 is in sync", () -> cluster.kafka().isInSync(TOPIC));
                    figures.add(row, names.get(i), millisSince(beganNanos));
                    nodes.process(2).terminate();
                }
            }
        }
        ArchiveLoad.print(figures, new Goals().atMost(EQUAL_RATIO_MAX, row, names.getLast()));
    }

    void start(int objects) throws Exception {
        var time = "start, ms";
        var requests = "requests for manifests and records";
        var figures = new Figures(List.of("few", "many"), "few");
        try (var bucket = new DelayedBucket(Duration.ZERO)) {
            var settings = new TreeMap<>(bucket.settings(folder));
            settings.put("archive.round.bytes", Integer.toString(TieredCluster.RECORD_BYTES));
            try (var cluster = TieredCluster.ofWeirlog(folder, 1, heap, settings)) {
                var nodes = cluster.own().nodes();
                cluster.createArchived(TOPIC, START_PARTITIONS, START_PARTITIONS);
                for (var name : List.of("few", "many")) {
                    if (name.equals("many")) {
                        addObjects(cluster, objects);
                    }
                    figures.add("objects with records", name, (double) bucket.objectsWithRecords());
                    for (int round = 0; round < rounds; round++) {
                        nodes.process(1).terminate();
                        int before = bucket.requests().size();
                        long beganNanos = System.nanoTime();
                        nodes.start(1);
                        figures.add(time, name, millisSince(beganNanos));
                        cluster.awaitOnlyArchived(TOPIC, START_PARTITIONS);
                        var sent = bucket.requests().stream().skip(before).toList();
                        figures.add("requests until all partitions answer", name, sent.size());
                        figures.add(requests, name, (double) sent.stream()
                                .filter(key -> key.contains("/topics/"))
                                .count());
                    }
                }
            }
        }
        ArchiveLoad.print(
                figures, new Goals().atMost(EQUAL_RATIO_MAX, time, "many").staysWithin(0, requests, "many"));
    }

    /// Each record is a batch of its own, which fills an object.
    private static void addObjects(TieredCluster cluster, int objects) throws Exception {
        var singly = new Contender.Writing(
                "all", TieredCluster.WRITING.compression(), Duration.ZERO, TieredCluster.RECORD_BYTES, true);
        cluster.workload(TOPIC).produceInTurn(singly, objects, START_PARTITIONS);
        cluster.awaitOnlyArchived(TOPIC, START_PARTITIONS);
    }

    void restore(int partitions) throws Exception {
        var row = "from the restore of " + partitions + " partitions until all records are read, s";
        var figures = new Figures(List.of(WEIRLOG), WEIRLOG);
        var settings = Map.of("archive.url", store().toString(), "archive.checkpoint.interval.ms", "2000");
        long records;
        String backup;
        try (var lost = TieredCluster.ofWeirlog(folder.resolve("lost"), 1, heap, settings)) {
            records = lost.createArchived(TOPIC, partitions, 10L * partitions);
            backup = names(store()).getFirst();
            var checkpoints = store().resolve(backup).resolve("checkpoints");
            var before = names(checkpoints);
            TieredCluster.POLLING.until(
                    "a checkpoint began later",
                    () -> names(checkpoints).stream()
                                    .filter(name -> !before.contains(name))
                                    .count()
                            >= 2);
        }
        try (var cluster = TieredCluster.ofWeirlog(folder.resolve("new"), 1, heap, settings);
                var client = WeirlogClient.connect(cluster.own().nodes().address(1))) {
            long beganNanos = System.nanoTime();
            var request = RestoreRequest.newBuilder().setBackup(backup).build();
            var problems = client.calls()
                    .restore(BackupServiceGrpc.getRestoreMethod(), request, Duration.ofMinutes(5), _ -> {})
                    .problems();
            if (!problems.isEmpty()) {
                throw new IllegalStateException("the restore failed: " + problems);
            }
            figures.add("the restore alone, s", WEIRLOG, millisSince(beganNanos) / 1000);
            cluster.workload(TOPIC).consume(records);
            figures.add(row, WEIRLOG, millisSince(beganNanos) / 1000);
        }
        ArchiveLoad.print(figures, new Goals().staysWithin(60, row, WEIRLOG));
    }

    private Path store() throws IOException {
        return Files.createDirectories(folder.resolve("store"));
    }

    /// Leaves out the store's unfinished files.
    private static List<String> names(Path directory) throws IOException {
        try (var files = Files.list(Files.createDirectories(directory))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("\\w[\\w.-]*"))
                    .toList();
        }
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
