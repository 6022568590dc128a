package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/// Operations succeed, health tells the truth, replicas end equal, and the nodes give their resources back.
final class ClusterRules {
    /// Health may take this long to notice a fault.
    private static final long NOTICE_MILLIS = 15_000;

    /// A node may end with one and a half times its first level and this much more, because pools start their threads
    /// on demand, caches fill, and replicas move.
    private static final int THREADS_SLACK = 30;
    private static final int FILES_SLACK = 30;
    private static final long HEAP_BYTES_SLACK = 48 << 20;

    /// The archive's cache keeps files open up to its own bound, which docs/reference/limits.md states.
    private static final int BLOCKS_MAX = 256;

    private ClusterRules() {}

    static void check(Evidence evidence, Findings findings) {
        if (evidence.recordings().isEmpty() || evidence.spans().isEmpty()) {
            findings.add(Kind.VACUOUS, "a run needs a workload, and a fault or an operation");
        }
        for (var span : evidence.spans()) {
            findings.count(span.type() == Span.Type.FAULT ? "faults" : "operations", 1);
            if (!span.failure().isEmpty()) {
                findings.add(Kind.OPERATION_FAILED, "%s: %s", span, span.failure());
            }
            checkNoticed(span, evidence.health(), findings);
        }
        var health = evidence.health();
        if (health.isEmpty() || health.getLast().atMillis() < evidence.calmMillis()) {
            findings.add(Kind.VACUOUS, "health was not sampled after the last fault");
        } else if (health.getLast().state() != HealthSample.State.HEALTHY) {
            findings.add(
                    Kind.NOT_HEALED,
                    "health ends as %s: %s",
                    health.getLast().state(),
                    health.getLast().problems());
        }
        checkReplicas(evidence.replicas(), findings);
        checkResources(evidence, findings);
    }

    private static void checkReplicas(List<Replica> replicas, Findings findings) {
        if (replicas.isEmpty()) {
            findings.add(Kind.VACUOUS, "no replicas were compared");
        }
        Replica.unequal(replicas).forEach(copies -> findings.add(Kind.REPLICAS_DIFFER, "%s", copies));
    }

    private static void checkNoticed(Span span, List<HealthSample> health, Findings findings) {
        var samples = health.stream()
                .filter(sample -> sample.atMillis() <= span.startMillis() + span.degradedMillis())
                .filter(sample -> sample.atMillis() >= span.startMillis() + NOTICE_MILLIS)
                .toList();
        findings.count("health checks judged during faults", samples.size());
        samples.stream()
                .filter(sample -> sample.state() == HealthSample.State.HEALTHY)
                .findFirst()
                .ifPresent(sample ->
                        findings.add(Kind.FALSELY_HEALTHY, "healthy at %d ms, during %s", sample.atMillis(), span));
    }

    /// The last sample of each process counts, so that a later restart hides no leak.
    private static void checkResources(Evidence evidence, Findings findings) {
        var firstOfNode = new HashMap<String, ResourceSample>();
        var lastOfProcess = new TreeMap<String, ResourceSample>();
        for (var sample : evidence.resources()) {
            if (firstOfNode.putIfAbsent(sample.node(), sample) != null) {
                lastOfProcess.put(sample.node() + " (process " + sample.pid() + ")", sample);
            }
        }
        if (lastOfProcess.values().stream().noneMatch(sample -> sample.atMillis() >= evidence.calmMillis())) {
            findings.add(Kind.VACUOUS, "no node's resources were sampled again after the last fault");
        }
        lastOfProcess.forEach((process, last) -> {
            var first = firstOfNode.getOrDefault(last.node(), last);
            checkLevel(Kind.THREAD_LEAK, process, first.threads(), last.threads(), THREADS_SLACK, findings);
            checkLevel(Kind.FILE_LEAK, process, first.files(), last.files(), FILES_SLACK, findings);
            if (last.blocks() > BLOCKS_MAX) {
                findings.add(Kind.FILE_LEAK, "%s has %d blocks of the archive open", process, last.blocks());
            }
            checkLevel(Kind.HEAP_LEAK, process, first.heapBytes(), last.heapBytes(), HEAP_BYTES_SLACK, findings);
        });
    }

    private static void checkLevel(Kind kind, String process, long first, long last, long slack, Findings findings) {
        if (last > first + first / 2 + slack) {
            findings.add(kind, "%s grew from %d to %d", process, first, last);
        }
    }
}
