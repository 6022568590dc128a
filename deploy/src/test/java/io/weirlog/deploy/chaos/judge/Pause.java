package io.weirlog.deploy.chaos.judge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// A wait of one lane, with the faults and operations in which it began.
///
/// A fault that leaves no majority interrupts a wait. The rest counts from that fault's end, and only for that fault.
///
/// @param client the workload and the lane
/// @param causes empty if the wait began between two steps
public record Pause(String client, Activity activity, long fromMillis, long toMillis, List<Span> causes) {
    /// A fault also strikes the calls that are in flight.
    private static final long IN_FLIGHT_MILLIS = 1000;

    private static final long LONG_MILLIS = 10_000;

    long millis() {
        return Math.max(0, toMillis - fromMillis);
    }

    static Stream<Pause> all(Evidence evidence) {
        var spans = evidence.spans().stream()
                .sorted(Comparator.comparingLong(Span::startMillis))
                .toList();
        return evidence.recordings().stream()
                .flatMap(recording ->
                        recording.successes().flatMap(success -> before(success, recording.workload(), spans)));
    }

    /// @param spans in the order of their starts
    private static Stream<Pause> before(Recording.Success success, Workload workload, List<Span> spans) {
        var client = workload.label() + " " + success.lane();
        var activity = success.lane().activity();
        long began = success.atMillis() - success.waitMillis();
        long struckUntil = Math.min(success.atMillis(), began + IN_FLIGHT_MILLIS);
        var causes =
                spans.stream().filter(span -> span.overlaps(began, struckUntil)).toList();
        var parts = Stream.<Pause>builder();
        long from = began;
        for (var span : spans) {
            long backMillis = span.startMillis() + span.downMillis();
            if (span.downMillis() > 0 && from < backMillis && span.startMillis() < success.atMillis()) {
                parts.add(new Pause(client, activity, from, span.startMillis(), causes));
                causes = List.of(span);
                from = backMillis;
            }
        }
        return parts.add(new Pause(client, activity, from, success.atMillis(), causes))
                .build();
    }

    /// Returns a line for each long pause. Each record of a lane has its own wait, so the longest of the waits
    /// that overlap stands for them all.
    static List<String> listLong(Evidence evidence) {
        var kept = new ArrayList<Pause>();
        all(evidence)
                .filter(pause -> pause.millis() > LONG_MILLIS)
                .sorted(Comparator.comparingLong(Pause::millis).reversed())
                .forEachOrdered(pause -> {
                    if (kept.stream().noneMatch(pause::overlaps)) {
                        kept.add(pause);
                    }
                });
        kept.sort(Comparator.comparingLong(Pause::fromMillis).thenComparingLong(Pause::toMillis));
        return kept.stream().map(pause -> pause.line(evidence.spans())).toList();
    }

    private boolean overlaps(Pause other) {
        return client.equals(other.client) && fromMillis < other.toMillis && other.fromMillis < toMillis;
    }

    /// Names the spans that began later too, because they may have prolonged the pause.
    private String line(List<Span> spans) {
        var line = new StringJoiner("; ");
        line.add(String.format(
                Locale.ROOT,
                "pause of %.1f s in the %s of %s from %d to %d ms",
                millis() / 1000.0,
                activity.label(),
                client,
                fromMillis,
                toMillis));
        if (causes.isEmpty()) {
            line.add(spans.stream()
                    .filter(span -> span.endMillis() < fromMillis)
                    .max(Comparator.comparingLong(Span::endMillis))
                    .map(span -> "after " + span)
                    .orElse("before the first step"));
        }
        spans.stream()
                .filter(span -> span.overlaps(fromMillis, toMillis))
                .sorted(Comparator.comparingLong(Span::startMillis))
                .forEach(span -> line.add("during " + span));
        return line.toString();
    }
}
