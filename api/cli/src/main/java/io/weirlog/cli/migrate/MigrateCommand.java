package io.weirlog.cli.migrate;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.Progress;
import io.weirlog.kafka.migrate.KafkaSource;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "migrate",
        description = {
            "Move topics from a Kafka cluster: records at their offsets, configs, and the offsets of groups.",
            "Copies and verifies the existing records; run it again to continue. Until --finish, Kafka stays in use"
                    + " and other clients cannot write to the copies. Exits with 1 if anything was not moved.",
            "With --access it moves ACLs and quotas instead of topics."
        })
public final class MigrateCommand extends ClientCommand {
    private static final String ADDRESSES = "bootstrap.servers";

    @Option(names = "--from", paramLabel = "HOST:PORT,...", description = "Brokers of the Kafka cluster.")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description = "Kafka client properties, such as security.protocol and sasl.jaas.config.")
    private Optional<Path> fromConfig = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "PATTERN",
            description = "Only topics whose whole name matches this regular expression; may be repeated.")
    private List<Pattern> topics = List.of();

    @Option(
            names = "--group",
            paramLabel = "PATTERN",
            description = "With --finish: only groups whose whole name matches this; may be repeated.")
    private List<Pattern> groups = List.of();

    @Option(
            names = "--skip-group",
            paramLabel = "PATTERN",
            description = "Do not move groups whose whole name matches this, but still open their topics; may"
                    + " be repeated.")
    private List<Pattern> skippedGroups = List.of();

    @Option(
            names = "--skip-hidden-groups",
            description = "Open the topics even if Kafka hides groups from this user. Those groups are not moved.")
    private boolean skipsHiddenGroups;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Replicas of each partition; default 3, or the number of brokers if lower.")
    private Optional<Integer> replicationFactor = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description =
                    "A config for the copies, such as durability=page-cache. Later runs keep it; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--dry-run",
            description = "Only show what would be copied, what would differ and what cannot be moved.")
    private boolean dryRun;

    @Option(
            names = "--finish",
            description =
                    "The final run, after all clients have stopped using the topics in Kafka. Copies group offsets"
                            + " and opens the topics to producers.")
    private boolean finish;

    @Option(names = "--no-compare", description = "Do not read the copies back to compare them with the originals.")
    private boolean noCompare;

    @Option(names = "--access", description = "Move the ACLs and quotas, and no topics. It never widens a right.")
    private boolean access;

    @Option(
            names = "--anonymous",
            description = "With --access: also move ACLs that allow User:* or User:ANONYMOUS something. They serve"
                    + " gRPC and HTTP clients without a login.")
    private boolean anonymous;

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        if (anonymous && !access) {
            throw usageError("--anonymous needs --access");
        }
        return access ? moveAccess() : moveTopics();
    }

    private int moveAccess() throws CommandFailed, IOException {
        boolean selects = !topics.isEmpty() || !groups.isEmpty() || !skippedGroups.isEmpty() || skipsHiddenGroups;
        if (selects || finish || noCompare || replicationFactor.isPresent() || !configs.isEmpty()) {
            throw usageError("--access moves all ACLs and quotas, and takes no options for topics or groups");
        }
        try (var source = KafkaSource.open(properties());
                var target = bootstrap.client()) {
            var migration =
                    new AccessMigration(source.access(anonymous), target.admin().access());
            var result = dryRun ? migration.plan() : migration.run();
            print(() -> MigrateOutput.table(result), () -> MigrateOutput.json(result));
            result.items().forEach(item -> remark(item.kind() + " " + item.text(), List.of(), item.problem()));
            result.notes().forEach(note -> streams().report("note: " + note));
            return result.isComplete() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private int moveTopics() throws CommandFailed, IOException, InterruptedException {
        var options = new MigrationOptions(
                name -> matches(topics, name),
                name -> matches(groups, name),
                name -> !skippedGroups.isEmpty() && matches(skippedGroups, name),
                skipsHiddenGroups,
                replicationFactor.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                Converters.plainConfigs(configs),
                !noCompare,
                finish);
        try (var source = KafkaSource.open(properties());
                var target = bootstrap.client()) {
            var migration = new Migration(source, target, options);
            var plan = migration.plan();
            if (plan.isEmpty()) {
                throw new CommandFailed("the Kafka cluster has no such topic");
            }
            if (dryRun) {
                return tell(migration.forecast(plan));
            }
            tellLeftOut(plan);
            // After a signal, the process exits as soon as `interruption` is closed.
            try (var interruption = new Interruption(streams().out())) {
                return tell(run(migration, plan, interruption));
            }
        }
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.isEmpty()
                || patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }

    private Map<String, String> properties() throws IOException, CommandFailed {
        var properties = new HashMap<String, String>();
        if (fromConfig.isPresent()) {
            var file = new Properties();
            try {
                file.load(new StringReader(text(fromConfig.get())));
            } catch (IllegalArgumentException malformedEscape) {
                throw new CommandFailed(fromConfig.get()
                        + " has a malformed Unicode escape: write a backslash before a u as two backslashes");
            }
            file.stringPropertyNames().forEach(name -> properties.put(name, file.getProperty(name)));
        }
        from.ifPresent(addresses -> properties.put(ADDRESSES, addresses));
        if (!properties.containsKey(ADDRESSES)) {
            throw usageError("name the Kafka cluster: --from host:port");
        }
        return properties;
    }

    /// Latin-1 is the encoding of properties files, but many are written in UTF-8.
    private static String text(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        try {
            var text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (CharacterCodingException notUtf8) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    private MigrationResult run(Migration migration, List<TopicPlan> plan, Interruption interruption)
            throws InterruptedException {
        var done = new AtomicLong();
        try (var progress = Progress.ofRecords(streams(), "moving", migration.work(plan))) {
            return migration.run(plan, new ProgressListener() {
                @Override
                public void advanced(long offsets) {
                    progress.at(done.addAndGet(offsets));
                }

                @Override
                public boolean isStopped() {
                    return interruption.isRequested();
                }
            });
        }
    }

    private void tellLeftOut(List<TopicPlan> plan) {
        for (var topic : plan) {
            if (!(topic.copy() instanceof TopicPlan.Copy.Open)
                    && !topic.topic().leftOut().isEmpty()) {
                streams()
                        .report(topic.name() + ": configs that Weirlog does not support: "
                                + String.join(", ", topic.topic().leftOut()));
            }
        }
    }

    private int tell(MigrationResult outcome) {
        print(() -> MigrateOutput.table(outcome, finish), () -> MigrateOutput.json(outcome));
        outcome.topics().forEach(topic -> remark("topic " + topic.name(), topic.notes(), topic.problem()));
        outcome.groups().forEach(group -> remark("group " + group.name(), List.of(), group.problem()));
        return outcome.isComplete() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private int tell(List<DryRunResult> forecasts) {
        print(() -> MigrateOutput.table(forecasts), () -> MigrateOutput.json(forecasts));
        forecasts.forEach(topic -> remark("topic " + topic.plan().name(), topic.notes(), topic.problem()));
        return forecasts.stream().allMatch(topic -> topic.problem().isEmpty()) ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void remark(String what, List<String> notes, Optional<String> problem) {
        Stream.concat(notes.stream().map(note -> "note: " + note), problem.stream())
                .forEach(text -> streams().report(what + ": " + text));
    }
}
