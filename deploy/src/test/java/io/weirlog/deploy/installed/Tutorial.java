package io.weirlog.deploy.installed;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.PageCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.regex.Pattern;

/// A reader follows a tutorial in the folder where the tarball was unpacked. Each method takes the page's next `sh`
/// block, so no block can be left out unnoticed. The blocks and programs run as they stand.
final class Tutorial implements AutoCloseable {
    static final Path PAGES = Repository.ROOT.resolve("docs/tutorials");

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern PROGRAM =
            Pattern.compile("(?ms)`(?<file>[\\w/]+\\.java)`:\n\n```java\n(?<text>.*?)^```$");
    private static final Pattern FENCE = Pattern.compile("(?m)^ *```\\w+$");

    /// The shell prints this word and the exit code after each block.
    private static final String ENDED = "block-ended ";

    private final Path page;
    private final Function<String, Run> machine;
    private final Queue<PageCommand> blocks;
    /// The blocks that the reader types in each terminal.
    private final List<String> profile = new ArrayList<>();
    private final List<Run> otherTerminals = new ArrayList<>();
    private final Run shell;
    private final Result filesBefore;

    private record Result(int exitCode, String printed) {}

    /// @param machine starts the program that its argument names, with its quoted arguments, in the reader's folder
    Tutorial(String name, Function<String, Run> machine) throws IOException, InterruptedException {
        this.page = PAGES.resolve(name);
        this.machine = machine;
        this.blocks = new ArrayDeque<>(PageCommand.allOf(page));
        assertEveryBlockIsTested();
        this.shell = machine.apply("sh");
        this.filesBefore = run("ls -A");
    }

    /// Each fenced block must be a command, the output of a command, or a program with the name of its file.
    private void assertEveryBlockIsTested() throws IOException {
        var text = Files.readString(page);
        long outputs =
                blocks.stream().filter(block -> !block.output().isEmpty()).count();
        assertEquals(
                blocks.size() + outputs + PROGRAM.matcher(text).results().count(),
                FENCE.matcher(text).results().count(),
                "the blocks of " + page);
    }

    /// Writes the program that the page shows under this name.
    void save(String file) throws IOException, InterruptedException {
        var program = PROGRAM.matcher(Files.readString(page))
                .results()
                .filter(shown -> shown.group("file").equals(file))
                .findFirst()
                .orElseThrow();
        assertEquals(new Result(0, ""), run("printf %s " + quoted(program.group("text")) + " >" + file));
    }

    /// Runs the next block, which must contain these words and succeed.
    ///
    /// @param varying regular expressions for values that may differ from the page
    void type(String words, String... varying) throws IOException, InterruptedException {
        var block = next(words);
        block.assertPrinted(printed(block, 0), varying);
    }

    /// Runs the next block now, and again in each terminal that the reader opens later.
    void typeInEachTerminal(String words) throws IOException, InterruptedException {
        profile.add(blocks.element().text());
        type(words);
    }

    /// Passes over the next block, which the page offers to other readers.
    void skip(String words) {
        var _ = next(words);
    }

    /// Runs the next block, which must exit with 1.
    void typeFailing(String words) throws IOException, InterruptedException {
        var block = next(words);
        block.assertPrinted(printed(block, 1));
    }

    /// Runs the next block, whose lines may come in another order than on the page.
    void typeInAnyOrder(String words, String... varying) throws IOException, InterruptedException {
        var block = next(words);
        block.assertPrintedInAnyOrder(printed(block, 0), varying);
    }

    /// Repeats the next block until it prints what the page shows.
    ///
    /// @param state a regular expression that the output has once the cluster is in the awaited state
    void repeat(String words, String state, String... varying) throws Exception {
        repeat(words, 0, state, varying);
    }

    void repeat(String words, int exitCode, String state, String... varying) throws Exception {
        var block = next(words);
        var results = new ArrayList<Result>();
        await(() -> block.difference(results.getLast().printed()), PATIENCE, () -> {
            var result = run(block.text());
            results.add(result);
            return result.exitCode() == exitCode
                    && Pattern.compile(state).matcher(result.printed()).find()
                    && (PageCommand.IS_REWRITING || block.hasPrinted(result.printed(), varying));
        });
        block.assertPrinted(results.getLast().printed(), varying);
    }

    /// Starts the next block in a terminal of its own, and compares its output up to the console's address.
    Service startNode() throws IOException, InterruptedException {
        var block = next("weirlog dev");
        var node = inNewTerminal(block);
        var last = node.line(line -> line.startsWith("console "));
        var lines = node.lines();
        block.assertPrinted(String.join("\n", lines.subList(0, lines.indexOf(last) + 1)));
        return () -> stop(node);
    }

    /// Starts the next block in a terminal of its own. Its stop compares all that it has printed, in any order.
    ///
    /// @param lines how many lines the program prints before the reader goes on
    Service startService(String words, int lines) throws InterruptedException {
        var block = next(words);
        var service = inNewTerminal(block);
        service.lineCount(lines);
        return () -> {
            stop(service);
            block.assertPrintedInAnyOrder(service.output());
        };
    }

    /// A program that runs in another terminal.
    interface Service {
        void stop() throws IOException, InterruptedException;
    }

    private static void stop(Run program) throws InterruptedException {
        assertTrue(program.isAlive(), program::output);
        var _ = program.stop();
    }

    /// Fails unless all blocks have run, and the page has cleaned up after itself.
    void assertFinished() throws InterruptedException {
        assertEquals(List.of(), blocks.stream().map(PageCommand::text).toList(), "blocks that have not run");
        assertFalse(otherTerminals.stream().anyMatch(Run::isAlive), "a program still runs");
        assertEquals(filesBefore, run("ls -A"));
    }

    @Override
    public void close() {
        otherTerminals.forEach(Run::close);
        shell.close();
    }

    private PageCommand next(String words) {
        var block = blocks.remove();
        assertTrue(block.text().contains(words), () -> "expected `" + words + "`, but found `" + block.text() + "`");
        return block;
    }

    private String printed(PageCommand block, int exitCode) throws InterruptedException {
        var result = run(block.text());
        assertEquals(exitCode, result.exitCode(), () -> block.text() + "\n" + result.printed());
        return result.printed();
    }

    /// One shell runs the blocks, so that it keeps their variables, functions and background processes.
    private Result run(String commands) throws InterruptedException {
        int first = shell.lines().size();
        var ended = ENDED + first + " ";
        shell.send("eval " + quoted(commands + "\n") + " </dev/null; echo \"" + ended + "$?\"");
        var last = shell.line(line -> line.startsWith(ended));
        var lines = shell.lines();
        var printed = String.join("\n", lines.subList(first, lines.indexOf(last)));
        System.out.println("$ " + commands + "\n" + printed);
        return new Result(Integer.parseInt(last.substring(ended.length())), printed);
    }

    private Run inNewTerminal(PageCommand block) {
        var program = machine.apply("sh -c " + quoted(String.join("\n", profile) + "\nexec " + block.text()));
        otherTerminals.add(program);
        return program;
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
