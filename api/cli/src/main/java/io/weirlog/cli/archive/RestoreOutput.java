package io.weirlog.cli.archive;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.RestoreReport;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoreOverview;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoredPartition;
import io.weirlog.v1.RestoredTopic;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats the plan, the progress and the result of a restore.
public final class RestoreOutput {
    private RestoreOutput() {}

    static boolean hasWork(RestoreReport plan) {
        var overview = plan.overview();
        return count(plan, RestoreState.RESTORE_STATE_PLANNED) > 0
                || overview.getUsers() + overview.getRules() + overview.getOtherEntries() + overview.getSchemas() > 0;
    }

    static String plan(RestoreReport plan) {
        var overview = plan.overview();
        return "backup " + overview.getBackup()
                + time(overview).map(time -> ", checkpoint of " + time).orElse("") + "\n\n"
                + topics(
                        plan,
                        "\nwith "
                                + String.join(
                                        ", ",
                                        Quantities.count(overview.getGroups(), "group"),
                                        Quantities.count(overview.getQueues(), "queue"),
                                        Quantities.count(overview.getUsers(), "user"),
                                        Quantities.count(overview.getRules(), "rule"))
                                + schemas(overview) + delayed(plan)
                                + (overview.getOtherEntries() == 0
                                        ? ""
                                        : "; roles, tokens, quotas and settings: " + overview.getOtherEntries()));
    }

    /// Returns the table of a plan's topics, with its missing records and notes.
    ///
    /// @param more the first lines below the table, each after a line break
    public static String topics(RestoreReport plan, String more) {
        var table = new TextTable("TOPIC", "STATE", "PARTITIONS", "REPLICAS", "OFFSETS", "BYTES", "LATEST RECORD");
        for (var topic : plan.topics()) {
            var partitions = topic.getPartitionsList();
            if (partitions.isEmpty()) {
                table.row(topic.getName(), state(topic), "-", "-", "-", "-", "-");
            } else {
                table.row(
                        topic.getName(),
                        state(topic),
                        partitions.size(),
                        topic.getReplicationFactor(),
                        Quantities.number(partitions.stream()
                                .mapToLong(one -> one.getEndOffset() - one.getStartOffset() - one.getGapOffsets())
                                .sum()),
                        Quantities.number(partitions.stream()
                                .mapToLong(RestoredPartition::getSizeBytes)
                                .sum()),
                        latest(partitions).orElse("-"));
            }
        }
        var lines = more + missing(plan) + notes(plan.notes().stream());
        return shown(table, plan) + (lines.isEmpty() ? "" : "\n" + lines);
    }

    /// Only a backup knows the times of its latest records, and the trash names no backup.
    private static TextTable shown(TextTable table, RestoreReport report) {
        return report.overview().getBackup().isEmpty() ? table.withoutLastColumn() : table;
    }

    private static String schemas(RestoreOverview overview) {
        return overview.getSchemas() == 0 ? "" : ", " + Quantities.count(overview.getSchemas(), "schema");
    }

    private static String delayed(RestoreReport report) {
        long jobs = report.topics().stream()
                .filter(topic -> topic.getFailure().isEmpty())
                .mapToLong(RestoredTopic::getDelayedJobs)
                .sum();
        return jobs == 0 ? "" : ", " + Quantities.count(jobs, "delayed job");
    }

    static String line(RestoreProgress progress) {
        return "restoring: " + progress.getTopicsDone() + " of " + Quantities.count(progress.getTopicsTotal(), "topic")
                + (progress.getBytesTotal() == 0
                        ? ""
                        : ", " + Quantities.number(progress.getBytesDone()) + " of "
                                + Quantities.count(progress.getBytesTotal(), "byte") + " read");
    }

    static String result(RestoreReport result, RestoreReport plan) {
        var table = new TextTable("TOPIC", "PARTITION", "START", "END", "LATEST RECORD");
        for (var topic : result.topics()) {
            topic.getPartitionsList().stream()
                    .filter(_ -> topic.getFailure().isEmpty())
                    .forEach(one -> table.row(
                            topic.getName(),
                            one.getPartition(),
                            one.getStartOffset(),
                            one.getEndOffset(),
                            latest(List.of(one)).orElse("-")));
        }
        long failed = count(result, RestoreState.RESTORE_STATE_FAILED);
        return shown(table, plan) + "\n\nrestored "
                + Quantities.count(count(result, RestoreState.RESTORE_STATE_RESTORED), "topic")
                + schemas(result.overview()) + delayed(result)
                + "; new records begin at END"
                + (failed == 0
                        ? ""
                        : "\n" + Quantities.count(failed, "topic") + " failed: remove the cause and repeat the command")
                + missing(result)
                + notes(result.notes().stream().filter(note -> !plan.notes().contains(note)));
    }

