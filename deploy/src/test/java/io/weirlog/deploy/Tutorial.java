package io.weirlog.deploy;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.testing.FreePorts;
import io.weirlog.testing.PageCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A reader follows a tutorial in a folder that looks like a built checkout. Each method takes the page's next `sh`
/// block, so no block can be left out. The blocks and programs run as they stand, except that free ports replace the
/// page's ports.
final class Tutorial implements AutoCloseable {
    static final Path PAGES = Repository.ROOT.resolve("docs/tutorials");

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern PAGE_PORT = Pattern.compile("\\b7[1-3](7[1-3]|80)\\b");
    private static final Pattern ADDRESS_PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+");
    private static final Pattern PROGRAM =
            Pattern.compile("(?ms)`(?<file>[\\w/]+\\.java)`:\n\n```java\n(?<text>.*?)^```$");
    private static final Pattern FENCE = Pattern.compile("(?m)^ *```\\w+$");

    /// The shell prints this word and the exit code after each block.
    private static final String ENDED = "block-ended ";

    private final Path page;
    private final Path checkout;
    private final Path calls;
    private final Queue<PageCommand> blocks;
    private final Map<String, String> freePorts = new HashMap<>();
    private final List<Run> processes = new ArrayList<>();
    private final Run shell;

    private record Result(int exitCode, String printed) {}

