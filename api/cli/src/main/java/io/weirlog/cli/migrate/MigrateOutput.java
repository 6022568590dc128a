package io.weirlog.cli.migrate;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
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

    private MigrateOutput() {}

    static String table(List<DryRunResult> forecasts) {
        var table = new TextTable("TOPIC", "PARTITIONS", "OFFSETS TO COPY", "IN WEIRLOG", "CONFIGS LEFT OUT");
        forecasts.stream()
                .map(DryRunResult::plan)
                .forEach(topic -> table.row(
                        topic.name(),
                        topic.topic().partitions(),
                        Quantities.number(topic.toCopy()),
                        words(topic.copy()),
                        String.join(", ", topic.topic().leftOut())));
        long bytes = forecasts.stream()
                .mapToLong(topic -> topic.diskBytes().orElse(0))
                .sum();
        var room = bytes == 0
                ? ""
                : "The copies need about " + Units.showSize(bytes) + " more on Weirlog's disks."
                        + System.lineSeparator();
        return table + System.lineSeparator() + System.lineSeparator() + room + NEVER;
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
        return Json.array(forecasts, forecast -> {
            var topic = forecast.plan();
            var json = new JsonObject();
            json.addProperty("topic", topic.name());
            json.addProperty("partitions", topic.topic().partitions());
            json.addProperty("offsets_to_copy", topic.toCopy());
            forecast.diskBytes().ifPresent(bytes -> json.addProperty("disk_bytes", bytes));
            json.addProperty("in_weirlog", words(topic.copy()));
            json.add("configs_left_out", Json.strings(topic.topic().leftOut()));
            json.add("notes", Json.strings(forecast.notes()));
            json.addProperty("problem", forecast.problem().orElse(""));
            return json;
        });
    }

    static String table(MigrationResult outcome, boolean finish, boolean hasAllSchemas) {
        var table = new TextTable("TOPIC", "PARTITIONS", "OFFSETS COPIED", "RECORDS COMPARED", "STATE");
        outcome.topics()
                .forEach(topic -> table.row(
                        topic.name(),
                        topic.partitions(),
                        Quantities.number(topic.copied()),
                        Quantities.number(topic.compared()),
                        word(topic.state())));
        var text = new StringBuilder(table.toString());
        if (!outcome.groups().isEmpty()) {
            var groupTable = new TextTable("GROUP", "PARTITIONS MOVED");
            outcome.groups().forEach(group -> groupTable.row(group.name(), group.partitions()));
            text.append(System.lineSeparator()).append(System.lineSeparator()).append(groupTable);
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
        var table = new TextTable("KIND", "IN KAFKA", "STATE");
        result.items().forEach(item -> table.row(item.kind(), item.text(), word(item.state())));
        return (result.items().isEmpty() ? "Kafka lists no ACLs, quotas or users." : table.toString())
                + System.lineSeparator()
                + System.lineSeparator()
                + NEVER_OF_ACCESS;
    }

    static JsonObject json(AccessMigration.Result result) {
        var json = new JsonObject();
        json.add("items", Json.array(result.items(), item -> {
            var one = new JsonObject();
            one.addProperty("kind", item.kind());
            one.addProperty("in_kafka", item.text());
            one.addProperty("state", word(item.state()));
            one.addProperty("problem", item.problem().orElse(""));
            return one;
        }));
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
        var topics = Json.array(outcome.topics(), topic -> {
            var json = new JsonObject();
            json.addProperty("topic", topic.name());
            json.addProperty("partitions", topic.partitions());
            json.addProperty("offsets_copied", topic.copied());
            json.addProperty("records_compared", topic.compared());
            json.addProperty("state", word(topic.state()));
            json.addProperty("problem", topic.problem().orElse(""));
            json.add("notes", Json.strings(topic.notes()));
            return json;
        });
        var groups = Json.array(outcome.groups(), group -> {
            var json = new JsonObject();
            json.addProperty("group", group.name());
            json.addProperty("partitions_moved", group.partitions());
            json.addProperty("problem", group.problem().orElse(""));
            return json;
        });
        var json = new JsonObject();
        json.add("topics", topics);
        json.add("groups", groups);
        return json;
    }
}
