package io.weirlog.cli.trash;

import com.google.gson.JsonObject;
import io.weirlog.cli.archive.RestoreCommand;
import io.weirlog.cli.archive.RestoreOutput;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.Trash;
import io.weirlog.client.TrashRestore;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.ShellCommand;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoredPartition;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restore a deleted topic, or the deleted records of a topic, with the positions of groups and queues.",
            "Shows the plan, asks for confirmation, and reports progress. Repeat the command to continue"
                    + " an interrupted restore."
        })
final class TrashRestoreCommand extends RestoreCommand {
    @Parameters(
            paramLabel = "TOPIC",
            description =
                    "A topic's name, or the id of an entry in the trash. A name" + " selects the topic's newest entry.")
    private String topic = "";

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "The name of the new topic; default: the old name if it is free, or else TOPIC.restored.")
    private Optional<String> newName = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Replace a config of the new topic, such as retention.ms=-1; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--accept-loss",
            description = "Restore what is left even if some records left the trash early, are damaged, or are only"
                    + " on an absent broker. The restored topic lacks those records.")
    private boolean acceptLoss;

    @Option(names = "--without-offsets", description = "Do not restore the positions of groups and queues.")
    private boolean withoutOffsets;

    @Option(
            names = "--keep-source-configs",
            description = "Leave the configs of the original topic as they are. Without this option, if a change of"
                    + " configs deleted the records and the topic still exists, the restore undoes that"
                    + " change.")
    private boolean keepSourceConfigs;

    @Option(
            names = "--routine",
            description = "Also restore the jobs that retention.queue has deleted, whether they ran or were skipped,"
                    + " and the records that a mirror has deleted.")
    private boolean routine;

    @Override
    public Integer call() throws CommandFailed {
        if (topic.isEmpty()) {
            throw usageError("TOPIC cannot be empty");
        }
        try (var client = bootstrap.client()) {
            var trash = routine ? client.trash().withRoutine() : client.trash();
            var list = trash.list(topic);
            var entry = list.getEntriesCount() == 0 ? unlisted(client) : choose(client, list);
            // The id keeps a later deletion under the same name from changing what was confirmed.
            var restore = new TrashRestore(
                    entry.getId(),
                    newName,
                    !withoutOffsets,
                    Converters.plainConfigs(configs),
                    acceptLoss,
                    keepSourceConfigs);
            try {
                return restoreFrom(new Entry(trash, entry, restore, timeout));
            } catch (WeirlogException e) {
                if (list.getEntriesCount() > 0 || e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                    throw e;
                }
                throw new CommandFailed(
                        TrashEntries.none(list, topic)
                                + TrashEntries.absence(client, list)
                                        .map(text -> "; " + text)
                                        .orElse("")
                                + TrashEntries.omission(list)
                                        .map(text -> "; " + text)
                                        .orElse(""),
                        e);
            }
        }
    }

    /// The list omits deleted records that only the archive has, so the plan must look for them.
    private TrashEntry unlisted(WeirlogClient client) {
        var entry = TrashEntry.newBuilder().setTopic(topic).setKind(TrashKind.TRASH_KIND_RECORDS);
        try {
            return entry.setId(client.admin().describeTopic(topic).id().toString())
                    .build();
        } catch (WeirlogException e) {
            return entry.setId(topic).build(); // It is an id, or the plan reports what is wrong with it.
        }
    }

    private TrashEntry choose(WeirlogClient client, ListTrashResponse list) {
        var entries = list.getEntriesList();
        var chosen = entries.stream()
                .filter(entry -> !entry.getRestoringAs().isEmpty())
                .findFirst()
                .orElse(entries.getFirst());
        if (entries.size() > 1) {
            streams()
                    .report("the trash has %s entries of %s, and this is %s: `%s` shows their ids"
                            .formatted(
                                    entries.size(),
                                    topic,
                                    chosen.getId(),
                                    ShellCommand.format("weirlog trash list %s", topic)));
        }
        TrashEntries.absence(client, list).ifPresent(streams()::report);
        return chosen;
    }

    private record Entry(Trash trash, TrashEntry entry, TrashRestore request, Duration timeout) implements Source {
        @Override
        public RestoreReport plan() {
            return trash.plan(request, timeout);
        }

        @Override
        public boolean holds(RestoreReport plan) {
            return facts(plan).equals(facts(plan()));
        }

        /// Leaves out the figures that retention and running readers change.
        private static List<Object> facts(RestoreReport plan) {
            var topic = plan.topics().getFirst();
            var missing = topic.getPartitionsList().stream().map(RestoredPartition::getMissingList);
            var notes = plan.notes().stream().map(note -> note.replaceAll("[0-9][0-9,]*", ""));
            return List.of(topic.getName(), topic.getState(), missing.toList(), notes.toList());
        }

        @Override
        public RestoreReport restore(RestoreReport plan, Consumer<RestoreProgress> progress) {
            return trash.restore(request.as(plan.topics().getFirst().getName()), timeout, progress);
        }

        @Override
        public String text(RestoreReport plan) {
            return (entry.getKind() == TrashKind.TRASH_KIND_TOPIC ? "deleted topic " : "deleted records of topic ")
                    + entry.getTopic() + ", id " + entry.getId() + "\n\n" + RestoreOutput.topics(plan, "");
        }

        @Override
        public JsonObject json(RestoreReport report) {
            return RestoreOutput.withTopics(Json.object("entry", TrashEntries.COLUMNS.object(entry)), report);
        }
    }
}
