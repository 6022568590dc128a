package io.weirlog.cli.topic;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Admin;
import io.weirlog.client.DeletionEstimate;
import io.weirlog.client.ReplicaMove;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.topic.GrowthSpread;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "alter",
        description = "Change a topic's configs or its number of replicas, or add partitions. If a change of"
                + " configs would delete records, the command asks for confirmation.")
final class TopicAlterCommand extends ClientCommand {
    private static final Set<Status.Code> REFUSALS =
            Set.of(Status.Code.NOT_FOUND, Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The name of the topic.")
    private String name = "";

    @Option(
            names = "--all",
            description = "Add replicas to every topic that has fewer replicas than -r specifies."
                    + " Give this option instead of NAME.")
    private boolean all;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config to set, such as retention.ms=7d; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--delete-config",
            paramLabel = "KEY",
            description = "A config to reset to its default; may be repeated.")
    private Set<String> deleted = new TreeSet<>();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "The new number of partitions; it can only grow.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The new number of replicas. Shows the plan, asks for confirmation, and reports progress.")
    private Optional<Integer> replicas = Optional.empty();

    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Override
    public Integer call() throws CommandFailed {
        if (all && (!name.isEmpty() || replicas.isEmpty())) {
            throw usageError("--all needs -r, and takes no NAME");
        }
        if (!all && name.isEmpty()) {
            throw usageError("Missing required parameter: 'NAME'");
        }
        boolean configure = !configs.isEmpty() || !deleted.isEmpty();
        if (replicas.isPresent()) {
            if (configure || partitions.isPresent()) {
                throw new CommandFailed("-r moves data, and cannot be combined with other changes");
            }
            if (all && replicas.get() < 1) {
                throw usageError("-r must be at least 1, not " + replicas.get());
            }
            return resize(replicas.get());
        }
        if (options.dryRun() && partitions.isPresent()) {
            throw new CommandFailed("--dry-run works only with -r, -c and --delete-config");
        }
        if (!configure && partitions.isEmpty()) {
            throw new CommandFailed("nothing to change: give -c, --delete-config, -p or -r");
        }
        try (var client = bootstrap.client()) {
            if (options.dryRun()) {
                print(
                        () -> Plans.text(new Plans(client.calls(), streams()).preview(request())),
                        () -> json(estimate(client.admin())));
                return ExitCode.OK;
            }
            var admin = client.admin();
            var estimate = configure ? estimateIfValid(admin) : Optional.<DeletionEstimate>empty();
            var warnings = estimate.map(DeletionEstimate::warnings).orElse(List.of());
            var altered = Optional.<TopicDescription>empty();
            if (!warnings.isEmpty()
                    && !options.confirmation().isGiven()
                    && (streams().isInteractive() || !onlyNamesQueue())) {
                alterWithConsent(client);
            } else if (configure) {
                warnings.forEach(streams()::report);
                altered = Optional.of(admin.alterTopic(name, Converters.plainConfigs(configs), deleted));
            }
            if (partitions.isPresent()) {
                altered = Optional.of(admin.createPartitions(name, partitions.get()));
            }
            printAltered(admin, altered);
            if (estimate.filter(one -> one.records() > 0).isPresent()) {
                Undo.of(streams(), client, name, false).hintAtRecords();
            }
        }
        return ExitCode.OK;
    }

    private DeletionEstimate estimate(Admin admin) {
        return admin.estimateDeletion(name, Converters.plainConfigs(configs), deleted)
                .orElseThrow();
    }

    private Optional<DeletionEstimate> estimateIfValid(Admin admin) {
        try {
            return Optional.of(estimate(admin));
        } catch (WeirlogException refused) {
            if (REFUSALS.contains(refused.code())) {
                return Optional.empty(); // The controller decides, because this broker's metadata may be behind.
            }
            throw refused;
        }
    }

    private AlterTopicRequest request() {
        return AlterTopicRequest.newBuilder()
                .setName(name)
                .putAllSetConfigs(configs)
                .addAllDeleteConfigs(deleted)
                .build();
    }

    private void alterWithConsent(WeirlogClient client) throws CommandFailed {
        new Plans(client.calls(), streams())
                .carryOut(
                        AdminServiceGrpc.getAlterTopicMethod(),
                        request(),
                        options.confirmation(),
                        "Change topic " + name + "?",
                        "changed");
    }

    /// Only JSON describes the topic anew, which takes a right that the change does not.
    private void printAltered(Admin admin, Optional<TopicDescription> altered) {
        print(
                () -> "altered topic " + name
                        + altered.map(topic -> ", with "
                                        + Quantities.count(topic.partitions().size(), "partition"))
                                .orElse(""),
                () -> TopicJson.of(altered.orElseGet(() -> admin.describeTopic(name))));
    }

    /// A script needs no `--yes` for this change: its only purpose is to delete finished jobs, and a mistyped name
    /// deletes nothing.
    private boolean onlyNamesQueue() {
        return deleted.isEmpty()
                && configs.size() == 1
                && !configs.getOrDefault(TopicConfigs.RETENTION_QUEUE, "").isBlank();
    }

    private JsonObject json(DeletionEstimate estimate) {
        var json = Json.object("topic", name);
        json.addProperty("records", estimate.records());
        json.addProperty("records_max", estimate.recordsMax());
        json.addProperty("total_records", estimate.totalRecords());
        json.addProperty("uncounted_partitions", estimate.uncountedPartitions());
        json.add("warnings", Json.strings(estimate.warnings()));
        return json;
    }

    private int resize(int factor) throws CommandFailed {
        try (var client = bootstrap.client()) {
            var moves = new Reassigner(streams(), output, client, options);
            var plan = all ? planGrowth(client, factor) : client.reassignments().planReplicationFactor(name, factor);
            // An earlier call may already have started all the reassignments.
            return plan.isEmpty() && options.waits() && !options.dryRun()
                    ? moves.attach(partition -> all
                            ? !ReservedTopics.contains(partition.topic())
                            : partition.topic().equals(name))
                    : moves.run(plan);
        }
    }

    /// Leaves the internal topics to the active controller, whose own moves would collide with the plan.
    static List<ReplicaMove> planGrowth(WeirlogClient client, int factor) {
        var plans = client.admin().listTopics().stream()
                .filter(topic -> !ReservedTopics.contains(topic.name()) && mayHaveFewer(client.admin(), topic, factor))
                .map(topic -> client.reassignments().planReplicationFactor(topic.name(), factor).stream()
                        .filter(move -> move.target().size() > move.current().size())
                        .toList())
                .filter(plan -> !plan.isEmpty())
                .toList();
        return plans.isEmpty() ? List.of() : spread(plans, client.admin().describeBrokers(), factor);
    }

    /// A listing counts only the replicas of partition 0, including those that a move will remove.
    private static boolean mayHaveFewer(Admin admin, TopicListing topic, int factor) {
        return topic.replicationFactor() <= factor
                || admin.describeTopic(topic.name()).partitions().stream()
                        .anyMatch(one ->
                                one.replicas().size() - one.removingReplicas().size() < factor);
    }

    /// Chooses the new replicas again, because the broker has planned each topic without the others.
    private static List<ReplicaMove> spread(List<List<ReplicaMove>> plans, List<Broker> brokers, int factor) {
        var chosen = plans.stream().flatMap(List::stream).flatMap(move -> move.adding().stream());
        var spread = new GrowthSpread(brokers, chosen.distinct().toList());
        var moves = new ArrayList<ReplicaMove>();
        for (var plan : plans) {
            var targets = spread.grow(plan.stream().map(ReplicaMove::current).toList(), factor);
            for (int i = 0; i < plan.size(); i++) {
                moves.add(new ReplicaMove(plan.get(i).partition(), plan.get(i).current(), targets.get(i)));
            }
        }
        return moves;
    }
}
