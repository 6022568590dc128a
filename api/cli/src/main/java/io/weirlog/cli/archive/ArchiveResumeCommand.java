package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Calls;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.NewerHead;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "resume",
        description = {
            "Continue archiving in a new folder of the store, after this cluster's folder was taken over."
                    + " That happens when another cluster adopts this cluster's backup, or when another"
                    + " lineage of this cluster's metadata takes the folder.",
            "You can still restore from the former folder."
        })
final class ArchiveResumeCommand extends ClientCommand {
    /// The timeout is long, because the broker lists the objects of every archived partition.
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private static final String RECOVERY_IS_OPEN = "a recovery is open: see `weirlog recovery status`";

    @Option(
            names = "--newer-heads",
            description = "If another metadata lineage has taken the folder, take over the records that it has"
                    + " archived, and let the partitions continue after those records. This starts a cluster"
                    + " recovery.")
    private boolean newerHeads;

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    private boolean dryRun;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var request = ResumeArchiveRequest.newBuilder().setTakeNewerHeads(newerHeads);
            var resume = BackupServiceGrpc.getResumeArchiveMethod();
            var plan = client.calls()
                    .call(resume, request.clone().setValidateOnly(true).build(), TIMEOUT);
            if (dryRun) {
                print(() -> planText(plan), () -> json(plan));
                return ExitCode.OK;
            }
            var answer = plan;
            if (plan.getNeeded()) {
                planText(plan).lines().forEach(streams()::report);
                confirmation.require(streams(), "Take a new folder?", "changed");
                answer = withEarlierMove(plan, client.calls().call(resume, request.build(), TIMEOUT));
            }
            var result = withOpenRecovery(answer, client.calls());
            print(() -> result.getNeeded() ? resultText(result) : planText(result), () -> json(result));
        }
        return ExitCode.OK;
    }

    /// A retry after a lost answer finds nothing to do, but it finds the cluster in another folder than the plan did.
    private static ResumeArchiveResponse withEarlierMove(ResumeArchiveResponse plan, ResumeArchiveResponse result) {
        if (result.getNeeded() || result.getFormerFolder().equals(plan.getFormerFolder())) {
            return result;
        }
        return result.toBuilder()
                .setNeeded(true)
                .setFormerFolder(plan.getFormerFolder())
                .setFolder(result.getFormerFolder())
                .addNotes("an earlier request has moved the cluster, so the heads that it took are not counted here")
                .build();
    }

    /// An earlier attempt or command may have taken the heads, and so have opened the recovery.
    private ResumeArchiveResponse withOpenRecovery(ResumeArchiveResponse result, Calls calls) {
        if (!newerHeads || result.getTakenCount() > 0) {
            return result;
        }
        try {
            return calls.call(
                                    RecoveryServiceGrpc.getDescribeRecoveryMethod(),
                                    DescribeRecoveryRequest.getDefaultInstance())
                            .getOpen()
                    ? result.toBuilder().addNotes(RECOVERY_IS_OPEN).build()
                    : result;
        } catch (WeirlogException _) {
            // A change must not fail because the status cannot be read.
            return result;
        }
    }

    private String planText(ResumeArchiveResponse plan) {
        var lines = new StringJoiner("\n");
        lines.add(
                plan.getNeeded()
                        ? "this cluster would leave the folder " + plan.getFormerFolder()
                        : "this cluster owns the folder " + plan.getFormerFolder() + ": nothing changes");
        if (plan.getHeadCount() > 0) {
            lines.add(heads().table(plan.getHeadsList()));
        }
        if (plan.getOtherTopicsCount() > 0) {
            lines.add("only a restore brings the other history's records of "
                    + String.join(", ", plan.getOtherTopicsList()));
        }
        plan.getNotesList().forEach(note -> lines.add("note: " + note));
        return lines.toString();
    }

    private static String resultText(ResumeArchiveResponse result) {
        var text = "this cluster uploads to " + result.getFolder() + " now; the backup " + result.getFormerFolder()
                + " stays as it is"
                + result.getNotesList().stream().map(note -> "\nnote: " + note).collect(Collectors.joining());
        return result.getTakenCount() == 0
                ? text
                : text + "\ntook " + result.getTakenCount() + " of "
                        + Quantities.count(result.getHeadCount(), "newer head")
                        + "; " + RECOVERY_IS_OPEN;
    }

    private Columns<NewerHead> heads() {
        var refusal = newerHeads ? "no: the logs may differ" : "only with --newer-heads";
        return new Columns<NewerHead>()
                .column("TOPIC", "topic", NewerHead::getTopic)
                .column("PARTITION", "partition", NewerHead::getPartition)
                .column("OWN END", "own_end_offset", NewerHead::getOwnEndOffset)
                .column("NEWER START", "start_offset", NewerHead::getStartOffset)
                .column("NEWER END", "end_offset", NewerHead::getEndOffset)
                .column("TAKEN", "taken", NewerHead::getTaken, taken -> taken ? "yes" : refusal);
    }

    private JsonObject json(ResumeArchiveResponse result) {
        var json = Json.object("former_folder", result.getFormerFolder());
        json.addProperty("folder", result.getFolder());
        json.addProperty("needed", result.getNeeded());
        json.addProperty("head_count", result.getHeadCount());
        json.addProperty("taken_count", result.getTakenCount());
        json.add("heads", heads().array(result.getHeadsList()));
        json.add("other_topics", Json.array(result.getOtherTopicsList(), JsonPrimitive::new));
        json.add("notes", Json.strings(result.getNotesList()));
        return json;
    }
}
