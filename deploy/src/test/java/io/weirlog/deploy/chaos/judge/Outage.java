package io.weirlog.deploy.chaos.judge;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The longest [Pause]s of any client that began during one kind of fault or operation, or just before it. A wait
/// counts for all spans that were in progress. A wait that never ended is a finding instead.
public record Outage(String kind, int times, Map<Activity, Wait> longest) {
    /// @param client the workload and the lane
    public record Wait(String client, long millis) {}

    static List<Outage> of(Evidence evidence) {
        var outages = new TreeMap<String, Outage>();
        evidence.spans().stream()
                .collect(Collectors.groupingBy(Span::kind))
                .forEach((kind, spans) ->
                        outages.put(kind, new Outage(kind, spans.size(), new EnumMap<>(Activity.class))));
        Pause.all(evidence).forEach(pause -> {
            var wait = new Wait(pause.client(), pause.millis());
            for (var cause : pause.causes()) {
                Objects.requireNonNull(outages.get(cause.kind()))
                        .longest()
                        .merge(pause.activity(), wait, (one, other) -> other.millis() > one.millis() ? other : one);
            }
        });
        return List.copyOf(outages.values());
    }

    public String longest(Activity activity) {
        var wait = longest.get(activity);
        return wait == null ? "-" : String.format(Locale.ROOT, "%.1f s (%s)", wait.millis() / 1000.0, wait.client());
    }

    @Override
    public String toString() {
        return Arrays.stream(Activity.values())
                .map(activity -> activity.label() + " " + longest(activity))
                .collect(Collectors.joining(", ", "longest outage in " + times + " x " + kind + ": ", ""));
    }
}
