package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the README, then of each page, in their order and as they stand there, in one folder that has
/// the repository's files and with the one node that the README starts. Only the port is another one, by the
/// environment, so that a node that runs on this machine is not disturbed.
@Timeout(600)
@Tag("side-by-side")
class DocumentedCommandsTest {
    /// Commands that this node cannot answer.
    private record Elsewhere(String pattern, String reason) implements Predicate<String> {
        @Override
        public boolean test(String command) {
            return Pattern.compile(pattern).matcher(command).find();
        }
    }

    private static final List<Elsewhere> ELSEWHERE = List.of(
            new Elsewhere("^\\./check", "is the run that this test belongs to"),
            new Elsewhere("^mvn ", "ExamplesTest installs the library"),
            new Elsewhere("^bench/", "takes many minutes: LoadTest has small runs"),
            new Elsewhere(
                    "^(curl|grpcurl) ", "RecordsOverHttpTest, ReflectionTest and TransactionCommandsTest run them"),
            new Elsewhere("\\b(kubectl|helm) ", "needs Kubernetes"),
            new Elsewhere("\\bpodman |^docker ", "needs containers: ContainersTest runs them"),
            new Elsewhere("^(sudo|tar|cd) ", "installs a service: TarballTest and SystemdTest do that"),
            new Elsewhere("\\bnode-\\d(\\.example\\.org)?:", "needs several hosts"),
            new Elsewhere(" controller (add|remove) | (evacuate|unregister) | --brokers ", "needs several nodes"),
            new Elsewhere(" metadata (repair|force-single|hash .*--at) ", "needs a stopped or damaged controller"),
            new Elsewhere(
                    " transaction (describe|abort) ", "needs an open transaction: TransactionCommandsTest has one"),
            new Elsewhere("^weirlog group (list|.* readers)", "GroupCommandsTest runs them"),
            new Elsewhere(" migrate ", "needs a Kafka cluster: MigrateCommandTest has one"),
            new Elsewhere(
                    " dev --(nodes|kafka)|^kcat ", "needs other nodes: DevClusterTest and DevKafkaTest start them"),
            new Elsewhere(" user (add|password) \\w+$", "asks at the terminal: AccessCommandsTest answers"),
            new Elsewhere("/etc/weirlog/", "writes to the machine's configuration"),
            new Elsewhere(" bench ", "takes a minute: BenchCommandsTest has shorter runs"),
            new Elsewhere(" --follow$", "never ends"));

    /// A task with its command, in the tables of the page of tasks.
    private static final Pattern TASK = Pattern.compile("^\\| [^|]+ \\| `(weirlog [^`]+)` \\|", Pattern.MULTILINE);

    private static final File NOTHING = new File("/dev/null");

    @TempDir
    private Path folder;

    private final int port = FreePorts.next();

    @Test
    void oneNodeAnswersThemAll() throws Exception {
        for (var name : List.of("weirlog", ".mvn", "README.md")) {
            Files.createSymbolicLink(folder.resolve(name), Repository.ROOT.resolve(name));
        }
        var unused = new ArrayList<>(ELSEWHERE);
        var wrong = new ArrayList<String>();
        var done = new HashSet<String>();
        List<Run> nodes = new ArrayList<>();
        try {
            for (var page : pages()) {
                for (var command : commands(page)) {
                    if (unused.removeIf(one -> one.test(command))
                            || ELSEWHERE.stream().anyMatch(one -> one.test(command))
                            || !done.add(command.replace("./weirlog", "weirlog"))) {
                        continue;
                    }
                    var run = start(command);
                    if (command.startsWith("./weirlog dev")) {
                        nodes.add(run);
                        run.line(line -> line.equals("ready 127.0.0.1:" + port));
                    } else if (run.exitCode() != 0) {
                        wrong.add(Repository.ROOT.relativize(page) + ": " + command + "\n" + run.output());
                    }
                }
            }
        } finally {
            nodes.forEach(Run::close);
        }
        assertEquals("", String.join("\n\n", wrong));
        assertTrue(done.size() > 50, "only " + done.size() + " commands were run");
        assertEquals(List.of(), unused, "no page has such commands any more");
    }

    /// The README starts the node, and the page of tasks goes on with its topic.
    private static List<Path> pages() throws IOException {
        var docs = Repository.ROOT.resolve("docs");
        var pages = new ArrayList<>(List.of(Repository.ROOT.resolve("README.md"), docs.resolve("tasks.md")));
        try (var files = Files.list(docs)) {
            var others = new TreeSet<>(
                    files.filter(file -> file.toString().endsWith(".md")).toList());
            pages.forEach(others::remove);
            pages.addAll(others);
        }
        return pages;
    }

    private static List<String> commands(Path page) throws IOException {
        var commands = new ArrayList<String>();
        if (page.endsWith("tasks.md")) {
            TASK.matcher(Files.readString(page)).results().forEach(task -> commands.add(task.group(1)));
        }
        Repository.shellCommands(page).stream()
                .filter(line -> !line.startsWith("#"))
                .forEach(commands::add);
        return commands;
    }

    private Run start(String command) {
        var builder = Run.withWeirlog(new ProcessBuilder("sh", "-c", command).directory(folder.toFile()));
        var environment = builder.environment();
        environment.put("WEIRLOG_CLIENT_PORT", Integer.toString(port));
        environment.put("WEIRLOG_BOOTSTRAP_SERVER", "127.0.0.1:" + port);
        environment.merge("PATH", folder.toString(), (old, own) -> own + ":" + old);
        // A question finds nobody who answers, and the command fails.
        return Run.of(builder.redirectInput(NOTHING));
    }
}
