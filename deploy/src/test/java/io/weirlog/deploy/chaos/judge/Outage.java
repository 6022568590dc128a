package io.weirlog.deploy.chaos.judge;

import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/// The longest waits of any client that began during one kind of fault or operation, or just before it. A wait counts
/// for all spans that were in progress. A wait that never ended is a finding instead.
///
/// A fault that leaves no majority interrupts a wait. The rest counts from that fault's end, and only for that fault.
public record Outage(String kind, int times, Map<Activity, Wait> longest) {
    /// A fault also strikes the calls that are in flight.
    private static final long IN_FLIGHT_MILLIS = 1000;

    /// @param client the workload and the lane
    public record Wait(String client, long millis) {}

    static List<Outage> of(Evidence evidence) {
        var outages = new TreeMap<String, Outage>();
        evidence.spans().stream()
                .collect(Collectors.groupingBy(Span::kind))
                .forEach((kind, spans) ->
                        outages.put(kind, new Outage(kind, spans.size(), new EnumMap<>(Activity.class))));
        var spans = evidence.spans().stream()
                .sorted(Comparator.comparingLong(Span::startMillis))
                .toList();
        for (var recording : evidence.recordings()) {
            recording
                    .successes()
                    .forEach(success -> charge(success, spans, (span, millis) -> {
                        var wait = new Wait(recording.workload().label() + " " + success.lane(), millis);
                        Objects.requireNonNull(outages.get(span.kind()))
                                .longest()
                                .merge(
                                        success.lane().activity(),
                                        wait,
                                        (one, other) -> millis > one.millis() ? other : one);
                    }));
        }
        return List.copyOf(outages.values());
    }

    /// @param spans in the order of their starts
    private static void charge(Recording.Success success, List<Span> spans, ObjLongConsumer<Span> account) {
        long began = success.atMillis() - success.waitMillis();
        long struckUntil = Math.min(success.atMillis(), began + IN_FLIGHT_MILLIS);
        var causes =
                spans.stream().filter(span -> span.overlaps(began, struckUntil)).toList();
        long from = began;
        for (var span : spans) {
            long backMillis = span.startMillis() + span.downMillis();
            if (span.downMillis() > 0 && from < backMillis && span.startMillis() < success.atMillis()) {
                for (var cause : causes) {
                    account.accept(cause, Math.max(0, span.startMillis() - from));
                }
                causes = List.of(span);
                from = backMillis;
            }
        }
        for (var cause : causes) {
            account.accept(cause, Math.max(0, success.atMillis() - from));
        }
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
