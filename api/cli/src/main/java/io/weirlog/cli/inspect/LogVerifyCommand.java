package io.weirlog.cli.inspect;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.cli.support.Progress;
import io.weirlog.cli.support.Quantities;
import io.weirlog.log.inspect.Finding;
import io.weirlog.log.inspect.LogComparison;
import io.weirlog.log.inspect.LogFiles;
import io.weirlog.log.inspect.LogVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description =
                "Check batches, offsets, epochs, indexes and all other files, and report the position of each fault.")
final class LogVerifyCommand extends OutputCommand {
    @Parameters(paramLabel = "DIR", description = LogCommand.DIRECTORY)
    private Path directory = Path.of("");

    @Option(
            names = "--compacted",
            description = "Allow gaps in offsets, as in compacted topics. By default, gaps are allowed only in a"
                    + " replica that has been compacted.")
    private boolean compacted;

    @Option(
            names = "--compare",
            paramLabel = "DIR2",
            description = "Also compare the replicas in DIR byte by byte with those in DIR2. Only the offsets that"
                    + " both replicas have are compared.")
    private @Nullable Path compare;

    @Option(
            names = "--up-to",
            paramLabel = "OFFSET",
            description = "With --compare: compare only the records before this offset, which can be the high"
                    + " watermark, for example.")
    private long upTo = Long.MAX_VALUE;

    @Override
    public Integer call() throws IOException, CommandFailed {
        var logs = LogCommand.find(directory, streams().err()::println);
        var findings = new ArrayList<>(LogVerifier.verifyTopicIds(logs));
        var totalBytes = 0L;
        for (var log : logs) {
            totalBytes += log.sizeBytes();
        }
        try (var progress = Progress.ofBytes(streams(), "verify", totalBytes)) {
            var doneBytes = 0L;
            for (var log : logs) {
                var before = doneBytes;
                var gaps = compacted || log.wasCompacted();
                findings.addAll(LogVerifier.verify(log, gaps, bytes -> progress.at(before + bytes)));
                doneBytes += log.sizeBytes();
            }
        }
        var comparisons = compare == null ? Map.<LogFiles, LogComparison>of() : compare(logs, compare, findings);
        print(() -> text(logs.size(), findings, comparisons), () -> json(logs.size(), findings, comparisons));
        return findings.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /// Pairs replicas by directory name. If each side has one log, the two are paired regardless of their names.
    private Map<LogFiles, LogComparison> compare(List<LogFiles> logs, Path place, List<Finding> findings)
            throws IOException, CommandFailed {
        var others = LogCommand.find(place, streams().err()::println);
        var comparisons =
                new TreeMap<LogFiles, LogComparison>((a, b) -> a.directory().compareTo(b.directory()));
        for (var log : logs) {
            var other = logs.size() == 1 && others.size() == 1 ? Optional.of(others.getFirst()) : named(others, log);
            if (other.isEmpty()) {
                findings.add(new Finding(log.directory(), 0, "there is no replica of it in " + place));
                continue;
            }
            var comparison = LogComparison.compare(log, other.get(), upTo);
            comparison.difference().ifPresent(findings::add);
            comparisons.put(log, comparison);
        }
        return comparisons;
    }

    private static Optional<LogFiles> named(List<LogFiles> logs, LogFiles wanted) {
        var name = wanted.directory().getFileName();
        return logs.stream()
                .filter(log -> log.directory().getFileName().equals(name))
                .findFirst();
    }

    private static String text(int logs, List<Finding> findings, Map<LogFiles, LogComparison> comparisons) {
        var lines = findings.stream()
                .map(finding ->
                        ErrorLines.oneLine(finding.file() + ", byte " + finding.position() + ": " + finding.problem())
                                + System.lineSeparator())
                .collect(Collectors.joining());
        var equal = comparisons.entrySet().stream()
                .map(entry -> ErrorLines.oneLine(entry.getKey().directory() + ": "
                                + Quantities.count(entry.getValue().batches(), "equal batch", "equal batches")
                                + " from offset " + entry.getValue().fromOffset() + " to "
                                + entry.getValue().toOffset())
                        + System.lineSeparator())
                .collect(Collectors.joining());
        return lines + equal + Quantities.count(logs, "log") + ", " + Quantities.count(findings.size(), "fault");
    }

    private static JsonObject json(int logs, List<Finding> findings, Map<LogFiles, LogComparison> comparisons) {
        var json = new JsonObject();
        json.addProperty("logs", logs);
        json.add("findings", Json.array(findings, finding -> {
            var entry = new JsonObject();
            entry.addProperty("file", finding.file().toString());
            entry.addProperty("position", finding.position());
            entry.addProperty("problem", finding.problem());
            return entry;
        }));
        if (!comparisons.isEmpty()) {
            var compared = new JsonArray();
            comparisons.forEach((log, comparison) -> {
                var entry = new JsonObject();
                entry.addProperty("directory", log.directory().toString());
                entry.addProperty("from_offset", comparison.fromOffset());
                entry.addProperty("to_offset", comparison.toOffset());
                entry.addProperty("equal_batches", comparison.batches());
                entry.addProperty("equal_bytes", comparison.bytes());
                entry.addProperty("equal", comparison.difference().isEmpty());
                compared.add(entry);
            });
            json.add("compared", compared);
        }
        return json;
    }
}
