package io.weirlog.server.scale;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The figures of one size of cluster. A row has a value for each round.
final class Costs {
    private static final double WHOLE_FROM = 10;

    private final Map<String, List<Double>> rows = new LinkedHashMap<>();

    /// Returns the processor time that the thread has used.
    static double millis(Thread thread) {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()) / 1e6;
    }

    static double ownMillis() {
        return millis(Thread.currentThread());
    }

    /// Also counts the collector and the compiler. The system may count this time in steps of 10 ms.
    static double processMillis() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e6;
    }

    static double liveMebibytes() {
        System.gc();
        return (double) ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / (1 << 20);
    }

    void add(String row, double value) {
        rows.computeIfAbsent(row, _ -> new ArrayList<>()).add(value);
    }

    Set<String> rows() {
        return rows.keySet();
    }

    double median(String row) {
        var sorted = rows.getOrDefault(row, List.of()).stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    /// Returns the median, and the highest value if the rounds differ. A row that was not measured is blank.
    String cell(String row) {
        if (!rows.containsKey(row)) {
            return "";
        }
        double highest =
                rows.getOrDefault(row, List.of()).stream().max(Double::compare).orElseThrow();
        return text(median(row)) + (highest > median(row) ? " (" + text(highest) + ")" : "");
    }

    private static String text(double value) {
        return String.format(Locale.ROOT, value >= WHOLE_FROM || value == Math.rint(value) ? "%,.0f" : "%.1f", value);
    }
}
