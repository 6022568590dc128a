package io.weirlog.server.explain;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.ThrottleFinding;
import io.weirlog.v1.FindingSeverity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The answer to a question of `weirlog explain`.
///
/// @param summary how the subject is doing, in a sentence
/// @param roots the root causes, the most severe first
/// @param leftOut how many more findings there are
public record Explanation(String summary, List<Root> roots, int leftOut) {
    /// An explanation is limited to this many findings, because more would bury the important ones.
    private static final int FINDINGS_MAX = 50;
    /// The limit for each kind, if there are too many findings: thousands of one kind would hide the others.
    private static final int ALIKE_MAX = 10;

    /// A finding that no other one causes.
    ///
    /// @param severity the worst of its own and those of its consequences, including those that are left out
    public record Root(Finding finding, FindingSeverity severity, List<Finding> consequences) {}

    public Explanation {
        roots = List.copyOf(roots);
    }

    /// Lists the findings side by side, in their order.
    ///
    /// @param notLookedAt the number of affected items that were not examined
    static Explanation of(String summary, List<? extends Finding> findings, int notLookedAt) {
        return shortened(
                summary, findings.stream().map(one -> root(one, List.of())).toList(), notLookedAt);
    }

    /// Puts consequences below their causes, and the most severe cause first.
    static Explanation traced(String summary, MetadataImage image, List<? extends Finding> findings, int notLookedAt) {
        var causes = new RootCauses(image, findings);
        var byCause = findings.stream().map(Finding.class::cast).collect(Collectors.groupingBy(causes::of));
        var roots = byCause.getOrDefault(Optional.<Finding>empty(), List.of()).stream()
                .map(one -> root(one, byCause.getOrDefault(Optional.of(one), List.of())))
                .sorted(Comparator.comparing(Root::severity)
                        .thenComparing(root -> root.finding() instanceof ClusterFinding.OutOfService)
                        .reversed())
                .toList();
        return shortened(summary, roots, notLookedAt);
    }

    private static Root root(Finding finding, List<Finding> consequences) {
        var worstFirst = consequences.stream()
                .sorted(Comparator.comparing(Severities::of).reversed())
                .toList();
        var severity = Stream.concat(Stream.of(finding), worstFirst.stream().limit(1))
                .map(Severities::of)
                .max(Comparator.naturalOrder());
        return new Root(finding, severity.orElseThrow(), worstFirst);
    }

    /// Limits the number of findings. Root causes are kept first, and their consequences fill the remaining room.
    private static Explanation shortened(String summary, List<Root> roots, int notLookedAt) {
        int all = flat(roots).size();
        if (all <= FINDINGS_MAX) {
            return new Explanation(summary, roots, notLookedAt);
        }
        var first = firstOfEachKind(roots, Root::finding, FINDINGS_MAX);
        var kept = new ArrayList<Root>();
        int room = FINDINGS_MAX - first.size();
        for (var root : first) {
            var consequences = firstOfEachKind(root.consequences(), Function.identity(), room);
            room -= consequences.size();
            kept.add(new Root(root.finding(), root.severity(), consequences));
        }
        return new Explanation(summary, kept, all - flat(kept).size() + notLookedAt);
    }

    private static <T> List<T> firstOfEachKind(List<T> items, Function<T, Finding> finding, int countMax) {
        var counts = new HashMap<Class<?>, Integer>();
        return items.stream()
                .filter(item -> counts.merge(finding.apply(item).getClass(), 1, Integer::sum) <= ALIKE_MAX)
                .limit(countMax)
                .toList();
    }

    /// Returns this explanation with further findings, which come last.
    public Explanation with(List<? extends Finding> more) {
        var added = more.stream().map(one -> root(one, List.of()));
        return new Explanation(summary, Stream.concat(roots.stream(), added).toList(), leftOut);
    }

    /// Returns each cause, followed by its consequences.
    public List<Finding> findings() {
        return flat(roots);
    }

    private static List<Finding> flat(List<Root> roots) {
        return roots.stream()
                .flatMap(root -> Stream.concat(Stream.of(root.finding()), root.consequences().stream()))
                .toList();
    }

    /// Returns the explanation of a partition or group for a caller who may not know who the other clients are.
    ///
    /// @param isCaller tests a user's name
    public Explanation withoutClients(Predicate<String> isCaller) {
        return of(
                summary,
                findings().stream()
                        .filter(finding ->
                                !(finding instanceof ThrottleFinding throttle) || isCaller.test(throttle.principal()))
                        .map(finding ->
                                finding instanceof PartitionFinding.AppendTimes times ? times.withoutClient() : finding)
                        .toList(),
                leftOut);
    }
}
