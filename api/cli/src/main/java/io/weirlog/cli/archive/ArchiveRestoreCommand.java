package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.client.Calls;
import io.weirlog.client.RestoreReport;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreRequest;
import java.time.Duration;
import java.time.Instant;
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
            "Restore a deleted topic, an earlier state of a topic, or another cluster with its groups,"
                    + " queues and users.",
            "Shows the plan, asks for confirmation, and reports progress. Repeat the command to continue"
                    + " an interrupted restore."
        })
final class ArchiveRestoreCommand extends RestoreCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description = "A topic's name, a deleted topic's id, or __schemas. If you give --from and no topic,"
                    + " everything is restored.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description = "Another cluster's id, or the name of its backup as `weirlog archive list` shows it.")
    private Optional<String> backup = Optional.empty();

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description =
                    "Restore the topic under this name. The offsets of" + " groups and queues are then not restored.")
    private Optional<String> newName = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Use the last checkpoint that was written at or before this time, such as"
                    + " 2026-01-31T12:00:00Z or -2h.")
    private Optional<Instant> at = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Replace a config of each restored topic, such as retention.ms=-1; may be repeated.")
    private Map<String, String> configs = new TreeMap<>();

    @Option(
            names = "--accept-loss",
            description = "Give up the records of missing and damaged objects, and restore the rest.")
    private boolean acceptLoss;

    @Option(
            names = "--skip-reading",
            description = "Only check that the objects exist. That is faster, but does not find damage inside an"
                    + " object.")
    private boolean skipReading;

    @Option(
            names = "--newer-heads",
            description = "With --from: also restore the records that were uploaded after" + " the last checkpoint.")
    private boolean newerHeads;

    @Option(names = "--without-offsets", description = "Do not restore the positions of groups and queues.")
    private boolean withoutOffsets;

    @Option(names = "--without-schemas", description = "With --from: leave the schema registry out.")
    private boolean withoutSchemas;

    @Override
    public Integer call() throws CommandFailed {
        if (topic.isEmpty() && (backup.isEmpty() || newName.isPresent())) {
            throw usageError(
                    newName.isPresent() ? "--as needs a TOPIC" : "name a deleted TOPIC, or a cluster with --from");
        }
        // The contract reads an empty topic as the whole cluster.
        var empty = List.of(backup, topic, newName).indexOf(Optional.of(""));
        if (empty >= 0) {
            throw usageError("the name of a backup or a topic cannot be empty, but "
                    + List.of("--from", "TOPIC", "--as").get(empty) + " is");
        }
        var request = RestoreRequest.newBuilder()
                .setBackup(backup.orElse(""))
                .setTopic(topic.orElse(""))
                .setNewName(newName.orElse(""))
                .putAllConfigs(Converters.plainConfigs(configs))
                .setAcceptLoss(acceptLoss)
                .setSkipReading(skipReading)
                .setTakeNewerHeads(newerHeads)
                .setWithoutOffsets(withoutOffsets)
                .setWithoutSchemas(withoutSchemas);
        at.map(ProtoTimes::timestamp).ifPresent(request::setAt);
        try (var client = bootstrap.client()) {
            return restoreFrom(new Backup(client.calls(), request.build(), timeout));
        }
    }

    private record Backup(Calls calls, RestoreRequest request, Duration timeout) implements Source {
        @Override
        public RestoreReport plan() {
            var dry = request.toBuilder().setValidateOnly(true).build();
            return calls.restore(BackupServiceGrpc.getRestoreMethod(), dry, timeout, _ -> {});
        }

        @Override
        public RestoreReport restore(RestoreReport plan, Consumer<RestoreProgress> progress) {
            return calls.restore(BackupServiceGrpc.getRestoreMethod(), request, timeout, progress);
        }

        @Override
        public String text(RestoreReport plan) {
            return RestoreOutput.plan(plan);
        }

        @Override
        public JsonObject json(RestoreReport report) {
            return RestoreOutput.json(report);
        }
    }
}
