package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A snapshot of the CPU time and context switches of each thread of a cluster's nodes, read from `/proc`.
public final class ThreadUse {
    private final Map<Path, Counted> threads = new HashMap<>();

    /// @param switches the number of voluntary and involuntary context switches
    public record Use(long cpuNanos, long switches) {
        public static final Use NONE = new Use(0, 0);

        public Use plus(Use other) {
            return new Use(cpuNanos + other.cpuNanos, switches + other.switches);
        }

        private Use minus(Use other) {
            return new Use(cpuNanos - other.cpuNanos, switches - other.switches);
        }
    }

    /// @param kind the thread's name without its number in the pool
    private record Counted(String kind, Use use) {}

    private ThreadUse() {}

    public static ThreadUse of(Nodes nodes) throws IOException {
        var now = new ThreadUse();
        for (var id = 1; id <= nodes.count(); id++) {
            try (var threads =
                    Files.newDirectoryStream(nodes.process(id).procFolder().resolve("task"))) {
                for (var thread : threads) {
                    now.count(thread);
                }
            }
        }
        return now;
    }

    private void count(Path thread) throws IOException {
        try {
            var kind = Files.readString(thread.resolve("comm")).strip().replaceAll("[-#0-9]+$", "");
            var cpuNanos =
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
            var switches = Files.readAllLines(thread.resolve("status")).stream()
                    .filter(line -> line.contains("ctxt_switches:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .sum();
            threads.put(thread, new Counted(kind, new Use(cpuNanos, switches)));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }

    /// Returns the usage since an earlier snapshot by kind of thread, summed over all nodes. Ended threads are omitted.
    public SortedMap<String, Use> since(ThreadUse earlier) {
        var used = new TreeMap<String, Use>();
        threads.forEach((thread, now) -> {
            var before = earlier.threads.get(thread);
            used.merge(now.kind(), before == null ? now.use() : now.use().minus(before.use()), Use::plus);
        });
        return used;
    }
}
