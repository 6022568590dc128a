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

    /// @param now the current time, for the age of each finding
    static String text(Explanation explanation, Instant now) {
        var lines = new ArrayList<String>();
        lines.add(ErrorLines.oneLine(explanation.summary()));
        if (explanation.findings().isEmpty()) {
            lines.add("no problems found");
        }
        for (var finding : explanation.findings()) {
            if (finding.causedBy().isPresent()) {
                lines.addAll(consequence(finding));
            } else {
                lines.add("");
                lines.addAll(lines(finding, now));
            }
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
        finding.commands().forEach(command -> lines.addAll(command(finding, command, "  ")));
        return lines;
    }

    /// Formats a consequence without its remedy, which its cause already shows. Only last-resort commands are added, in
    /// case the cause cannot be repaired.
    private static List<String> consequence(Finding finding) {
        var lines = new ArrayList<>(List.of("  effect: " + ErrorLines.oneLine(finding.what())));
        finding.commands().stream()
                .filter(finding.commandWarnings()::containsKey)
                .forEach(command -> lines.addAll(command(finding, command, "    ")));
        return lines;
    }

    private static List<String> command(Finding finding, String command, String indent) {
        var line = indent + "  " + ErrorLines.oneLine(command);
        var warning = finding.commandWarnings().get(command);
        return warning == null ? List.of(line) : List.of(indent + "last resort: " + ErrorLines.oneLine(warning), line);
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
        new TreeMap<>(finding.subjects()).forEach(about::addProperty);
        json.add("about", about);
        json.addProperty("severity", finding.severity());
        finding.causedBy().ifPresent(index -> json.addProperty("caused_by", index));
        var warnings = new JsonObject();
        new TreeMap<>(finding.commandWarnings()).forEach(warnings::addProperty);
        json.add("command_warnings", warnings);
        return json;
    }
}
