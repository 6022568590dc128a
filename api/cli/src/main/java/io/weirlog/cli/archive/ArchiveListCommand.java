package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.Backup;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.DeletedTopic;
import io.weirlog.v1.ListBackupsRequest;
import io.weirlog.v1.ListBackupsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List the clusters' backups and the deleted topics that can be restored.")
final class ArchiveListCommand extends ClientCommand {
    private static final Columns<Backup> BACKUPS = new Columns<Backup>()
            .column("BACKUP", "name", Backup::getName)
            .column("CHECKPOINT", "checkpoint_time", one -> ProtoTimes.instant(one.getCheckpointTime()))
            .column("CLUSTER", "own", Backup::getOwn, own -> own ? "this one" : "another")
            .column("ADOPTED BY", "successor", Backup::getSuccessor, Quantities::dashIfEmpty)
            .column("USED BY", "used_by", Backup::getUsedByList, ids -> ids.isEmpty() ? "-" : String.join(",", ids));

    private static final Columns<DeletedTopic> TOPICS = new Columns<DeletedTopic>()
            .column("DELETED TOPIC", "name", DeletedTopic::getName)
            .column("ID", "id", DeletedTopic::getId)
            .column("PARTITIONS", "partitions", DeletedTopic::getPartitions)
            .column("BYTES", "size_bytes", DeletedTopic::getSizeBytes, Quantities::number);

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var list = client.calls()
                    .call(BackupServiceGrpc.getListBackupsMethod(), ListBackupsRequest.getDefaultInstance());
            print(() -> text(list), () -> json(list));
        }
        return ExitCode.OK;
    }

    private static String text(ListBackupsResponse list) {
        return (list.getBackupsCount() == 0 ? "no checkpoint yet" : BACKUPS.table(list.getBackupsList())) + "\n\n"
                + (list.getDeletedTopicsCount() == 0 ? "no deleted topic" : TOPICS.table(list.getDeletedTopicsList()));
    }

    private static JsonObject json(ListBackupsResponse list) {
        var json = Json.object("backups", BACKUPS.array(list.getBackupsList()));
        json.add("deleted_topics", TOPICS.array(list.getDeletedTopicsList()));
        return json;
    }
}
