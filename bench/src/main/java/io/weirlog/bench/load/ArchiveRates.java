package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The cases of `bench/archive` that compare with Kafka. Round 0 of each warms the JVMs up.
///
/// @param store Weirlog's archive directory
record ArchiveRates(TieredCluster weirlog, TieredCluster kafka, Path store, int rounds) {
    static final List<String> APPENDERS = List.of(Contenders.PAGE_CACHE, Contenders.FSYNC, Contenders.KAFKA);

    private static final String PLAIN = "without";
    private static final String UPLOADING = "while uploading";
    private static final int APPEND_PARTITIONS = 2;
    /// Kafka uploads closed segments, so they have the size at which Weirlog uploads.
    private static final String SEGMENT_BYTES = Integer.toString(64 << 20);

    private static final String RATE = "archived records, MiB/s";
    private static final String HEAP = "live heap after the read, MiB";

    void append(List<String> names, int mebibytes) throws Exception {
        var figures = Figures.comparedByRounds(List.of(PLAIN, UPLOADING), PLAIN);
        for (int round = 0; round <= rounds; round++) {
            var kept = round == 0 ? new Figures(List.of(), PLAIN) : figures;
            for (var name : names) {
                for (var turn : round % 2 == 0 ? List.of(PLAIN, UPLOADING) : List.of(UPLOADING, PLAIN)) {
                    append(name, turn, (name + round + turn).replace(' ', '_'), mebibytes, kept);
                }
            }
        }
        ArchiveLoad.print(
                figures,
                new Goals()
                        .atLeast(0.9, "weirlog page-cache, MiB/s", UPLOADING)
                        .atLeast(0.9, "weirlog fsync, MiB/s", UPLOADING));
    }

    private void append(String name, String turn, String topic, int mebibytes, Figures figures) throws Exception {
        var cluster = name.equals("kafka") ? kafka : weirlog;
        var uploads = turn.equals(UPLOADING);
        Map<String, String> durability = name.endsWith("fsync") ? Map.of("durability", "fsync") : Map.of();
        cluster.kafka().createTopic(topic, APPEND_PARTITIONS, 1, durability);
        cluster.configure(
                topic, Map.of("segment.bytes", SEGMENT_BYTES, "remote.storage.enable", Boolean.toString(uploads)));
        var measured =
                cluster.workload(topic).produce(TieredCluster.WRITING, mebibytes * TieredCluster.RECORDS_PER_MEBIBYTE);
        System.err.printf(Locale.ROOT, "  %s, %s: %.0f MiB/s%n", name, turn, measured.mebibytesPerSecond());
        figures.add(name + ", MiB/s", turn, measured.mebibytesPerSecond());
        figures.add(name + ", node's µs per record", turn, measured.nodesCpuSecondsPerMillion());
        if (uploads) {
            figures.add(name + ", % uploaded by the end", turn, 100 * cluster.archivedShare(topic, APPEND_PARTITIONS));
            if (cluster.equals(weirlog)) {
                TieredCluster.POLLING.until(
                        topic + " is archived", () -> cluster.archivedShare(topic, APPEND_PARTITIONS) >= 1);
                deleteObjects();
            }
        }
        cluster.kafka().deleteTopic(topic);
        cluster.own().nodes().awaitGone(topic);
    }

    /// Weirlog would keep a deleted topic's objects for a day.
    private void deleteObjects() throws Exception {
        try (var files = Files.walk(store)) {
            for (var file :
                    files.filter(path -> path.toString().endsWith(".records")).toList()) {
                Files.delete(file);
            }
        }
    }

    void read(int partitions, int mebibytes) throws Exception {
        long wanted = mebibytes * TieredCluster.RECORDS_PER_MEBIBYTE;
        long records = weirlog.createArchived("old", partitions, wanted);
        kafka.createArchived("old", partitions, wanted);
        var names = List.of("weirlog", "kafka port", "kafka");
        List<Contender> contenders = List.of(weirlog.own(), weirlog.kafka(), kafka.own());
        var figures = Figures.comparedByRounds(names, "kafka");
        for (int round = 0; round <= rounds; round++) {
            for (int i = 0; i < names.size(); i++) {
                var contender = contenders.get(i);
                var measured = new Workload(contender, "old", TieredCluster.RECORD_BYTES).consume(records);
                if (round > 0) {
                    figures.add(RATE, names.get(i), measured.mebibytesPerSecond());
                    figures.add("node's µs per record", names.get(i), measured.nodesCpuSecondsPerMillion());
                    figures.add(HEAP, names.get(i), contender.nodes().process(1).liveHeapBytes() / (double) (1 << 20));
                }
            }
        }
        ArchiveLoad.print(
                figures,
                new Goals()
                        .atLeast(1, RATE, "weirlog")
                        .atLeast(1, RATE, "kafka port")
                        .atMost(1, HEAP, "weirlog"));
    }
}