    Tutorial(String name, Path folder) throws IOException, InterruptedException {
        page = PAGES.resolve(name);
        blocks = new ArrayDeque<>(PageCommand.allOf(page));
        assertEveryBlockIsTested();
        checkout = Files.createDirectory(folder.resolve("checkout"));
        calls = Files.createDirectory(folder.resolve("calls"));
        StandIn.link(checkout);
        Files.createSymbolicLink(checkout.resolve("deploy"), Repository.ROOT.resolve("deploy"));
        var _ = start(StandIn.jvm(calls));
        shell = start(new ProcessBuilder("sh"));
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
    void save(String file) throws IOException {
        var program = PROGRAM.matcher(Files.readString(page))
                .results()
                .filter(shown -> shown.group("file").equals(file))
                .findFirst()
                .orElseThrow();
        Files.writeString(checkout.resolve(file), withFreePorts(program.group("text")));
    }

    /// Runs the next block, which must contain these words and succeed.
    void type(String words) throws IOException, InterruptedException {
        var block = next(words);
        block.assertPrinted(printed(block, 0));
    }

    /// Runs the next block, which must exit with 1.
    void typeFailing(String words) throws IOException, InterruptedException {
        var block = next(words);
        block.assertPrinted(printed(block, 1));
    }

    /// Runs the next block, whose lines may come in another order than on the page.
    void typeInAnyOrder(String words, String... varying) throws IOException, InterruptedException {
        var block = next(words);
        assertInAnyOrder(block, printed(block, 0), varying);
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
            var result = run(block);
            results.add(result);
            return result.exitCode() == exitCode
                    && Pattern.compile(state).matcher(result.printed()).find()
                    && (PageCommand.IS_REWRITING || block.hasPrinted(result.printed(), varying));
        });
        block.assertPrinted(results.getLast().printed(), varying);
    }

    /// Starts the next block in a terminal of its own, and compares its output up to the console's address.
    Run startNode() throws IOException, InterruptedException {
        var block = next("./weirlog dev");
        var node = inNewTerminal(block);
        var last = node.line(line -> line.startsWith("console "));
        var lines = node.lines();
        block.assertPrinted(withPagePorts(lines.subList(0, lines.indexOf(last) + 1)));
        return node;
    }

    /// Starts the next block in a terminal of its own.
    ///
    /// @param lines how many lines the program prints before the reader goes on
    Service startService(String words, int lines) throws InterruptedException {
        var block = next(words);
        var service = inNewTerminal(block);
        service.lineCount(lines);
        return () -> {
            assertTrue(service.isAlive(), service::output);
            var _ = service.stop();
            assertInAnyOrder(block, withPagePorts(service.lines()));
        };
    }

    /// A program that runs in another terminal.
    interface Service {
        /// Stops the program, and compares all that it has printed. The order of the lines may differ.
        void stop() throws IOException, InterruptedException;
    }

    /// Fails unless all blocks have run, and the page has cleaned up after itself.
    void assertFinished() throws IOException {
        assertEquals(List.of(), blocks.stream().map(PageCommand::text).toList(), "blocks that have not run");
        assertFalse(processes.stream().skip(2).anyMatch(Run::isAlive), "a program still runs");
        try (var files = Files.list(checkout)) {
            assertEquals(
                    List.of("deploy", "weirlog"),
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
    }

    @Override
    public void close() {
        processes.forEach(Run::close);
    }

    private PageCommand next(String words) {
        var block = blocks.remove();
        assertTrue(block.text().contains(words), () -> "expected `" + words + "`, but found `" + block.text() + "`");
        return block;
    }

    private String printed(PageCommand block, int exitCode) throws IOException, InterruptedException {
        var result = run(block);
        assertEquals(exitCode, result.exitCode(), () -> block.text() + "\n" + result.printed());
        return result.printed();
    }

    /// One shell runs the blocks, so that it keeps their variables, functions and background processes.
    private Result run(PageCommand block) throws IOException, InterruptedException {
        var script = Files.writeString(calls.resolve("block"), withFreePorts(block.text()) + "\n");
        int first = shell.lines().size();
        var ended = ENDED + first + " ";
        shell.send(". '" + script + "' </dev/null; echo \"" + ended + "$?\"");
        var last = shell.line(line -> line.startsWith(ended));
        var lines = shell.lines();
        return new Result(
                Integer.parseInt(last.substring(ended.length())),
                withPagePorts(lines.subList(first, lines.indexOf(last))));
    }

    private Run inNewTerminal(PageCommand block) {
        return start(new ProcessBuilder("sh", "-c", "exec " + withFreePorts(block.text())));
    }

    private Run start(ProcessBuilder builder) {
        var environment = Run.withWeirlog(builder.directory(checkout.toFile())).environment();
        environment.put(StandIn.CALLS, calls.toString());
        environment.put("WEIRLOG_CLIENT_PORT", withFreePorts("7171"));
        environment.put("WEIRLOG_HTTP_PORT", withFreePorts("7180"));
        environment.put("WEIRLOG_BOOTSTRAP_SERVER", withFreePorts("127.0.0.1:7171"));
        // Leaders must move only when the page says so, also on a busy machine.
        environment.put("WEIRLOG_BROKER_SESSION_TIMEOUT_MS", "10000");
        environment.put("WEIRLOG_AUTO_LEADER_REBALANCE_ENABLE", "false");
        environment.merge("PATH", System.getProperty("java.home") + "/bin", (old, own) -> own + ":" + old);
        var process = Run.of(builder);
        processes.add(process);
        return process;
    }

    private String withFreePorts(String text) {
        return PAGE_PORT
                .matcher(text)
                .replaceAll(port -> freePorts.computeIfAbsent(port.group(), _ -> Integer.toString(FreePorts.next())));
    }

    private String withPagePorts(List<String> lines) {
        var pagePorts = freePorts.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
        return ADDRESS_PORT
                .matcher(String.join("\n", lines))
                .replaceAll(port -> pagePorts.getOrDefault(port.group(), port.group()));
    }

    /// Compares the lines without their order, because the records of different partitions have none.
    static void assertInAnyOrder(PageCommand block, String printed, String... varying) throws IOException {
        var sorted =
                new PageCommand(block.page(), block.index(), block.section(), block.text(), sorted(block.output()));
        if (!sorted.hasPrinted(sorted(printed), varying)) {
            block.assertPrinted(printed, varying);
        }
    }

    private static String sorted(String text) {
        return text.lines().sorted().collect(Collectors.joining("\n"));
    }
}
