package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the README, then of each page, in their order and as they stand there, in one folder that has
/// the repository's files and with the one node that the README starts. The environment switches its registry on, and
/// gives it other ports, so that a node that runs on this machine is not disturbed.
///
/// A real shell runs each line. Its `weirlog` is the [StandIn].
@Timeout(600)
@Tag("side-by-side")
@Order(1)
@Tag("long")
class DocumentedCommandsTest {
    /// Commands that this node cannot answer.
    private record Elsewhere(String pattern, String reason) implements Predicate<String> {
        @Override
        public boolean test(String command) {
            return Pattern.compile(pattern).matcher(command).find();
        }
    }

    private static final List<Elsewhere> ELSEWHERE = List.of(
            new Elsewhere("^(\\./check|\\.ci/run)", "is the run that this test belongs to"),
            new Elsewhere("^mvn ", "ExamplesTest installs the library"),
            new Elsewhere("^(\\w+=\\S* )*bench/", "takes many minutes: LoadTest has small runs"),
            new Elsewhere(
                    "^(curl|grpcurl) ", "RecordsOverHttpTest, ReflectionTest and TransactionCommandsTest run them"),
            new Elsewhere("\\b(kubectl|helm) ", "needs Kubernetes"),
            new Elsewhere("\\bpodman |^docker ", "needs containers: ContainersTest runs them"),
            new Elsewhere("^(sudo|tar|cd) ", "installs a service: TarballTest and SystemdTest do that"),
            new Elsewhere("\\bnode-\\d(\\.example\\.org)?:", "needs several hosts"),
            new Elsewhere(" controller (add|remove) | (evacuate|unregister) | --brokers ", "needs several nodes"),
            new Elsewhere(
                    " (broker|disk) (cordon|uncordon|move) | alter \\w+ -r ",
                    "DiskCommandsTest has the disks and nodes"),
            new Elsewhere(" alter --all ", "FirstStartDrillsTest has the nodes"),
            new Elsewhere(
                    " transaction (describe|abort) ", "needs an open transaction: TransactionCommandsTest has one"),
            new Elsewhere("^weirlog group (list|.* readers)", "GroupCommandsTest runs them"),
            new Elsewhere("^kafka-[a-z-]+\\.sh ", "needs Kafka's tools: ShareConsumerTest runs them"),
            new Elsewhere(" rebalance --remove ", "needs several nodes: ScalingTest has them"),
            new Elsewhere(
                    " archive restore | log export | --keep-partitions < invoices\\.",
                    "needs a loss: the drills of api/cli run them"),
            new Elsewhere(
                    " restore mail --routine", "needs jobs that retention has deleted: TrashContentsTest has them"),
            new Elsewhere(" archive checkpoints", "needs a store: BackupDrillsTest runs it"),
            new Elsewhere(" archive status$", "needs a store: BackupDrillsTest runs it"),
            new Elsewhere(" cluster init --name ", "needs a cluster's folder: PlanChangesTest has one"),
            new Elsewhere(" archive verify", "needs a store: EachObjectTest runs it"),
            new Elsewhere(" apply cluster\\.yaml$", "needs the file of its page: ApplyCommandTest applies it"),
            new Elsewhere(" migrate ", "needs a Kafka cluster: MigrateCommandTest has one"),
            new Elsewhere(
                    " dev --(nodes|kafka)|^kcat ", "needs other nodes: DevClusterTest and DevKafkaTest start them"),
            new Elsewhere(" user (add|password) \\w+$", "asks at the terminal: AccessCommandsTest answers"),
            new Elsewhere(" --login ann", "asks at the terminal: AccessCommandsTest has the password in a file"),
            new Elsewhere(" schema delete ", "asks at the terminal: SchemaCommandsTest deletes"),
            new Elsewhere("/etc/weirlog/", "writes to the machine's configuration"),
            new Elsewhere(" (create|produce|status) archived\\b", "needs a store: DevArchiveTest runs them"),
            new Elsewhere(" canary --for ", "takes ten seconds: CanaryCommandTest has shorter runs"),
            new Elsewhere(" bench ", "takes a minute: BenchCommandsTest has shorter runs"),
            new Elsewhere(" health --production$", "fails on one node, as FirstPagesTest expects"),
            new Elsewhere(" -- curl ", "needs a web server, and never ends"),
            new Elsewhere(" --follow$", "never ends"));

