package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.ListBackupsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the clusters' backups and the deleted topics that can be restored.")
final class ArchiveListCommand extends ClientCommand {
    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var list = client.backups().list();
            print(() -> text(list), () -> json(list));
        }
        return ExitCode.OK;
    }

    private static String text(ListBackupsResponse list) {
        var backups = new TextTable("BACKUP", "CHECKPOINT", "CLUSTER", "ADOPTED BY", "USED BY");
        list.getBackupsList()
                .forEach(one -> backups.row(
                        one.getName(),
                        ProtoTimes.instant(one.getCheckpointTime()),
                        one.getOwn() ? "this one" : "another",
                        one.getSuccessor().isEmpty() ? "-" : one.getSuccessor(),
                        one.getUsedByCount() == 0 ? "-" : String.join(",", one.getUsedByList())));
        var topics = new TextTable("DELETED TOPIC", "ID", "PARTITIONS", "BYTES");
        list.getDeletedTopicsList()
                .forEach(one -> topics.row(
                        one.getName(), one.getId(), one.getPartitions(), Quantities.number(one.getSizeBytes())));
        return (list.getBackupsCount() == 0 ? "no checkpoint yet" : backups) + "\n\n"
                + (list.getDeletedTopicsCount() == 0 ? "no deleted topic" : topics);
    }

    private static JsonObject json(ListBackupsResponse list) {
        var json = Json.object("backups", Json.array(list.getBackupsList(), backup -> {
            var one = Json.object("name", backup.getName());
            one.addProperty(
                    "checkpoint_time",
                    ProtoTimes.instant(backup.getCheckpointTime()).toString());
            one.addProperty("own", backup.getOwn());
            one.addProperty("successor", backup.getSuccessor());
            one.add("used_by", Json.array(backup.getUsedByList(), JsonPrimitive::new));
            return one;
        }));
        json.add("deleted_topics", Json.array(list.getDeletedTopicsList(), topic -> {
            var one = Json.object("name", topic.getName());
            one.addProperty("id", topic.getId());
            one.addProperty("partitions", topic.getPartitions());
            one.addProperty("size_bytes", topic.getSizeBytes());
            return one;
        }));
        return json;
    }
}
