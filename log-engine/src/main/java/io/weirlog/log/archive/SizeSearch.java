package io.weirlog.log.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the objects of a lost manifest or page by their total size. Versions cannot decide if an abandoned repair or
/// renewal of a backup has uploaded the same offsets in other pieces.
final class SizeSearch {
    /// Bounds time and memory, because each abandoned object can double the number of sums.
    private static final int STEPS_MAX = 250_000;

    /// The conditions for the objects before an offset.
    private record Rest(long sizeBytes, long versionMax) {}

    /// Attempts of the same shape fit equally well.
    private record Shape(OffsetRange offsets, long sizeBytes, long version) {
        static Shape of(ObjectSearch.Candidate one) {
            return new Shape(one.object().offsets(), one.object().sizeBytes(), one.version());
        }
    }

    private record Path(Shape first, @Nullable Path next) {}

    private SizeSearch() {}

    /// Returns the candidates that cover the offsets with exactly this size, or none.
    ///
    /// @param compacted whether versions rise with the offsets, because a backup is never repaired in part
    static List<ObjectSearch.Candidate> find(
            List<ObjectSearch.Candidate> candidates, OffsetRange lost, long sizeBytes, boolean compacted) {
        var byEnd = candidates.stream()
                .sorted(ObjectChain.RANK.reversed())
                .map(Shape::of)
                .distinct()
                .collect(Collectors.groupingBy(shape -> shape.offsets().to()));
        var open = new TreeMap<Offset, Map<Rest, @Nullable Path>>();
        open.computeIfAbsent(lost.to(), _ -> new LinkedHashMap<>()).put(new Rest(sizeBytes, Long.MAX_VALUE), null);
        int steps = 0;
        while (!open.isEmpty()) {
            var at = open.pollLastEntry();
            for (var reached : at.getValue().entrySet()) {
                for (var shape : byEnd.getOrDefault(at.getKey(), List.of())) {
                    if (++steps > STEPS_MAX) {
                        return List.of();
                    }
                    var rest = new Rest(
                            reached.getKey().sizeBytes() - shape.sizeBytes(),
                            compacted ? shape.version() : Long.MAX_VALUE);
                    if (rest.sizeBytes() < 0
                            || shape.version() > reached.getKey().versionMax()) {
                        continue;
                    }
                    var path = new Path(shape, reached.getValue());
                    if (shape.offsets().from().isAfter(lost.from())) {
                        open.computeIfAbsent(shape.offsets().from(), _ -> new LinkedHashMap<>())
                                .putIfAbsent(rest, path);
                    } else if (rest.sizeBytes() == 0) {
                        return along(path, candidates);
                    }
                }
            }
        }
        return List.of();
    }

    private static List<ObjectSearch.Candidate> along(Path path, List<ObjectSearch.Candidate> candidates) {
        var shapes = new HashSet<Shape>();
        for (var step = path; step != null; step = step.next()) {
            shapes.add(step.first());
        }
        return candidates.stream().filter(one -> shapes.contains(Shape.of(one))).toList();
    }
}
