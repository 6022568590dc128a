package io.weirlog.cli.archive;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ReleaseBackupRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "release",
        description = {
            "Stop keeping a backup's objects for a cluster that is gone.",
            "When a cluster has restored from a backup, the backup's objects are kept for that cluster until you"
                    + " release them."
        })
final class ArchiveReleaseCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "A backup's name, or its cluster's id.")
    private String backup = "";

    @Parameters(
            index = "1",
            paramLabel = "USER",
            description = "The cluster that no longer exists, as `archive list` shows it under USED BY.")
    private String user = "";

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            confirmation.require(streams(), "Is the cluster of " + user + " gone for good?", "released");
            var request = ReleaseBackupRequest.newBuilder().setBackup(backup).setUser(user);
            var name = client.calls()
                    .call(BackupServiceGrpc.getReleaseBackupMethod(), request.build())
                    .getBackup();
            print(
                    () -> "released " + name + ": its objects are no longer kept for " + user,
                    () -> Json.object("released", name));
        }
        return ExitCode.OK;
    }
}