    /// A task with its command, in the tables of the page of tasks.
    private static final Pattern TASK = Pattern.compile("^\\| [^|]+ \\| `(weirlog [^`]+)` \\|", Pattern.MULTILINE);

    private static final File NOTHING = new File("/dev/null");

    @TempDir
    private Path folder;

    @TempDir
    private Path calls;

    private final int port = FreePorts.next();
    private final int schemasPort = FreePorts.next();

    @Test
    void oneNodeAnswersThemAll() throws Exception {
        Files.createSymbolicLink(folder.resolve("README.md"), Repository.ROOT.resolve("README.md"));
        StandIn.link(folder);
        Files.writeString(folder.resolve("server.properties"), """
                process.roles=broker,controller
                node.id=1
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                controller.listener.names=CONTROLLER
                controller.quorum.bootstrap.servers=localhost:9093
                offsets.topic.replication.factor=1
                log.retention.hours=48
                """);
        Files.copy(Repository.ROOT.resolve("deploy/programs/schemas/shop/money.avsc"), folder.resolve("money.avsc"));
        Files.writeString(folder.resolve("order.avsc"), """
                {"type": "record", "name": "Order", "fields": [
                  {"name": "item", "type": "string"},
                  {"name": "count", "type": "int"},
                  {"name": "price", "type": ["null", "shop.Money"], "default": null}]}
                """);
        var protos = Files.createDirectories(folder.resolve("protos/shop"));
        Files.copy(Repository.ROOT.resolve("deploy/programs/schemas/shop/money.proto"), protos.resolve("money.proto"));
        Files.writeString(protos.resolve("cart.proto"), """
                syntax = "proto3";
                package shop;
                import "shop/money.proto";
                message Cart { Money total = 1; }
                """);
        var unused = new ArrayList<>(ELSEWHERE);
        var wrong = new ArrayList<String>();
        var done = new HashSet<String>();
        List<Run> nodes = new ArrayList<>();
        try (var _ = start(StandIn.jvm(calls))) {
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
        assertTrue(Files.readString(folder.resolve("weirlog.yaml")).contains("topic.defaults.retention.ms: "));
        assertTrue(done.size() > 50, "only " + done.size() + " commands were run");
        assertEquals(List.of(), unused, "no page has such commands any more");
    }

    /// The README starts the node, and the page of tasks goes on with its topic. `TutorialsTest` runs the tutorials,
    /// and the drills run the runbooks.
    private static List<Path> pages() throws IOException {
        var docs = Repository.ROOT.resolve("docs");
        var pages = new ArrayList<>(List.of(Repository.ROOT.resolve("README.md"), docs.resolve("guides/tasks.md")));
        try (var files = Files.walk(docs)) {
            pages.addAll(files.filter(file -> file.toString().endsWith(".md") && !pages.contains(file))
                    .filter(file ->
                            !file.startsWith(docs.resolve("tutorials")) && !file.startsWith(docs.resolve("runbooks")))
                    .sorted(Comparator.comparing(Path::getFileName))
                    .toList());
        }
        assertTrue(pages.remove(docs.resolve("guides/setup.md")), "it needs several hosts: SetupPageTest has them");
        assertTrue(pages.remove(docs.resolve("guides/mirror.md")), "it needs two clusters: MirrorDrillsTest has them");
        return pages;
    }

    private static List<String> commands(Path page) throws IOException {
        var commands = new ArrayList<String>();
        if (page.endsWith("guides/tasks.md")) {
            TASK.matcher(Files.readString(page)).results().forEach(task -> commands.add(task.group(1)));
        }
        Repository.shellCommands(page).stream()
                .filter(line -> !line.startsWith("#"))
                .forEach(commands::add);
        return commands;
    }

    private Run start(String command) {
        return start(new ProcessBuilder("sh", "-c", command));
    }

    private Run start(ProcessBuilder builder) {
        var environment = Run.withWeirlog(builder.directory(folder.toFile())).environment();
        environment.put(StandIn.CALLS, calls.toString());
        environment.put("WEIRLOG_CLIENT_PORT", Integer.toString(port));
        environment.put("WEIRLOG_SCHEMAS_PORT", Integer.toString(schemasPort));
        environment.put("WEIRLOG_BOOTSTRAP_SERVER", "127.0.0.1:" + port);
        environment.merge("PATH", folder.toString(), (old, own) -> own + ":" + old);
        // A question finds nobody who answers, and the command fails.
        return Run.of(builder.redirectInput(NOTHING));
    }
}
