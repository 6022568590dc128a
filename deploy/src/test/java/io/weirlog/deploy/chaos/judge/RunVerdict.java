package io.weirlog.deploy.chaos.judge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The result of a run.
///
/// @param pauses the lines that list each long [Pause]
public record RunVerdict(
        List<Finding> findings,
        Map<String, Long> counts,
        List<Outage> outages,
        List<String> pauses,
        List<String> skipped) {
    private static final int EXAMPLES_MAX = 5;

    public boolean passed() {
        return findings.isEmpty();
    }

    /// Returns the first findings of each kind and subject, because one fault can cause thousands.
    public List<String> examples() {
        var lines = new ArrayList<String>();
        findings.stream()
                .collect(Collectors.groupingBy(
                        finding -> finding.kind() + " in " + finding.subject(),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .forEach((title, alike) -> {
                    alike.stream().limit(EXAMPLES_MAX).map(Finding::toString).forEach(lines::add);
                    if (alike.size() > EXAMPLES_MAX) {
                        lines.add(title + ": " + (alike.size() - EXAMPLES_MAX) + " more");
                    }
                });
        return lines;
    }

    public String totals() {
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    public String summary() {
        if (passed()) {
            return "PASSED: no anomaly" + (skipped.isEmpty() ? "" : ", " + skipped.size() + " skipped");
        }
        return findings.stream()
                .map(finding -> finding.kind().name())
                .distinct()
                .collect(Collectors.joining(", ", "FAILED: ", ""));
    }

    /// Returns the text for a terminal, which ends with the summary.
    public List<String> lines() {
        var lines = new ArrayList<>(pauses);
        outages.forEach(outage -> lines.add(outage.toString()));
        lines.add(totals());
        skipped.forEach(reason -> lines.add("skipped: " + reason));
        lines.addAll(examples());
        lines.add(summary());
        return lines;
    }
}
