package io.weirlog.cli.archive;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.v1.AdoptBackupRequest;
import io.weirlog.v1.BackupServiceGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "adopt",
        description = {
            "Take over the backup of a former cluster that is gone. This cluster then deletes the"
                    + " backup's objects, except the objects that this cluster uses itself.",
            "The former cluster can no longer upload to the backup. You can still restore from the backup"
                    + " for the time that archive.keep.ms specifies."
        })
final class ArchiveAdoptCommand extends ClientCommand {
    @Parameters(paramLabel = "BACKUP", description = "A backup's name, or its cluster's id.")
    private String backup = "";

    @Option(
            names = "--force",
            description = "Adopt the backup even if the former cluster seems to be running, a third cluster has"
                    + " restored from the backup, or this cluster has not finished its restore.")
    private boolean force;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var request = AdoptBackupRequest.newBuilder().setBackup(backup).setForce(force);
            var adopt = BackupServiceGrpc.getAdoptBackupMethod();
            var plan = client.calls()
                    .call(adopt, request.clone().setValidateOnly(true).build());
            if (plan.getLostTopicCount() > 0) {
                streams()
                        .report("this deletes the records of " + Quantities.count(plan.getLostTopicCount(), "topic")
                                + " that this cluster has not restored: "
                                + String.join(", ", plan.getLostTopicsList()));
            }
            plan.getWarningsList().forEach(streams()::report);
            confirmation.require(streams(), "Is the cluster of " + plan.getBackup() + " gone for good?", "adopted");
            client.calls().call(adopt, request.setBackup(plan.getBackup()).build());
            print(
                    () -> "adopted " + plan.getBackup() + ": this cluster will delete its unused objects",
                    () -> Json.object("adopted", plan.getBackup()));
        }
        return ExitCode.OK;
    }
}
