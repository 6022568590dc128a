package io.weirlog.cli;

import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigKeys;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The commands below `weirlog`. Picocli reads each of them by reflection, which takes longer than most commands do, so
/// a run builds only the one that it needs.
final class Subcommands {
    /// @param factory returns an annotated command, or a [CommandLine] with commands of its own
    record Entry(String name, Function<Streams, Object> factory) {}

    private static final Entry COMPLETION = new Entry("completion", CompletionCommand::new);

    /// In the order of the help.
    static final List<Entry> ALL = List.of(
            new Entry("quickstart", QuickstartCommand::new),
            new Entry("dev", DevCommand::new),
            new Entry("server", Subcommands::server),
            new Entry("probe", ProbeCommand::new),
            new Entry("topic", Subcommands::topic),
            new Entry("group", Subcommands::group),
            new Entry("transaction", Subcommands::transaction),
            new Entry("explain", ExplainCommands::all),
            new Entry("cluster", Subcommands::cluster),
            new Entry("broker", Subcommands::broker),
            new Entry("log", Subcommands::log),
            new Entry("controller", Subcommands::controller),
            new Entry("metadata", Subcommands::metadata),
            new Entry("user", AccessCommands::user),
            new Entry("token", AccessCommands::token),
            new Entry("acl", AccessCommands::acl),
            new Entry("quota", AccessCommands::quota),
            new Entry("tls", Subcommands::tls),
            new Entry("produce", ProduceCommand::new),
            new Entry("consume", ConsumeCommand::new),
            new Entry("migrate", MigrateCommand::new),
            new Entry("bench", Subcommands::bench),
            new Entry("conformance", Subcommands::conformance),
            COMPLETION);

    private Subcommands() {}

    /// Returns the command that the first argument names. Help, suggestions and completion need all of them.
    static List<Entry> neededFor(String... arguments) {
        var named = ALL.stream()
                .filter(entry -> arguments.length > 0 && entry.name().equals(arguments[0]))
                .toList();
        return named.isEmpty() || named.contains(COMPLETION) ? ALL : named;
    }

    private static CommandLine topic(Streams streams) {
        return new CommandLine(new TopicCommand())
                .addSubcommand(new TopicCreateCommand(streams))
                .addSubcommand(new TopicListCommand(streams))
                .addSubcommand(new TopicDescribeCommand(streams))
                .addSubcommand(new TopicAlterCommand(streams))
                .addSubcommand(new TopicElectLeadersCommand(streams))
                .addSubcommand(new TopicReassignCommand(streams))
                .addSubcommand(new TopicScrubCommand(streams))
                .addSubcommand(new TopicDeleteRecordsCommand(streams))
                .addSubcommand(new TopicSkipLostCommand(streams))
                .addSubcommand(new TopicDeleteCommand(streams));
    }

    private static CommandLine group(Streams streams) {
        return new CommandLine(new GroupCommand())
                .addSubcommand(new GroupListCommand(streams))
                .addSubcommand(new GroupDescribeCommand(streams))
                .addSubcommand(new GroupSeekCommand(streams))
                .addSubcommand(new GroupDeleteCommand(streams));
    }

    private static CommandLine transaction(Streams streams) {
        return new CommandLine(new TransactionCommand())
                .addSubcommand(new TransactionListCommand(streams))
                .addSubcommand(new TransactionDescribeCommand(streams))
                .addSubcommand(new TransactionAbortCommand(streams))
                .addSubcommand(new TransactionDeleteCommand(streams));
    }

    private static CommandLine cluster(Streams streams) {
        return new CommandLine(new ClusterCommand())
                .addSubcommand(new ClusterInfoCommand(streams))
                .addSubcommand(new ClusterHealthCommand(streams))
                .addSubcommand(new ClusterUpgradeCommand(streams));
    }

    private static CommandLine broker(Streams streams) {
        return new CommandLine(new BrokerCommand())
                .addSubcommand(new BrokerListCommand(streams))
                .addSubcommand(new BrokerDescribeCommand(streams))
                .addSubcommand(new BrokerDrainCommand(streams))
                .addSubcommand(new BrokerEvacuateCommand(streams))
                .addSubcommand(new BrokerUnregisterCommand(streams));
    }

    private static CommandLine log(Streams streams) {
        return new CommandLine(new LogCommand())
                .addSubcommand(new LogDumpCommand(streams))
                .addSubcommand(new LogVerifyCommand(streams))
                .addSubcommand(new LogStatsCommand(streams));
    }

    private static CommandLine controller(Streams streams) {
        return new CommandLine(new ControllerCommand())
                .addSubcommand(new ControllerListCommand(streams))
                .addSubcommand(new ControllerAddCommand(streams))
                .addSubcommand(new ControllerRemoveCommand(streams));
    }

    private static CommandLine metadata(Streams streams) {
        return new CommandLine(new MetadataCommand())
                .addSubcommand(new MetadataDumpCommand(streams))
                .addSubcommand(new MetadataHashCommand(streams))
                .addSubcommand(new MetadataExportCommand(streams))
                .addSubcommand(new MetadataRepairCommand(streams))
                .addSubcommand(new MetadataForceSingleCommand(streams));
    }

    private static CommandLine tls(Streams streams) {
        return new CommandLine(new TlsCommand()).addSubcommand(new TlsInitCommand(streams));
    }

    private static CommandLine bench(Streams streams) {
        return new CommandLine(new BenchCommand())
                .addSubcommand(new BenchProduceCommand(streams))
                .addSubcommand(new BenchConsumeCommand(streams))
                .addSubcommand(new BenchEndToEndCommand(streams))
                .addSubcommand(new BenchFailoverCommand(streams));
    }

    private static CommandLine conformance(Streams streams) {
        return new CommandLine(new ConformanceCommand())
                .addSubcommand(new ConformanceRunCommand(streams))
                .addSubcommand(new ConformanceListCommand(streams))
                .addSubcommand(new ConformanceDriverCommand(streams));
    }

    /// With the keys of the configuration below its options.
    private static CommandLine server(Streams streams) {
        var server = new CommandLine(new ServerCommand(streams));
        server.getCommandSpec()
                .usageMessage()
                .footerHeading("%nKeys of the configuration (data.dir is WEIRLOG_DATA_DIR in the environment):%n")
                .footer(Stream.concat(
                                ConfigKeys.ALL.stream().map(Subcommands::describe),
                                Stream.of("  " + ConfigKeys.TOPIC_DEFAULTS_PREFIX
                                        + "CONFIG%n      What topics have that are"
                                        + " created without this config, such as " + ConfigKeys.TOPIC_DEFAULTS_PREFIX
                                        + "retention.ms."))
                        .toArray(String[]::new));
        return server;
    }

    private static String describe(ConfigKey<?> key) {
        var byDefault = key.defaultText().map(text -> ", default " + text).orElse("");
        return "  " + key.name() + byDefault + "%n      " + key.doc() + " It is "
                + key.type().range() + ".";
    }
}
