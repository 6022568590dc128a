package io.weirlog.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A `sh` block of the manual, and the output in the `text` block right after it. Without that block the command must
/// print nothing. Both may be indented, as in a numbered step.
///
/// A comparison ignores the width of spaces, and the values that differ between any two runs: times, durations, sizes,
/// ports and random ids. On the page, `...` stands for any text in its line, or alone on a line for any lines.
///
/// With `-Dweirlog.pages.rewrite=true`, [#assertPrinted] writes a different output into the page instead of failing.
///
/// @param index the number of `sh` blocks before this one
/// @param section the anchor of the nearest heading above
/// @param text the commands, without the backslashes that continue a line
public record PageCommand(Path page, int index, String section, String text, String output) {
    public static final boolean IS_REWRITING = Boolean.getBoolean("weirlog.pages.rewrite");

    private static final Pattern BLOCKS = Pattern.compile(
            "^(?<indent> *)```sh\n(?<text>.*?)^\\k<indent>```\n"
                    + "(?<shown>\n*\\k<indent>```text\n(?<output>.*?)^\\k<indent>```\n)?",
            Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern HEADING = Pattern.compile("(?m)^##+ (.+)$");
    private static final List<String> VARYING = List.of(
            "\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?(Z| UTC)?",
            "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}",
            "\\b(\\d+(\\.\\d+)? ?(ms|s|min|m|h|d) ?)+\\b",
            "\\b\\d+([.,]\\d+)* ?(B|[KMGT]iB)\\b",
            "(?<=127\\.0\\.0\\.1:|localhost:)\\d+");
    private static final String OMITTED = "...";

    public static List<PageCommand> allOf(Path page) throws IOException {
        var text = Files.readString(page);
        var commands = new ArrayList<PageCommand>();
        for (var block : BLOCKS.matcher(text).results().toList()) {
            var indent = "(?m)^" + block.group("indent");
            var section = HEADING.matcher(text.substring(0, block.start()))
                    .results()
                    .map(heading -> anchor(heading.group(1)))
                    .reduce("", (_, later) -> later);
            commands.add(new PageCommand(
                    page,
                    commands.size(),
                    section,
                    block.group("text")
                            .replaceAll(indent, "")
                            .replaceAll("\\\\\n *", "")
                            .strip(),
                    block.group("output") == null ? "" : block.group("output").replaceAll(indent, "")));
        }
        return commands;
    }

    /// Returns the name that a link gives to a heading.
    public static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    /// @param varying regular expressions for further values that differ between runs
    public boolean hasPrinted(String printed, String... varying) {
        var expression = masked(output, varying)
                .lines()
                .map(line -> line.equals(OMITTED)
                        ? "(?s:.*?\n)??"
                        : Stream.of(line.split(" ?" + Pattern.quote(OMITTED) + " ?", -1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*", "", "\n")))
                .collect(Collectors.joining());
        return masked(printed, varying).matches(expression);
    }

    /// Fails unless [#hasPrinted] holds.
    public void assertPrinted(String printed, String... varying) throws IOException {
        if (hasPrinted(printed, varying)) {
            return;
        }
        if (!IS_REWRITING) {
            throw new AssertionError(difference(printed));
        }
        rewrite(printed);
    }

    /// Like [#assertPrinted], but ignores the order of the lines, because the records of different partitions have
    /// none.
    public void assertPrintedInAnyOrder(String printed, String... varying) throws IOException {
        var sorted = new PageCommand(page, index, section, text, sorted(output));
        if (!sorted.hasPrinted(sorted(printed), varying)) {
            assertPrinted(printed, varying);
        }
    }

    private static String sorted(String text) {
        return text.lines().sorted().collect(Collectors.joining("\n"));
    }

    public String difference(String printed) {
        return "%s#%s: `%s` printed%n%s%nbut the page shows%n%s%n-Dweirlog.pages.rewrite=true writes the page"
                .formatted(page.getFileName(), section, text, printed, output);
    }

    private static String masked(String text, String... varying) {
        var masked = text;
        for (var expression :
                Stream.concat(Stream.of(varying), VARYING.stream()).toList()) {
            masked = masked.replaceAll(expression, "\0");
        }
        return masked.lines()
                .map(line -> line.strip().replaceAll("\\s+", " ").replaceAll(" ?\0 ?", "\0"))
                .filter(line -> !line.isEmpty())
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    /// Tests of one page may run at the same time, so this method reads the page again under a lock.
    private void rewrite(String printed) throws IOException {
        synchronized (PageCommand.class) {
            var old = Files.readString(page);
            MatchResult block = BLOCKS.matcher(old).results().toList().get(index);
            var shown = printed.isBlank()
                    ? ""
                    : ("\n```text\n" + printed.stripTrailing() + "\n```")
                            .lines()
                            .map(line -> (block.group("indent") + line).stripTrailing() + "\n")
                            .collect(Collectors.joining());
            int start = block.group("shown") == null ? block.end() : block.start("shown");
            Files.writeString(page, old.substring(0, start) + shown + old.substring(block.end()));
        }
    }
}
