package io.weirlog.deploy.chaos.judge;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The longest waits of any client that began during one kind of fault or operation, or just before it. A wait counts
/// for all spans that were in progress. A wait that never ended is a finding instead.
public record Outage(String kind, int times, Map<Activity, Long> longestMillis) {
    /// A fault also strikes the calls that are in flight.
    private static final long IN_FLIGHT_MILLIS = 1000;

    static List<Outage> of(Evidence evidence) {
        var successes =
                evidence.recordings().stream().flatMap(Recording::successes).toList();
        return evidence.spans().stream()
                .collect(Collectors.groupingBy(Span::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(spans -> of(spans, successes))
                .toList();
    }

    private static Outage of(List<Span> spans, List<Recording.Success> successes) {
        var longest = new EnumMap<Activity, Long>(Activity.class);
        for (var success : successes) {
            long began = success.atMillis() - success.waitMillis();
            if (spans.stream()
                    .anyMatch(span -> span.overlaps(began, Math.min(success.atMillis(), began + IN_FLIGHT_MILLIS)))) {
                longest.merge(success.lane().activity(), success.waitMillis(), Math::max);
            }
        }
        return new Outage(spans.getFirst().kind(), spans.size(), longest);
    }

    public String longest(Activity activity) {
        var millis = longestMillis.get(activity);
        return millis == null ? "-" : String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }

    @Override
    public String toString() {
        return Arrays.stream(Activity.values())
                .map(activity -> activity.label() + " " + longest(activity))
                .collect(Collectors.joining(", ", "longest outage in " + times + " x " + kind + ": ", ""));
    }
}
