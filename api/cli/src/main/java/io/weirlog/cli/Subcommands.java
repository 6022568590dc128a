package io.weirlog.cli;

import io.weirlog.cli.access.AccessCommands;
import io.weirlog.cli.access.TlsCommand;
import io.weirlog.cli.archive.ArchiveCommand;
import io.weirlog.cli.bench.BenchCommand;
import io.weirlog.cli.canary.CanaryCommand;
import io.weirlog.cli.cluster.BrokerCommand;
import io.weirlog.cli.cluster.ClusterCommand;
import io.weirlog.cli.cluster.ConfigCommand;
import io.weirlog.cli.cluster.ControllerCommand;
import io.weirlog.cli.cluster.DiskCommand;
import io.weirlog.cli.cluster.ExplainCommand;
import io.weirlog.cli.cluster.RecoveryCommand;
import io.weirlog.cli.conformance.ConformanceCommand;
import io.weirlog.cli.group.GroupCommand;
import io.weirlog.cli.inspect.LogCommand;
import io.weirlog.cli.inspect.MetadataCommand;
import io.weirlog.cli.migrate.MigrateCommand;
import io.weirlog.cli.mirror.MirrorCommand;
import io.weirlog.cli.node.DevCommand;
import io.weirlog.cli.node.PodCommands;
import io.weirlog.cli.node.ProbeCommand;
import io.weirlog.cli.node.QuickstartCommand;
import io.weirlog.cli.node.ServerCommand;
import io.weirlog.cli.queue.QueueCommand;
import io.weirlog.cli.record.ConsumeCommand;
import io.weirlog.cli.record.ProduceCommand;
import io.weirlog.cli.schema.SchemaCommand;
import io.weirlog.cli.topic.TopicCommand;
import io.weirlog.cli.transaction.TransactionCommand;
import io.weirlog.cli.trash.TrashCommand;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The commands below `weirlog`. Picocli reads each of them by reflection, which takes longer than most commands do, so
/// a run builds only the one that it needs.
final class Subcommands {
    /// @param factory returns an annotated command, or a `CommandLine` around one
    record Entry(String name, Supplier<Object> factory) {}

    private record Group(String heading, List<Entry> entries) {}

    private static final Entry HELP = new Entry("help", HelpCommand::new);
    private static final Entry COMPLETION = new Entry("completion", CompletionCommand::new);

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Everyday work",
                    List.of(
                            new Entry("topic", TopicCommand::new),
                            new Entry("produce", ProduceCommand::new),
                            new Entry("consume", ConsumeCommand::new),
                            new Entry("group", GroupCommand::new),
                            new Entry("queue", QueueCommand::new),
                            new Entry("schema", SchemaCommand::new),
                            new Entry("transaction", TransactionCommand::new),
                            new Entry("trash", TrashCommand::new),
                            new Entry("explain", ExplainCommand::new))),
            new Group(
                    "Running nodes",
                    List.of(
                            new Entry("quickstart", QuickstartCommand::new),
                            new Entry("dev", DevCommand::new),
                            new Entry("server", ServerCommand::withConfigKeys),
                            new Entry("probe", ProbeCommand::new),
                            new Entry("kubernetes", PodCommands::new))),
            new Group(
                    "Managing a cluster",
                    List.of(
                            new Entry("apply", ApplyCommand::new),
                            new Entry("cluster", ClusterCommand::new),
                            new Entry("broker", BrokerCommand::new),
                            new Entry("controller", ControllerCommand::new),
                            new Entry("config", ConfigCommand::new),
                            new Entry("disk", DiskCommand::new),
                            new Entry("archive", ArchiveCommand::new),
                            new Entry("mirror", MirrorCommand::new),
                            new Entry("migrate", MigrateCommand::new))),
            new Group(
                    "Security and limits",
                    List.of(
                            new Entry("user", AccessCommands.UserCommand::new),
                            new Entry("token", AccessCommands.TokenCommand::new),
                            new Entry("role", AccessCommands.RoleCommand::new),
                            new Entry("acl", AccessCommands.AclCommand::new),
                            new Entry("quota", AccessCommands.QuotaCommand::new),
                            new Entry("tls", TlsCommand::new))),
            new Group(
                    "Inspection and repair",
                    List.of(
                            new Entry("log", LogCommand::new),
                            new Entry("metadata", MetadataCommand::new),
                            new Entry("recovery", RecoveryCommand::new))),
            new Group(
                    "Tests and measurements",
                    List.of(
                            new Entry("canary", CanaryCommand::new),
                            new Entry("bench", BenchCommand::new),
                            new Entry("conformance", ConformanceCommand::new))),
            new Group("Help", List.of(HELP, COMPLETION)));

    /// All commands, in the order of the help.
    static final List<Entry> ALL =
            GROUPS.stream().flatMap(group -> group.entries().stream()).toList();

    private Subcommands() {}

    /// Returns the command that the first argument names. Help, suggestions and completion need all of them.
    static List<Entry> neededFor(String... arguments) {
        var named = ALL.stream()
                .filter(entry -> arguments.length > 0 && entry.name().equals(arguments[0]))
                .toList();
        return named.isEmpty() || named.contains(HELP) || named.contains(COMPLETION) ? ALL : named;
    }

    /// As [#neededFor], and a command such as `topic` gets only the subcommand that the second argument names.
    static List<Entry> toRun(List<String> arguments) {
        var needed = neededFor(arguments.toArray(String[]::new));
        if (needed.size() > 1 || arguments.size() < 2) {
            return needed;
        }
        var entry = needed.getFirst();
        return List.of(new Entry(entry.name(), () -> narrowed(entry.factory().get(), arguments.get(1))));
    }

    /// A command with subcommands has no options of its own, so its name is all that they need of it.
    private static Object narrowed(Object command, String word) {
        var declared = command.getClass().getAnnotation(Command.class);
        for (var subcommand : declared == null ? new Class<?>[0] : declared.subcommands()) {
            if (subcommand.getAnnotation(Command.class).name().equals(word)) {
                return new CommandLine(
                                CommandSpec.wrapWithoutInspection(command).name(declared.name()))
                        .addSubcommand(subcommand);
            }
        }
        return command;
    }

    /// Makes the help of `weirlog` list its commands under the headings of their groups.
    static void groupInHelp(UsageMessageSpec root) {
        var sections = new HashMap<>(root.sectionMap());
        sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Subcommands::listInGroups);
        root.sectionMap(sections);
    }

    private static String listInGroups(Help help) {
        var text = new StringBuilder();
        for (var group : GROUPS) {
            var commands = new LinkedHashMap<>(help.subcommands());
            commands.keySet()
                    .retainAll(group.entries().stream().map(Entry::name).toList());
            if (!commands.isEmpty()) {
                text.append(help.createHeading("%n%s:%n", group.heading())).append(help.commandList(commands));
            }
        }
        return text.toString();
    }
}
