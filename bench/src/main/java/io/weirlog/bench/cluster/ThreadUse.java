package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// A snapshot of the CPU time and context switches of each thread of a cluster's nodes, read from `/proc`.
public final class ThreadUse {
    private final Map<Path, Counted> threads = new HashMap<>();

    /// @param switches the number of voluntary and involuntary context switches
    /// @param wakeUps the number of voluntary ones
    public record Use(long cpuNanos, long switches, long wakeUps) {
        private static final Use NONE = new Use(0, 0, 0);

        private Use plus(Use other) {
            return new Use(cpuNanos + other.cpuNanos, switches + other.switches, wakeUps + other.wakeUps);
        }

        private Use minus(Use other) {
            return new Use(cpuNanos - other.cpuNanos, switches - other.switches, wakeUps - other.wakeUps);
        }
    }

    /// @param kind the thread's name without its number in the pool
    private record Counted(String kind, Use use) {}

    private ThreadUse() {}

    public static ThreadUse of(Nodes nodes) throws IOException {
        var now = new ThreadUse();
        for (var process : nodes.processes()) {
            try (var threads = Files.newDirectoryStream(process.procFolder().resolve("task"))) {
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
            var cpuNanos = cpuNanos(thread);
            var status = Files.readAllLines(thread.resolve("status"));
            var wakeUps = switches(status, "voluntary_ctxt_switches:");
            var switches = wakeUps + switches(status, "nonvoluntary_ctxt_switches:");
            threads.put(thread, new Counted(kind, new Use(cpuNanos, switches, wakeUps)));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }

    private static long cpuNanos(Path thread) throws IOException {
        return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
    }

    /// Returns the nanoseconds of each compiler's thread by its id. A process that has ended has none.
    static Map<String, Long> compilersOf(Path procFolder) {
        var nanos = new HashMap<String, Long>();
        var tasks = procFolder.resolve("task");
        for (var id : Objects.requireNonNullElse(tasks.toFile().list(), new String[0])) {
            try {
                if (isCompiler(Files.readString(tasks.resolve(id, "comm")))) {
                    nanos.put(id, cpuNanos(tasks.resolve(id)));
                }
            } catch (IOException _) {
                // The thread has ended meanwhile.
            }
        }
        return nanos;
    }

    private static long switches(List<String> status, String label) {
        return status.stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length()).strip()))
                .sum();
    }

    public static boolean isCompiler(String kind) {
        return kind.startsWith("C1 Compiler") || kind.startsWith("C2 Compiler");
    }

    public static Use sum(Map<String, Use> byKind) {
        return byKind.values().stream().reduce(Use.NONE, Use::plus);
    }

    /// Returns the JIT compilers' share of the processor time. A high share means that the nodes are not warm yet.
    public static double compilersPercent(Map<String, Use> byKind) {
        var compiling = byKind.entrySet().stream()
                .filter(one -> isCompiler(one.getKey()))
                .mapToLong(one -> one.getValue().cpuNanos())
                .sum();
        return 100.0 * compiling / Math.max(1, sum(byKind).cpuNanos());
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
