package io.weirlog.deploy.chaos.report;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Evidence;
import io.weirlog.deploy.chaos.judge.HealthSample;
import io.weirlog.deploy.chaos.judge.Recording;
import io.weirlog.deploy.chaos.judge.Span;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Draws rows over one time axis: each kind of fault and operation, the health, and each client.
final class TimeLine {
    private static final int LEFT = 210;
    private static final int WIDTH = 850;
    private static final int RIGHT = 140;
    private static final int ROW = 18;
    private static final int CHART = 28;
    /// The page's size does not grow with the number of calls.
    private static final int BUCKETS_MAX = 300;
    private static final int LATENCY_DECADES = 5;

    private final StringBuilder svg = new StringBuilder();
    private final long bucketMillis;
    private final int buckets;
    private int top = ROW;

    private TimeLine(long lastMillis) {
        bucketMillis = Math.max(2000, lastMillis / BUCKETS_MAX);
        buckets = (int) (lastMillis / bucketMillis) + 1;
    }

    static String svg(Evidence evidence) {
        long lastMillis = Stream.of(
                        evidence.spans().stream().map(Span::endMillis),
                        evidence.health().stream().map(HealthSample::atMillis),
                        evidence.recordings().stream()
                                .flatMap(Recording::successes)
                                .map(Recording.Success::atMillis))
                .flatMap(times -> times)
                .reduce(0L, Math::max);
        var line = new TimeLine(lastMillis);
        line.axis(lastMillis);
        line.spans(evidence.spans());
        line.health(evidence.health());
        int chartsTop = line.top;
        evidence.recordings().forEach(line::clients);
        evidence.spans()
                .forEach(span -> line.box(
                        "shade " + span.type(),
                        span.startMillis(),
                        span.endMillis(),
                        chartsTop,
                        line.top - chartsTop,
                        span.toString()));
        return "<svg role='img' aria-label='Time line' viewBox='0 0 " + (LEFT + WIDTH + RIGHT) + " " + line.top + "'>"
                + line.svg + "</svg>";
    }

    private void axis(long lastMillis) {
        long unitMillis = lastMillis > 360_000 ? 60_000 : 10_000;
        long stepMillis = (lastMillis / 12 / unitMillis + 1) * unitMillis;
        for (long at = 0; at <= lastMillis; at += stepMillis) {
            draw("<text x='%.1f' y='12' text-anchor='middle'>%s</text>", x(at), Report.time(at));
            draw("<rect class='grid' x='%.1f' y='%d' width='1' height='100%%'/>", x(at), ROW);
        }
    }

    private void spans(List<Span> spans) {
        spans.stream()
                .sorted(Comparator.comparing(Span::type).thenComparing(Span::kind))
                .collect(Collectors.groupingBy(Span::kind, LinkedHashMap::new, Collectors.toList()))
                .forEach((kind, alike) -> {
                    alike.forEach(span -> box(
                            span.type().name(),
                            span.startMillis(),
                            span.endMillis(),
                            top + 3,
                            ROW - 6,
                            span.toString()));
                    endRow(kind, "", ROW);
                });
    }

    private void health(List<HealthSample> samples) {
        int from = 0;
        for (int next = 1; next <= samples.size(); next++) {
            var first = samples.get(from);
            if (next == samples.size() || samples.get(next).state() != first.state()) {
                long endMillis = samples.get(Math.min(next, samples.size() - 1)).atMillis();
                box(
                        first.state().name(),
                        first.atMillis(),
                        endMillis,
                        top + 3,
                        ROW - 6,
                        first.state() + " " + first.problems());
                from = next;
            }
        }
        endRow("health", "", ROW);
    }

    private void clients(Recording recording) {
        var successes = recording
                .successes()
                .collect(Collectors.groupingBy(success -> success.lane().client()));
        recording
                .all(Event.Opened.class)
                .map(opened -> opened.lane().client())
                .distinct()
                .forEach(client ->
                        chart(recording.workload().label() + ": " + client, successes.getOrDefault(client, List.of())));
    }

    private void chart(String label, List<Recording.Success> successes) {
        var counts = new long[buckets];
        var waits = new long[buckets];
        for (var success : successes) {
            int bucket = (int) (success.atMillis() / bucketMillis);
            counts[bucket]++;
            waits[bucket] = Math.max(waits[bucket], success.waitMillis());
        }
        long peak = Arrays.stream(counts).max().orElse(0);
        var active =
                IntStream.range(0, buckets).filter(bucket -> counts[bucket] > 0).toArray();
        int bottom = top + CHART;
        double height = CHART - 3;
        svg.append("<path class='rate' d='");
        for (int bucket : active) {
            draw(
                    "M%.1f %dv%.1fH%.1fV%dz",
                    x(bucket * bucketMillis),
                    bottom,
                    -height * counts[bucket] / peak,
                    x((bucket + 1) * bucketMillis),
                    bottom);
        }
        svg.append("'/><path class='wait' d='");
        for (int bucket : active) {
            double share = Math.min(1, Math.log10((double) Math.max(1, waits[bucket])) / LATENCY_DECADES);
            draw(
                    "%s%.1f %.1fh0",
                    bucket > 0 && counts[bucket - 1] > 0 ? "L" : "M",
                    x(bucket * bucketMillis + bucketMillis / 2),
                    bottom - height * share);
        }
        svg.append("'/>");
        endRow(
                label,
                String.format(
                        Locale.ROOT,
                        "max %.0f/s, %.1f s",
                        peak * 1000.0 / bucketMillis,
                        Arrays.stream(waits).max().orElse(0) / 1000.0),
                CHART);
    }

    private void endRow(String label, String note, int height) {
        int baseline = top + height / 2 + 4;
        draw(
                "<text y='%d'>%s</text><text x='%d' y='%d'>%s</text>",
                baseline, Report.escape(label), LEFT + WIDTH + 8, baseline, note);
        top += height;
        draw("<rect class='grid' y='%d' width='100%%' height='.5'/>\n", top);
    }

    private void box(String style, long fromMillis, long toMillis, int y, int height, String title) {
        draw(
                "<rect class='%s' x='%.1f' y='%d' width='%.1f' height='%d'><title>%s</title></rect>",
                style, x(fromMillis), y, Math.max(2, x(toMillis) - x(fromMillis)), height, Report.escape(title));
    }

    private double x(long millis) {
        return LEFT + (double) WIDTH * millis / (buckets * bucketMillis);
    }

    @FormatMethod
    private void draw(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments));
    }
}
