package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.ThreadUse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The resource use per node of idle nodes with many replicas.
///
/// @param cpuPercent the percentage of one core
/// @param liveHeapMebibytes the heap in use after a full collection
record IdleNodes(double cpuPercent, double liveHeapMebibytes, double residentMebibytes) {
    private static final int TOPIC_PARTITIONS = 1_000;
    private static final double MEBIBYTE = 1 << 20;
    static final String CLUSTER_CPU = "idle, % of a core for all nodes without compilers";
    private static final Duration SETTLING = Duration.ofSeconds(2);

    /// Gives each cluster one empty topic, and watches all clusters at the same time.
    static void watchClusters(Contenders contenders, Cases cases, int rounds, Duration watched) throws Exception {
        var clusters = new HashMap<Nodes, Contender>();
        contenders.inTurn(0, (_, one) -> clusters.putIfAbsent(one.nodes(), one));
        for (var one : clusters.values()) {
            one.createTopic("idle", cases.partitions(), cases.nodes());
        }
        Thread.sleep(SETTLING);
        for (var round = 1; round <= rounds; round++) {
            var before = new HashMap<String, Map.Entry<ThreadUse, Long>>();
            contenders.inTurn(
                    0, (name, one) -> before.put(name, Map.entry(ThreadUse.of(one.nodes()), System.nanoTime())));
            Thread.sleep(watched);
            contenders.inTurn(0, (name, one) -> {
                var began = Objects.requireNonNull(before.get(name));
                var used = ThreadUse.of(one.nodes()).since(began.getKey());
                double nanos = System.nanoTime() - began.getValue();
                used.keySet().removeIf(ThreadUse::isCompiler);
                var all = ThreadUse.sum(used);
                cases.figures().add(CLUSTER_CPU, name, 100 * all.cpuNanos() / nanos);
                cases.figures().add("idle, wake-ups per second of all nodes", name, 1e9 * all.wakeUps() / nanos);
            });
        }
        for (var one : clusters.values()) {
            one.deleteTopic("idle");
        }
    }

    /// @param replicas the number of replicas per node
    static IdleNodes measure(Contender contender, int replicas, Duration settle, Duration watched) throws Exception {
        var nodes = contender.nodes();
        for (var left = replicas; left > 0; left -= TOPIC_PARTITIONS) {
            contender.createTopic("idle-" + left, Math.min(left, TOPIC_PARTITIONS), nodes.count());
        }
        TimeUnit.NANOSECONDS.sleep(settle.toNanos());
        var before = nodes.cpu();
        TimeUnit.NANOSECONDS.sleep(watched.toNanos());
        var cpu = nodes.cpu().minus(before);
        var resident = 0L;
        var live = 0L;
        for (var id = 1; id <= nodes.count(); id++) {
            resident += nodes.process(id).residentBytes();
            live += nodes.process(id).liveHeapBytes();
        }
        return new IdleNodes(
                100.0 * cpu.toNanos() / watched.toNanos() / nodes.count(),
                live / MEBIBYTE / nodes.count(),
                resident / MEBIBYTE / nodes.count());
    }
}