    static JsonObject json(RestoreReport report) {
        var overview = report.overview();
        var json = Json.object("backup", overview.getBackup());
        json.addProperty("checkpoint_time", time(overview).orElse(null));
        json.add("topics", topicsJson(report));
        json.addProperty("groups", overview.getGroups());
        json.addProperty("queues", overview.getQueues());
        json.addProperty("users", overview.getUsers());
        json.addProperty("rules", overview.getRules());
        json.addProperty("schemas", overview.getSchemas());
        json.addProperty("other_entries", overview.getOtherEntries());
        return withNotes(json, report);
    }

    /// Adds the topics, notes and problems of a plan or a result to `json`, and returns it.
    public static JsonObject withTopics(JsonObject json, RestoreReport report) {
        json.add("topics", topicsJson(report));
        return withNotes(json, report);
    }

    private static JsonArray topicsJson(RestoreReport report) {
        return Json.array(report.topics(), topic -> {
            var one = Json.object("name", topic.getName());
            one.addProperty("state", state(topic));
            one.addProperty("replication_factor", topic.getReplicationFactor());
            one.addProperty("delayed_jobs", topic.getDelayedJobs());
            one.addProperty("missing_delayed_jobs", topic.getMissingDelayedJobs());
            one.add("partitions", Json.array(topic.getPartitionsList(), RestoreOutput::partitionJson));
            return one;
        });
    }

    private static JsonObject withNotes(JsonObject json, RestoreReport report) {
        json.add("notes", Json.strings(report.notes()));
        json.add("problems", Json.strings(report.problems()));
        return json;
    }

    private static JsonObject partitionJson(RestoredPartition partition) {
        var json = new JsonObject();
        json.addProperty("partition", partition.getPartition());
        json.addProperty("start_offset", partition.getStartOffset());
        json.addProperty("end_offset", partition.getEndOffset());
        json.addProperty("size_bytes", partition.getSizeBytes());
        json.addProperty("latest_time", latest(List.of(partition)).orElse(null));
        json.add("missing", Json.array(partition.getMissingList(), range -> {
            var one = Json.object("cause", cause(range));
            one.addProperty("start_offset", range.getStartOffset());
            one.addProperty("end_offset", range.getEndOffset());
            return one;
        }));
        return json;
    }

    private static String missing(RestoreReport report) {
        var lines = new StringBuilder();
        for (var topic : report.topics()) {
            for (var partition : topic.getPartitionsList()) {
                partition
                        .getMissingList()
                        .forEach(range -> lines.append("\nmissing: ")
                                .append("%s-%s, offsets %s to %s: %s"
                                        .formatted(
                                                topic.getName(),
                                                partition.getPartition(),
                                                range.getStartOffset(),
                                                range.getEndOffset() - 1,
                                                cause(range))));
            }
            if (topic.getMissingDelayedJobs() > 0) {
                lines.append("\nmissing: ")
                        .append(topic.getName())
                        .append(", ")
                        .append(Quantities.count(topic.getMissingDelayedJobs(), "delayed job"));
            }
        }
        return lines.toString();
    }

    private static String cause(MissingRange range) {
        return words(range.getCause(), "MISSING_CAUSE_");
    }

    private static long count(RestoreReport report, RestoreState state) {
        return report.topics().stream()
                .filter(topic -> topic.getState() == state)
                .count();
    }

    private static String state(RestoredTopic topic) {
        return words(topic.getState(), "RESTORE_STATE_");
    }

    private static String words(Enum<?> value, String prefix) {
        return value.name().replace(prefix, "").replace('_', ' ').toLowerCase(Locale.ROOT);
    }

    private static Optional<String> time(RestoreOverview overview) {
        return overview.hasCheckpointTime()
                ? Optional.of(ProtoTimes.instant(overview.getCheckpointTime()).toString())
                : Optional.empty();
    }

    private static Optional<String> latest(List<RestoredPartition> partitions) {
        return partitions.stream()
                .filter(RestoredPartition::hasLatestTime)
                .map(one -> ProtoTimes.instant(one.getLatestTime()))
                .max(Instant::compareTo)
                .map(Instant::toString);
    }

    private static String notes(Stream<String> notes) {
        return notes.map(note -> "\nnote: " + ErrorLines.oneLine(note)).collect(Collectors.joining());
    }
}
