package io.weirlog.cli.migrate;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.server.config.Units;
import java.util.List;
import java.util.Locale;

/// The tables and the JSON of `weirlog migrate`.
final class MigrateOutput {
    private static final String AGAIN =
            "Next: run the same command again to copy new records. To switch over, stop the programs that use these"
                    + " topics in Kafka, and run it with --finish.";
    private static final String MOVED = "Next: give your programs the address of Weirlog's kafka.port as"
            + " bootstrap.servers, and start them. Groups resume at their committed offsets.";
    private static final String NEVER =
            "Not moved: users, broker configs, and the state of producers. --access moves ACLs and quotas.";
    private static final String NEVER_OF_ACCESS =
            "Not moved: super.users, allow.everyone.if.no.acl.found, and delegation tokens.";

    private static final Columns<DryRunResult> FORECASTS = new Columns<DryRunResult>()
            .column("TOPIC", "topic", one -> one.plan().name())
            .column("PARTITIONS", "partitions", one -> one.plan().topic().partitions())
            .column("OFFSETS TO COPY", "offsets_to_copy", one -> one.plan().toCopy(), Quantities::number)
            .jsonIfPresent("disk_bytes", one -> one.diskBytes().stream().boxed().findAny())
            .column("IN WEIRLOG", "in_weirlog", one -> words(one.plan().copy()))
            .column(
                    "CONFIGS LEFT OUT",
                    "configs_left_out",
                    one -> one.plan().topic().leftOut(),
                    keys -> String.join(", ", keys))
            .jsonOnly("notes", DryRunResult::notes)
            .jsonOnly("problem", one -> one.problem().orElse(""));

    private static final Columns<MigrationResult.Topic> TOPICS = new Columns<MigrationResult.Topic>()
            .column("TOPIC", "topic", MigrationResult.Topic::name)
            .column("PARTITIONS", "partitions", MigrationResult.Topic::partitions)
            .column("OFFSETS COPIED", "offsets_copied", MigrationResult.Topic::copied, Quantities::number)
            .column("RECORDS COMPARED", "records_compared", MigrationResult.Topic::compared, Quantities::number)
            .column("STATE", "state", topic -> word(topic.state()))
            .jsonOnly("problem", topic -> topic.problem().orElse(""))
            .jsonOnly("notes", MigrationResult.Topic::notes);

    private static final Columns<MigrationResult.Group> GROUPS = new Columns<MigrationResult.Group>()
            .column("GROUP", "group", MigrationResult.Group::name)
            .column("PARTITIONS MOVED", "partitions_moved", MigrationResult.Group::partitions)
            .jsonOnly("problem", group -> group.problem().orElse(""));

    private static final Columns<AccessMigration.Item> ITEMS = new Columns<AccessMigration.Item>()
            .column("KIND", "kind", AccessMigration.Item::kind)
            .column("IN KAFKA", "in_kafka", AccessMigration.Item::text)
            .column("STATE", "state", item -> word(item.state()))
            .jsonOnly("problem", item -> item.problem().orElse(""));

    private MigrateOutput() {}

    static String table(List<DryRunResult> forecasts) {
        long bytes = forecasts.stream()
                .mapToLong(topic -> topic.diskBytes().orElse(0))
                .sum();
        var room = bytes == 0
                ? ""
                : "The copies need about " + Units.showSize(bytes) + " more on Weirlog's disks."
                        + System.lineSeparator();
        return FORECASTS.table(forecasts) + System.lineSeparator() + System.lineSeparator() + room + NEVER;
    }

    private static String words(TopicPlan.Copy copy) {
        return switch (copy) {
            case TopicPlan.Copy.Missing _ -> "not there yet";
            case TopicPlan.Copy.Begun _ -> "a copy, not finished";
            case TopicPlan.Copy.Open(var moved) -> moved ? "moved" : "another topic of that name";
            case TopicPlan.Copy.Unknown(var why) -> "unknown: " + why;
        };
    }

    static JsonArray json(List<DryRunResult> forecasts) {
        return FORECASTS.array(forecasts);
    }

    static String table(MigrationResult outcome, boolean finish, boolean hasAllSchemas) {
        var text = new StringBuilder(TOPICS.table(outcome.topics()));
        if (!outcome.groups().isEmpty()) {
            text.append(System.lineSeparator().repeat(2)).append(GROUPS.table(outcome.groups()));
        }
        return outcome.isComplete() && hasAllSchemas
                ? text + System.lineSeparator() + System.lineSeparator() + (finish ? MOVED : AGAIN)
                : text.toString();
    }

    /// Returns the next step after a complete run that moved only a registry.
    static String afterRegistry(boolean finish) {
        return finish
                ? "Next: give your programs the address of Weirlog's schemas.port as schema.registry.url."
                : "Next: run the same command again to copy new versions. --finish opens the subjects to new schemas.";
    }

    static String table(AccessMigration.Result result) {
        return (result.items().isEmpty() ? "Kafka lists no ACLs, quotas or users." : ITEMS.table(result.items()))
                + System.lineSeparator()
                + System.lineSeparator()
                + NEVER_OF_ACCESS;
    }

    static JsonObject json(AccessMigration.Result result) {
        var json = Json.object("items", ITEMS.array(result.items()));
        json.add("notes", Json.strings(result.notes()));
        return json;
    }

    private static String word(AccessMigration.State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String word(MigrationResult.State state) {
        return switch (state) {
            case COPIED -> "copied";
            case OPEN -> "moved";
            case INCOMPLETE -> "incomplete";
            case FAILED -> "not moved";
        };
    }

    static JsonObject json(MigrationResult outcome) {
        var json = Json.object("topics", TOPICS.array(outcome.topics()));
        json.add("groups", GROUPS.array(outcome.groups()));
        return json;
    }
}
