package io.weirlog.bench.load;

import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// Clusters that run at the same time and are measured in turns, so that temporary noise affects all of them.
final class Contenders implements AutoCloseable {
    static final String KAFKA = "kafka";
    /// This contender's clients have large batches and socket buffers.
    static final String KAFKA_TUNED = "kafka tuned";
    /// This contender is tuned too. Its topics have `flush.messages=1`, so it syncs before it acknowledges.
    static final String KAFKA_SYNC = "kafka sync";

    static final String KAFKA_TLS = "kafka tls";
    /// This contender's topics have `durability=page-cache`.
    static final String TLS = "weirlog tls";

    static final String TLS_FSYNC = "weirlog tls fsync";
    static final String FSYNC = "weirlog fsync";
    static final String PAGE_CACHE = "weirlog page-cache";
    /// Another version of Weirlog, with `durability=fsync`.
    static final String RELEASE = "release";
    /// Kafka's own clients with Weirlog's brokers.
    static final String KAFKA_PORT = "kafka port page-cache";

    static final String KAFKA_PORT_FSYNC = "kafka port fsync";
    static final String KAFKA_PORT_RELEASE = "kafka port release";

    private final TemporaryDirectory folder;
    private final int nodes;
    private final Map<String, Contender> running = new HashMap<>();
    /// The contenders that are currently measured.
    private final SequencedMap<String, Contender> selected = new LinkedHashMap<>();

    private final Set<Nodes> warm = new HashSet<>();
    private final Clusters shared;

    interface Step {
        void of(String name, Contender contender) throws Exception;
    }

    /// Starts no cluster yet.
    ///
    /// @param directory where the nodes' data go; empty: a temporary folder
    Contenders(int nodes, Optional<Path> directory) throws IOException {
        this(nodes, directory, Clusters.Setup.PLAIN);
    }

    Contenders(int nodes, Optional<Path> directory, Clusters.Setup setup) throws IOException {
        this(nodes, directory, false, setup);
    }

    private Contenders(int nodes, Optional<Path> directory, boolean forQueues, Clusters.Setup setup)
            throws IOException {
        this.folder = TemporaryDirectory.in(directory);
        this.nodes = nodes;
        this.shared = new Clusters(folder.path(), nodes, forQueues, setup);
    }

    /// Starts no cluster yet. A contender's durability class also applies to the state of its queues.
    static Contenders forQueues(int nodes) throws IOException {
        return new Contenders(nodes, Optional.empty(), true, Clusters.Setup.PLAIN);
    }

    /// Starts a cluster for each contender.
    static Contenders start(List<String> names, int nodes, Optional<Path> directory) throws Exception {
        var contenders = new Contenders(nodes, directory);
        try {
            for (var name : names) {
                var own = new Clusters(contenders.folder.path(), nodes, false, Clusters.Setup.PLAIN);
                contenders.running.put(name, own.connect(name));
            }
            contenders.select(names);
            return contenders;
        } catch (Exception e) {
            contenders.close();
            throw e;
        }
    }

    /// Lets these contenders take turns from now on. Those that differ only in client or topic configs share a
    /// cluster. Clusters that none of them uses are stopped for good, because idle nodes take processor time too.
    void select(List<String> names) throws Exception {
        selected.clear();
        for (var name : names) {
            var contender = running.get(name);
            if (contender == null) {
                contender = shared.connect(name);
                running.put(name, contender);
            }
            selected.put(name, contender);
        }
        var used = selected.values().stream().map(Contender::nodes).toList();
        var unused = running.values().stream()
                .filter(one -> !used.contains(one.nodes()))
                .toList();
        unused.forEach(Contender::close);
        running.values().removeAll(unused);
    }

    /// Lets only these running contenders take turns from now on. All clusters stay up.
    void narrow(List<String> names) {
        selected.clear();
        names.forEach(name -> selected.put(name, Objects.requireNonNull(running.get(name), name)));
    }

    void delaySyncs(Duration delay) throws IOException {
        for (var contender : running.values()) {
            contender.nodes().delaySyncs(delay);
        }
    }

    Contender get(String name) {
        return Objects.requireNonNull(selected.get(name), name);
    }

    /// Gives each cluster that is still cold the same warm-up time, which its contenders share. A warm-up ends with a
    /// whole cycle and so runs over. Kafka therefore comes last, and gets at least as long as any other cluster.
    ///
    /// @param restPercent a warm-up ends once the compilers' share is below this for each contender
    void warmUp(Cases cases, Duration eachNode, double restPercent, boolean transactions) throws Exception {
        var clusters = selected.values().stream()
                .map(Contender::nodes)
                .sorted(Comparator.comparing(cluster -> cluster instanceof KafkaNodes))
                .toList();
        var plannedNanos = eachNode.multipliedBy(nodes).toNanos();
        var longestNanos = plannedNanos;
        for (var cluster : clusters) {
            if (warm.add(cluster) && plannedNanos > 0) {
                var nanos = cluster instanceof KafkaNodes ? longestNanos : plannedNanos;
                longestNanos = Math.max(longestNanos, warmUpCluster(cluster, cases, nanos, restPercent, transactions));
            }
        }
    }

    /// Returns the nanoseconds that it took. The cluster's contenders take turns, and each gets at least one cycle.
    private long warmUpCluster(Nodes cluster, Cases cases, long nanos, double restPercent, boolean transactions)
            throws Exception {
        var names = selected.keySet().stream()
                .filter(name -> get(name).nodes().equals(cluster))
                .toList();
        var beganNanos = System.nanoTime();
        var shares = new HashMap<String, Double>();
        for (var cycle = 0;
                cycle < names.size()
                        || (System.nanoTime() - beganNanos < nanos && Collections.max(shares.values()) >= restPercent);
                cycle++) {
            var name = names.get(cycle % names.size());
            var watch = new Measured.Watch(cluster);
            cases.warmUp(get(name), transactions);
            var used = watch.stop(0, 0);
            shares.put(name, used.compilersPercent());
            System.err.printf(
                    "warm-up: %s, %d s, %.1f %s%n",
                    name, used.wall().toSeconds(), used.compilersPercent(), Cases.COMPILING);
        }
        var seconds = (System.nanoTime() - beganNanos) / 1e9;
        shares.forEach((name, share) -> {
            cases.figures().add("warm-up, seconds of the cluster", name, seconds);
            cases.figures().add("warm-up, last cycle, " + Cases.COMPILING, name, share);
        });
        return System.nanoTime() - beganNanos;
    }

    /// Runs the step for each selected contender, in order.
    void each(String what, Step step) throws Exception {
        for (var one : selected.entrySet()) {
            System.err.printf("%s: %s%n", what, one.getKey());
            step.of(one.getKey(), one.getValue());
        }
    }

    /// Runs the step for all contenders in each round. Short steps are fairer, because the machine's speed changes
    /// within seconds.
    void inRounds(String what, int rounds, Step step) throws Exception {
        for (var round = 1; round <= rounds; round++) {
            System.err.printf("%s: round %d of %d%n", what, round, rounds);
            inTurn(round, step);
        }
    }

    /// Runs the step for each contender. Odd turns reverse the order, so that no contender is always first or last.
    void inTurn(int turn, Step step) throws Exception {
        for (var one : (turn % 2 == 0 ? selected : selected.reversed()).entrySet()) {
            step.of(one.getKey(), one.getValue());
        }
    }

    @Override
    public void close() throws IOException {
        running.values().forEach(Contender::close);
        folder.close();
    }
}
