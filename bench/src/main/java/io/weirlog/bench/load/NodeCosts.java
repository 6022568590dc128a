package io.weirlog.bench.load;

import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.ThreadUse;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// A stopwatch for one turn, which also counts what all nodes spend on it. Their compilers' threads are left out.
final class NodeCosts {
    static final String RATE = "records/s";
    static final String CPU = "nodes' µs of CPU for a record";
    static final String SYNCS = "syncs for a MiB";
    static final String SWITCHES = "thread switches for a MiB";
    /// The figures of single kinds of threads begin with this word.
    static final String THREAD = "thread:";

    /// A kind of thread is listed if it has this share of the processor time or of the switches.
    private static final double LISTED_SHARE_MIN = 0.02;

    private final Nodes nodes;
    private final ThreadUse threadsBefore;
    private final long syncsBefore;
    private final ProcessorUse machineBefore;
    private final long beganNanos;

    NodeCosts(Nodes nodes) throws IOException {
        this.nodes = nodes;
        threadsBefore = ThreadUse.of(nodes);
        syncsBefore = nodes.syncs();
        machineBefore = ProcessorUse.now();
        beganNanos = System.nanoTime();
    }

    /// Returns the figures by their names.
    Map<String, Double> stop(long records, int valueBytes) throws IOException {
        var seconds = (System.nanoTime() - beganNanos) / 1e9;
        var busyPercent = ProcessorUse.now().busyPercentSince(machineBefore);
        var syncs = nodes.syncs() - syncsBefore;
        var byKind = ThreadUse.of(nodes).since(threadsBefore);
        var compilersPercent = ThreadUse.compilersPercent(byKind);
        byKind.keySet().removeIf(ThreadUse::isCompiler);
        var all = ThreadUse.sum(byKind);
        var mebibytes = (double) records * valueBytes / (1 << 20);
        var figures = new LinkedHashMap<String, Double>();
        figures.put(RATE, records / seconds);
        figures.put(CPU, all.cpuNanos() / 1e3 / records);
        figures.put(SYNCS, syncs / mebibytes);
        figures.put(SWITCHES, all.switches() / mebibytes);
        figures.put("% of the processors busy", busyPercent);
        figures.put(Cases.COMPILING, compilersPercent);
        byKind.forEach((kind, use) -> {
            if (use.cpuNanos() >= LISTED_SHARE_MIN * all.cpuNanos()
                    || use.switches() >= LISTED_SHARE_MIN * all.switches()) {
                figures.put(THREAD + " " + kind + ", µs for a record", use.cpuNanos() / 1e3 / records);
                figures.put(THREAD + " " + kind + ", switches for a MiB", use.switches() / mebibytes);
            }
        });
        return figures;
    }
}
