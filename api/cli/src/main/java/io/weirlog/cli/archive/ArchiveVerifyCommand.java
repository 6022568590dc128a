package io.weirlog.cli.archive;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Progress;
import io.weirlog.client.Calls;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.restore.ArchivedBatches;
import io.weirlog.server.restore.BackupFinding;
import io.weirlog.server.restore.BackupVerification;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.FlushArchiveRequest;
import io.weirlog.v1.RepairArchiveRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Read a backup from its store, and name each missing or damaged object.",
            "Needs no cluster, except with --repair. Exits with 1 if a problem remains."
        })
final class ArchiveVerifyCommand extends ClientCommand {
    private static final int REQUEST_OFFSETS_MAX = 1_000;
    private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(10);

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "Only this topic, or the deleted topic with this id.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description = "The backup to read if the store has several. Give the backup's name or its cluster's id.")
    private String backup = "";

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Use the last checkpoint that was written at or before this time, such as"
                    + " 2026-01-31T12:00:00Z or -2h.")
    private Optional<Instant> at = Optional.empty();

    @Option(
            names = "--skip-reading",
            description = "Only compare the backup with the store's list of objects, without reading them. This does"
                    + " not find damage inside an object.")
    private boolean skipReading;

    @Option(
            names = "--repair",
            description = "Verify the backup of the running cluster, and make the cluster upload lost records again.")
    private boolean repair;

    @Mixin
    private final StoreOptions options = new StoreOptions();

    @Override
    public Integer call() throws CommandFailed {
        if (repair && (!backup.isEmpty() || at.isPresent())) {
            throw usageError("--repair uses the cluster's newest checkpoint, so it excludes --from and --at");
        }
        var location = options.location();
        var failed = "cannot verify " + location.url() + ": ";
        try (var store = location.open()) {
            var report = repair ? verifyAndRepair(store) : verify(open(store, backup));
            print(() -> report.text(skipReading), report::json);
            if (report.remaining() > 0) {
                throw new CommandFailed("the backup is damaged, or is an unfinished copy" + advice(report));
            }
        } catch (ProblemException e) {
            throw new CommandFailed(failed + e.problem().getMessage(), e);
        } catch (IOException e) {
            throw new CommandFailed(failed + e.getMessage(), e);
        }
        return ExitCode.OK;
    }

    private String advice(VerifyReport report) {
        if (report.repairable().isEmpty()) {
            return "";
        }
        return repair
                ? "; bring the objects back, or see `weirlog archive repair --give-up`"
                : "; with --repair, its cluster uploads the records that its disks still have";
    }

    private BackupVerification open(ObjectStore store, String name) throws IOException {
        return new BackupVerification(
                store,
                new ArchivedBatches.Point(name, at),
                topic,
                skipReading ? ArchiveCheck.Depth.LISTING : ArchiveCheck.Depth.CONTENT);
    }

    private VerifyReport verify(BackupVerification verification) throws IOException {
        try (var progress = Progress.ofBytes(streams(), "verifying", verification.sizeBytes())) {
            var report = new VerifyReport(verification, progress, this::show);
            verification.run(report);
            return report;
        }
    }

    private void show(BackupFinding finding) {
        if (!output.json()) {
            // The finding replaces the progress bar, which is then drawn below it.
            streams().err().print(streams().terminal() && streams().shown() ? "\r\033[K" : "");
            streams().out().println(ErrorLines.oneLine(finding.text()));
            streams().out().flush();
        }
    }

    private VerifyReport verifyAndRepair(ObjectStore store) throws IOException, CommandFailed {
        try (var client = bootstrap.client()) {
            var folder = client.admin().describeArchive(Optional.empty()).getFolder();
            if (folder.isEmpty()) {
                throw new CommandFailed("the cluster has no archive: see `weirlog archive status`");
            }
            var report = verify(open(store, folder));
            var lost = report.repairable().stream()
                    .collect(Collectors.groupingBy(
                            BackupFinding.Records::partition, LinkedHashMap::new, Collectors.toList()));
            var asked = Optional.<String>empty();
            for (var partition : lost.values()) {
                asked = requestRepair(client.calls(), partition)
                        ? Optional.of(partition.getFirst().topic())
                        : asked;
            }
            if (asked.isPresent()) {
                // A restore sees the repairs only in a new checkpoint, which the flush of any topic writes.
                var flush = FlushArchiveRequest.newBuilder().setTopic(asked.get());
                var _ = client.calls()
                        .callOnce(BackupServiceGrpc.getFlushArchiveMethod(), flush.build(), FLUSH_TIMEOUT);
                report.repaired(countRepaired(open(store, folder), lost));
            }
            return report;
        }
    }

    /// Returns false if the cluster refuses, as it does for a topic that was deleted since the checkpoint.
    private boolean requestRepair(Calls calls, List<BackupFinding.Records> lost) {
        var request = RepairArchiveRequest.newBuilder()
                .setTopic(lost.getFirst().topic())
                .setPartition(lost.getFirst().partition().partition());
        var offsets = lost.stream().map(BackupFinding.Records::startOffset).distinct();
        try {
            for (var some :
                    offsets.gather(Gatherers.windowFixed(REQUEST_OFFSETS_MAX)).toList()) {
                ArchiveRepairCommand.awaitEnd(
                                calls,
                                request.clearOffsets().addAllOffsets(some).build())
                        .getProblemsList()
                        .forEach(streams()::report);
            }
            return true;
        } catch (WeirlogException e) {
            streams()
                    .report("cannot repair " + request.getTopic() + "-" + request.getPartition() + ": "
                            + e.getMessage());
            return false;
        }
    }

    /// Verifies the lost ranges again, because the given store may be another copy than the brokers have repaired.
    private long countRepaired(BackupVerification after, Map<TopicPartition, List<BackupFinding.Records>> lost)
            throws IOException {
        var repaired = new HashMap<TopicPartition, List<BackupFinding.Records>>();
        after.run(
                partition -> {
                    var records = lost.getOrDefault(partition, List.of());
                    repaired.put(partition, new ArrayList<>(records));
                    return records.stream().map(BackupFinding.Records::offsets).toList();
                },
                finding -> finding.records().filter(_ -> !finding.isWarning()).ifPresent(records -> {
                    streams().report("not repaired: " + finding.text());
                    Objects.requireNonNull(repaired.get(records.partition())).removeIf(records::overlaps);
                }));
        return repaired.values().stream().mapToLong(List::size).sum();
    }
}
