package io.weirlog.pool;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// A file with a line for each run of a class, so that an interrupted run can continue. The last result of a class
/// counts.
final class Ledger {
    private record Entry(String name, String commit, long millis, Result result) {}

    private final Path file;
    private final Map<String, Entry> latest = new TreeMap<>();
    private final List<Entry> superseded = new ArrayList<>();

    Ledger(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            Files.readAllLines(file).forEach(this::remember);
        }
    }

    void add(TestClass test, String commit, long millis, Result result) throws IOException {
        var line = String.join("\t", test.name(), commit, Long.toString(millis), result.line());
        Files.writeString(file, line + "\n", CREATE, APPEND);
        remember(line);
    }

    Optional<Result> resultOf(TestClass test) {
        return Optional.ofNullable(latest.get(test.name())).map(Entry::result);
    }

    /// Returns the lines that end a run of these classes. Scripts read the last two.
    List<String> summary(List<TestClass> classes) {
        var entries = classes.stream()
                .flatMap(test -> Optional.ofNullable(latest.get(test.name())).stream())
                .toList();
        var lines = new ArrayList<>(List.of("the slowest classes:"));
        entries.stream()
                .sorted(Comparator.comparingLong(Entry::millis).reversed())
                .limit(10)
                .forEach(entry -> lines.add("%6d s  %s".formatted(entry.millis() / 1000, entry.name())));
        superseded.forEach(
                entry -> entry.result().notes().forEach(note -> lines.add("before its repetition: " + note)));
        entries.forEach(entry -> lines.addAll(entry.result().notes()));
        var commits = entries.stream().map(Entry::commit).distinct().toList();
        lines.add("%d of %d classes have a result, at %s%s"
                .formatted(entries.size(), classes.size(), commits.size() > 1 ? "SEVERAL commits " : "", commits));
        lines.add("%d of their %d test methods ran"
                .formatted(sum(entries, Result::methodsRun), sum(entries, Result::methods)));
        lines.add("%d passed, %d failed, %d skipped"
                .formatted(sum(entries, Result::passed), sum(entries, Result::failed), sum(entries, Result::skipped)));
        return lines;
    }

    private static int sum(List<Entry> entries, ToIntFunction<Result> count) {
        return entries.stream().map(Entry::result).mapToInt(count).sum();
    }

    private void remember(String line) {
        var fields = line.split("\t", 4);
        var before = latest.put(
                fields[0], new Entry(fields[0], fields[1], Long.parseLong(fields[2]), Result.parse(fields[3])));
        if (before != null) {
            superseded.add(before);
        }
    }
}
