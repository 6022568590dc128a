package io.weirlog.deploy.chaos.report;

import com.google.common.html.HtmlEscapers;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Evidence;
import io.weirlog.deploy.chaos.judge.ResourceSample;
import io.weirlog.deploy.chaos.judge.RunVerdict;
import io.weirlog.deploy.chaos.judge.Span;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The page has no scripts and loads nothing, so it can be kept or mailed alone.
public final class Report {
    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Weirlog chaos run</title>
            <style>
            body { font: 14px/1.5 system-ui, sans-serif; color: #1f2933; background: #fff; max-width: 1200px; margin: 24px auto; padding: 0 16px }
            h1 { font-size: 22px } h2 { font-size: 17px; margin: 24px 0 4px }
            .passed { color: #18794e } .failed { color: #b42318 }
            table { border-collapse: collapse; font-variant-numeric: tabular-nums }
            th, td { padding: 3px 24px 3px 0; border-bottom: 1px solid #e4e7eb; text-align: left }
            svg { width: 100%; font-size: 12px } text { fill: #3e4c59 }
            .grid { fill: #e4e7eb } .rate { fill: #a6c8ec } .shade { opacity: .09 }
            .wait { fill: none; stroke: #1f2933; stroke-linecap: round; stroke-width: 1.2 }
            .FAULT { fill: #d64545 } .OPERATION { fill: #7c5cc4 }
            .HEALTHY { fill: #57ae7b } .UNHEALTHY { fill: #f0b429 } .NO_ANSWER { fill: #7b8794 }
            </style>
            """;

    private final StringBuilder page = new StringBuilder(HEAD);

    private Report() {}

    /// @param command repeats the run's schedule
    public static String html(Evidence evidence, RunVerdict verdict, String command) {
        var report = new Report();
        report.verdict(verdict, command);
        report.element("h2", "Time line");
        report.element(
                "p",
                "Faults are red and operations violet. Health is green, yellow with problems, or grey without an answer. "
                        + "Bars show each client's rate. Lines show its longest latency, on a logarithmic scale from 1 ms to 100 s.");
        report.page.append(TimeLine.svg(evidence));
        report.outages(verdict);
        report.details(evidence);
        return report.page.append("</html>\n").toString();
    }

    private void verdict(RunVerdict verdict, String command) {
        page.append(
                "<h1 class='%s'>%s</h1>".formatted(verdict.passed() ? "passed" : "failed", escape(verdict.summary())));
        element("code", command);
        element("p", verdict.totals());
        list("Findings", verdict.examples());
        list("Skipped", verdict.skipped());
    }

    private void outages(RunVerdict verdict) {
        table(
                "Longest outages",
                Stream.concat(
                                Stream.of("kind", "times"),
                                Arrays.stream(Activity.values()).map(Activity::label))
                        .toList(),
                verdict.outages().stream()
                        .map(outage -> Stream.concat(
                                        Stream.of(outage.kind(), Integer.toString(outage.times())),
                                        Arrays.stream(Activity.values()).map(outage::longest))
                                .toList()));
        element(
                "p",
                "An outage is the longest wait of any client, with its retries, that began during the fault or operation. "
                        + "It counts for all that were in progress, but after a fault that left no majority only for that one, "
                        + "and from its end. Readers and workers wait from a record's acknowledgement, "
                        + "so their figures include their pauses between polls. Groups also wait for their frequent rebalances.");
    }

    private void details(Evidence evidence) {
        table(
                "Schedule",
                List.of("from", "to", "kind", "target", "failure"),
                evidence.spans().stream()
                        .sorted(Comparator.comparingLong(Span::startMillis))
                        .map(span -> List.of(
                                time(span.startMillis()),
                                time(span.endMillis()),
                                span.kind(),
                                span.target(),
                                span.failure())));
        table(
                "Resources",
                List.of("node", "time", "process", "threads", "files", "archive blocks", "heap"),
                evidence.resources().stream()
                        .sorted(Comparator.comparing(ResourceSample::node))
                        .map(sample -> List.of(
                                sample.node(),
                                time(sample.atMillis()),
                                sample.pid(),
                                sample.threads(),
                                sample.files(),
                                sample.blocks(),
                                (sample.heapBytes() >> 20) + " MiB")));
    }

    private void list(String title, List<String> items) {
        if (!items.isEmpty()) {
            element("h2", title);
            page.append("<ul>");
            items.forEach(item -> element("li", item));
            page.append("</ul>");
        }
    }

    private void table(String title, List<String> columns, Stream<List<?>> rows) {
        element("h2", title);
        page.append("<table><tr>");
        columns.forEach(column -> element("th", column));
        rows.forEach(row -> {
            page.append("</tr><tr>");
            row.forEach(cell -> element("td", String.valueOf(cell)));
        });
        page.append("</tr></table>");
    }

    private void element(String tag, String text) {
        page.append("<%s>%s</%s>\n".formatted(tag, escape(text), tag));
    }

    static String escape(String text) {
        return HtmlEscapers.htmlEscaper().escape(text);
    }

    static String time(long millis) {
        return String.format(Locale.ROOT, "%d:%02d", millis / 60_000, millis / 1000 % 60);
    }
}
