package io.weirlog.bench.topics;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.cluster.Cluster;
import io.weirlog.bench.cluster.KafkaCluster;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Creates one topic of many partitions on a fresh cluster and sends a record to each, in Weirlog and in Kafka by
/// turns. A small warm-up topic comes first, so that client start-up and connections are not measured.
@Command(
        name = "bench/topics",
        description = "Measure how long a new topic of many partitions takes until each has acknowledged a record.")
final class Topics extends Benchmark {
    private static final int WARM_PARTITIONS = 20;
    private static final long ACKNOWLEDGED_SECONDS_MAX = 120;
    private static final List<String> NAMES = List.of("weirlog fsync", "weirlog page-cache", "kafka");

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "1,3",
            description = "Sizes of the cluster, with as many replicas of each partition; default ${DEFAULT-VALUE}.")
    private List<Integer> sizes = List.of();

    @Option(names = "--partitions", defaultValue = "1000", description = "Default ${DEFAULT-VALUE}.")
    private int partitions;

    @Option(names = "--rounds", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--only", split = ",", description = "Of weirlog fsync, weirlog page-cache, kafka; default all.")
    private List<String> only = NAMES;

    /// The times of a topic, in milliseconds from the request on.
    ///
    /// @param created until the request was answered
    /// @param served until each partition has acknowledged one record, with acks=all
    private record Taken(double created, double served) {}

    public static void main(String[] arguments) {
        System.exit(new Topics().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        for (int nodes : sizes) {
            var taken = new TreeMap<String, List<Taken>>();
            for (int round = 1; round <= rounds; round++) {
                for (var name : only) {
                    var one = measure(name, nodes);
                    taken.computeIfAbsent(name, _ -> new ArrayList<>()).add(one);
                    System.out.printf(
                            Locale.ROOT,
                            "%d nodes, round %d, %s: created after %.0f ms, each has acknowledged after %.0f ms%n",
                            nodes,
                            round,
                            name,
                            one.created(),
                            one.served());
                }
            }
            report(nodes, taken);
        }
    }

    private Taken measure(String name, int nodes) throws Exception {
        try (var folder = TemporaryDirectory.create();
                var cluster = start(name, folder.path(), nodes)) {
            serve(cluster, "warm", WARM_PARTITIONS);
            return serve(cluster, "measured", partitions);
        }
    }

    private static Taken serve(Cluster cluster, String topic, int partitions) throws Exception {
        long begun = System.nanoTime();
        cluster.createTopic(topic, partitions);
        long created = System.nanoTime();
        var acknowledgements = new ArrayList<Future<?>>();
        for (int partition = 0; partition < partitions; partition++) {
            acknowledgements.add(cluster.send(topic, partition, new byte[10]));
        }
        for (var acknowledgement : acknowledgements) {
            acknowledgement.get(ACKNOWLEDGED_SECONDS_MAX, TimeUnit.SECONDS);
        }
        return new Taken((created - begun) / 1e6, (System.nanoTime() - begun) / 1e6);
    }

    private static Cluster start(String name, Path folder, int nodes) throws Exception {
        return switch (name) {
            case "weirlog fsync" -> new WeirlogCluster(folder, nodes, "fsync");
            case "weirlog page-cache" -> new WeirlogCluster(folder, nodes, "page-cache");
            case "kafka" -> new KafkaCluster(folder, nodes, Map.of());
            default -> throw new IllegalArgumentException("--only takes some of " + NAMES);
        };
    }

    private void report(int nodes, Map<String, List<Taken>> taken) {
        System.out.printf(
                "%n%d partitions, %d replicas on %d nodes, median of %d:%n", partitions, nodes, nodes, rounds);
        var peer = taken.getOrDefault("kafka", List.of());
        taken.forEach((name, all) -> {
            double served = median(all, Taken::served);
            var ratio = peer.isEmpty()
                    ? ""
                    : String.format(Locale.ROOT, ", %.2f of Kafka's", served / median(peer, Taken::served));
            System.out.printf(
                    Locale.ROOT,
                    "%-20s created %5.0f ms, served %6.0f ms%s%n",
                    name,
                    median(all, Taken::created),
                    served,
                    ratio);
        });
        System.out.println();
    }

    private static double median(List<Taken> all, ToDoubleFunction<Taken> figure) {
        var sorted = all.stream().mapToDouble(figure).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
