package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.support.Streams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.ParameterException;

/// Each call of `weirlog` in a code block of the pages, and each in the table of tasks, is one that the command takes,
/// with all of its options and their values. A `text` block right after a `sh` block is output, and is left out.
class DocumentedCommandLinesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern BLOCK = Pattern.compile(
            "^(?<indent> *)```(?<language>\\w*)\\n(?<lines>.*?)^\\k<indent>```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern TASK = Pattern.compile("^\\| [^|]+ \\| `(weirlog [^`]+)` \\|", Pattern.MULTILINE);

    @Test
    void areTaken() throws IOException {
        var commandLine = Main.commandLine(Streams.ofProcess());
        var wrong = new TreeMap<String, String>();
        var count = 0;
        for (var page : pages()) {
            for (var line : lines(page)) {
                for (var call : ShellLine.calls(line)) {
                    count++;
                    try {
                        commandLine.parseArgs(call.toArray(String[]::new));
                    } catch (ParameterException refused) {
                        wrong.put(ROOT.relativize(page) + ": " + line, String.valueOf(refused.getMessage()));
                    }
                }
            }
        }
        assertEquals(new TreeMap<>(), wrong);
        assertTrue(count > 120, "only " + count + " calls were found");
    }

    private static List<String> lines(Path page) throws IOException {
        var text = Files.readString(page);
        var tasks =
                TASK.matcher(page.endsWith("tasks.md") ? text : "").results().map(task -> task.group(1));
        return Stream.concat(linesOfBlocks(text).stream(), tasks).toList();
    }

    private static List<String> linesOfBlocks(String text) {
        var lines = new ArrayList<String>();
        var endOfCommands = -1;
        for (var block : BLOCK.matcher(text).results().toList()) {
            var language = block.group("language");
            var isOutput = language.equals("text")
                    && endOfCommands >= 0
                    && text.substring(endOfCommands, block.start()).isBlank();
            if (!isOutput) {
                block.group("lines").replaceAll("\\\\\n *", "").lines().forEach(line -> lines.add(line.strip()));
            }
            endOfCommands = language.equals("sh") ? block.end() : -1;
        }
        return lines;
    }

    private static List<Path> pages() throws IOException {
        var pages = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("bench/README.md")));
        for (var folder : List.of("docs", "api/examples", "api/conformance")) {
            try (var files = Files.walk(ROOT.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".md"))
                        .filter(file -> !file.toString().contains("node_modules"))
                        .forEach(pages::add);
            }
        }
        return pages;
    }

    @Test
    void areFoundInIndentedBlocksButNotInOutput() {
        var page = """
                1. Explain the broker:

                   ```sh
                   weirlog explain broker 1
                   ```

                   ```text
                   weirlog broker describe ...
                   ```
                """;
        assertEquals(List.of("weirlog explain broker 1"), linesOfBlocks(page));
    }

    @Test
    void areFoundInLinesForAShell() {
        assertEquals(
                List.of(List.of("produce", "a b", "--key-separator", ":")),
                ShellLine.calls("printf 'x|y\\n' | ./weirlog produce 'a b' --key-separator : # weirlog none"));
        assertEquals(
                List.of(List.of("probe"), List.of("topic", "list")),
                ShellLine.calls(
                        "until podman exec -i node-1 weirlog probe; do kubectl exec pod -- weirlog topic list"));
        assertEquals(
                List.of(List.of("topic", "create", "t")),
                ShellLine.calls("podman run --rm -v weirlog:/data weirlog:1 topic create t"));
        assertEquals(List.of(), ShellLine.calls("podman stop weirlog; systemctl enable --now weirlog"));
    }
}
