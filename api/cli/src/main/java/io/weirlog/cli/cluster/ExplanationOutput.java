package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Explanation;
import io.weirlog.client.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Formats explanations as text and JSON.
final class ExplanationOutput {
    private ExplanationOutput() {}

    /// @param now to tell how long something has been so
    static String text(Explanation explanation, Instant now) {
        var lines = new ArrayList<String>();
        lines.add(ErrorLines.oneLine(explanation.summary()));
        if (explanation.findings().isEmpty()) {
            lines.add("no problems found");
        }
        for (var finding : explanation.findings()) {
            lines.add("");
            lines.addAll(lines(finding, now));
        }
        if (explanation.leftOut() > 0) {
            lines.add("");
            lines.add("and " + explanation.leftOut() + " more");
        }
        return String.join(System.lineSeparator(), lines);
    }

    private static List<String> lines(Finding finding, Instant now) {
        var lines = new ArrayList<String>();
        lines.add(ErrorLines.oneLine(finding.what()));
        finding.since().ifPresent(since -> lines.add("  since: " + since(since, finding.sinceEarlier(), now)));
        if (!finding.cause().isEmpty()) {
            lines.add("  cause: " + ErrorLines.oneLine(finding.cause()));
        }
        if (!finding.remedy().isEmpty()) {
            lines.add("  to do: " + ErrorLines.oneLine(finding.remedy()));
        }
        finding.commands().forEach(command -> lines.add("    " + ErrorLines.oneLine(command)));
        return lines;
    }

    private static String since(Instant since, boolean earlier, Instant now) {
        // The brokers' clocks may be ahead.
        var seconds = Math.max(0, Duration.between(since, now).toSeconds());
        return since.truncatedTo(ChronoUnit.SECONDS) + (earlier ? " or earlier" : "") + ", "
                + lasting(Duration.ofSeconds(seconds)) + " ago";
    }

    private static String lasting(Duration time) {
        if (time.toDays() > 0) {
            return time.toDays() + " d " + time.toHoursPart() + " h";
        }
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        return time.toMinutes() > 0
                ? time.toMinutes() + " min " + time.toSecondsPart() + " s"
                : time.toSeconds() + " s";
    }

    static JsonObject json(Explanation explanation) {
        var json = new JsonObject();
        json.addProperty("summary", explanation.summary());
        json.add("findings", Json.array(explanation.findings(), ExplanationOutput::json));
        json.addProperty("left_out", explanation.leftOut());
        return json;
    }

    private static JsonObject json(Finding finding) {
        var json = new JsonObject();
        json.addProperty("kind", finding.kind());
        json.addProperty("what", finding.what());
        finding.since().ifPresent(since -> {
            json.addProperty("since", since.toString());
            json.addProperty("since_earlier", finding.sinceEarlier());
        });
        json.addProperty("cause", finding.cause());
        json.addProperty("remedy", finding.remedy());
        json.add("commands", Json.strings(finding.commands()));
        var about = new JsonObject();
        new TreeMap<>(finding.about()).forEach(about::addProperty);
        json.add("about", about);
        return json;
    }
}
