package io.weirlog.cli.archive;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.CheckpointList;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.BackupCheckpoint;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ListBackupsRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "checkpoints",
        description = {
            "List the times to which a backup can be restored.",
            "With --archive, the command reads the store directly and needs no cluster."
        })
final class ArchiveCheckpointsCommand extends ClientCommand {
    private static final Columns<BackupCheckpoint> COLUMNS = new Columns<BackupCheckpoint>()
            .column("CHECKPOINT", "time", one -> ProtoTimes.instant(one.getTime()))
            .column(
                    "FOLLOWED BY",
                    "followed_by",
                    one -> Optional.of(one.getReason()).filter(why -> !why.isEmpty()));

    @Option(names = "--from", paramLabel = "BACKUP", description = "Another cluster's id, or the name of its backup.")
    private Optional<String> backup = Optional.empty();

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Override
    public Integer call() throws CommandFailed, IOException {
        var checkpoints = checkpoints();
        print(
                () -> checkpoints.isEmpty() ? "no checkpoint yet" : COLUMNS.table(checkpoints),
                () -> Json.object("checkpoints", COLUMNS.array(checkpoints)));
        return ExitCode.OK;
    }

    private List<BackupCheckpoint> checkpoints() throws CommandFailed, IOException {
        if (!store.hasUrl()) {
            try (var client = bootstrap.client()) {
                var request = ListBackupsRequest.newBuilder().setCheckpointsOf(backup.orElse(""));
                return client.calls()
                        .call(BackupServiceGrpc.getListBackupsMethod(), request.build())
                        .getCheckpointsList();
            }
        }
        try (var opened = store.open()) {
            return CheckpointList.of(opened, backup.orElse(""));
        } catch (ProblemException e) {
            throw new CommandFailed(e.problem().getMessage(), e);
        }
    }
}
