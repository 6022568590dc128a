package io.weirlog.cli.migrate;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Interruption;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Progress;
import io.weirlog.client.WeirlogClient;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.server.schema.Subjects;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "migrate",
        description = {
            "Move topics from a Kafka cluster, with their records, configs and group offsets. The records keep their"
                    + " offsets.",
            "Each run copies and verifies the records that exist so far. Run the command again to"
                    + " continue. Until you run it with --finish, your clients keep using Kafka, and only"
                    + " this command can write to the copies. Exits with 1 if anything was not moved.",
            "With --from-registry, the command also moves a schema registry.",
            "With --access, it moves ACLs and quotas instead of topics."
        })
public final class MigrateCommand extends ClientCommand {
    private static final String ADDRESSES = "bootstrap.servers";

    @Mixin
    private final RegistryFlags registry = new RegistryFlags(System.getenv());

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
            description = "With --finish: only groups whose whole name matches this regular expression; may be"
                    + " repeated.")
    private List<Pattern> groups = List.of();

    @Option(
            names = "--skip-group",
            paramLabel = "PATTERN",
            description = "Do not move groups whose whole name matches this regular expression, but still open their"
                    + " topics to producers; may be repeated.")
    private List<Pattern> skippedGroups = List.of();

    @Option(
            names = "--skip-hidden-groups",
            description = "Open the topics to producers even if Kafka hides some groups from your user. Those groups"
                    + " are not moved.")
    private boolean skipsHiddenGroups;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The number of replicas of each partition. The default is 3, or the number of brokers if"
                    + " there are fewer than 3.")
    private Optional<Integer> replicationFactor = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config for the copied topics, such as durability=page-cache. Later runs keep the config."
                    + " May be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--dry-run",
            description = "Only show what would be copied, what would differ and what cannot be moved.")
    private boolean dryRun;

    @Option(
            names = "--finish",
            description = "Make this the final run, which copies the group offsets and opens the topics in Weirlog to"
                    + " producers. Give the option after all clients have stopped using the topics in"
                    + " Kafka.")
    private boolean finish;

    @Option(names = "--no-compare", description = "Do not read the copies back to compare them with the originals.")
    private boolean noCompare;

    @Option(
            names = "--access",
            description = "Move the ACLs and quotas, and no topics. The command never gives"
                    + " anyone more rights than they have in Kafka.")
    private boolean access;

    @Option(
            names = "--anonymous",
            description = "With --access: also move ACLs that grant a right to User:* or User:ANONYMOUS. In Weirlog,"
                    + " such ACLs also admit gRPC and HTTP clients that do not log in.")
    private boolean anonymous;

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        if (anonymous && !access) {
            throw usageError("--anonymous needs --access");
        }
        registry.mistake().ifPresent(mistake -> {
            throw usageError(mistake);
        });
        if (access) {
            return moveAccess();
        }
        return registry.isGiven() && from.isEmpty() && fromConfig.isEmpty() ? moveRegistry() : moveTopics();
    }

    private boolean hasTopicOptions() {
        boolean selects = !topics.isEmpty() || !groups.isEmpty() || !skippedGroups.isEmpty() || skipsHiddenGroups;
        return selects || noCompare || replicationFactor.isPresent() || !configs.isEmpty();
    }

    private int moveRegistry() throws CommandFailed, IOException, InterruptedException {
        if (hasTopicOptions()) {
            throw usageError("the options for topics and groups need --from");
        }
        try (var target = bootstrap.client()) {
            var schemas = moveSchemas(target).orElseThrow();
            boolean isComplete = schemas.result().isComplete();
            var next = isComplete && !dryRun ? "\n" + MigrateOutput.afterRegistry(finish) : "";
            print(() -> schemas.table() + next, () -> Json.object("schemas", schemas.json()));
            return isComplete ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /// Reports its problems at once, because the records may take hours.
    private Optional<SchemaOutput> moveSchemas(WeirlogClient target)
            throws CommandFailed, IOException, InterruptedException {
        if (!registry.isGiven()) {
            return Optional.empty();
        }
        SourceRegistry source;
        try (var routes = registry.open()) {
            source = new RegistryReader(routes, Runtime.getRuntime().maxMemory() / 4).read();
        }
        var options = new SchemaMigration.Options(
                dryRun,
                finish,
                subject -> Subjects.resource(subject).equals(subject) || matches(topics, Subjects.resource(subject)));
        SchemaOutput schemas;
        try (var progress =
                Progress.ofVersions(streams(), "schemas", source.versions().size())) {
            schemas =
                    new SchemaOutput(new SchemaMigration(source, target.schemas(), options).run(progress::at), dryRun);
        }
        schemas.remark(streams());
        return Optional.of(schemas);
    }

    private int moveAccess() throws CommandFailed, IOException {
        if (registry.isGiven()) {
            throw usageError("--access and --from-registry need a run each");
        }
        if (hasTopicOptions() || finish) {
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
            // The plan has fixed the last records to copy, so the source has their schemas by now.
            var schemas = moveSchemas(target);
            schemas.ifPresent(moved -> migration.keepClosed(moved.result()::obstacle));
            if (dryRun) {
                return tell(migration.forecast(plan), schemas);
            }
            if (schemas.filter(moved -> moved.result().lacksGuids()).isPresent()) {
                migration.checkGuids();
            }
            tellLeftOut(plan);
            // After a signal, the process exits as soon as `interruption` is closed.
            try (var interruption = new Interruption(streams().out())) {
                return tell(run(migration, plan, interruption), schemas);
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
            properties.putAll(PropertiesFile.read(fromConfig.get()));
        }
        from.ifPresent(addresses -> properties.put(ADDRESSES, addresses));
        if (!properties.containsKey(ADDRESSES)) {
            throw usageError("name the Kafka cluster: --from host:port");
        }
        return properties;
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

    private int tell(MigrationResult outcome, Optional<SchemaOutput> schemas) {
        var json = MigrateOutput.json(outcome);
        schemas.ifPresent(moved -> json.add("schemas", moved.json()));
        print(() -> above(schemas) + MigrateOutput.table(outcome, finish, isComplete(schemas)), () -> json);
        outcome.topics().forEach(topic -> remark("topic " + topic.name(), topic.notes(), topic.problem()));
        outcome.groups().forEach(group -> remark("group " + group.name(), List.of(), group.problem()));
        return outcome.isComplete() && isComplete(schemas) ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private int tell(List<DryRunResult> forecasts, Optional<SchemaOutput> schemas) {
        var json = Json.object("topics", MigrateOutput.json(forecasts));
        schemas.ifPresent(foreseen -> json.add("schemas", foreseen.json()));
        print(
                () -> above(schemas) + MigrateOutput.table(forecasts),
                () -> schemas.isPresent() ? json : json.get("topics"));
        forecasts.forEach(topic -> remark("topic " + topic.plan().name(), topic.notes(), topic.problem()));
        return forecasts.stream().allMatch(topic -> topic.problem().isEmpty()) && isComplete(schemas)
                ? ExitCode.OK
                : ExitCode.SOFTWARE;
    }

    private static String above(Optional<SchemaOutput> schemas) {
        return schemas.map(one -> one.table() + "\n\n").orElse("");
    }

    private static boolean isComplete(Optional<SchemaOutput> schemas) {
        return schemas.map(one -> one.result().isComplete()).orElse(true);
    }

    private void remark(String what, List<String> notes, Optional<String> problem) {
        Stream.concat(notes.stream().map(note -> "note: " + note), problem.stream())
                .forEach(text -> streams().report(what + ": " + text));
    }
}
