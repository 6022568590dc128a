package io.weirlog.cli.mirror;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.request.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Show a cluster's role, its recovery point, and the state of each copied topic.",
            "Exits with 1 if a topic or a subject is stopped, the rights of the clusters differ, the recovery point is missing or too old, or a demotion or a promotion is unfinished."
        })
final class MirrorStatusCommand extends ClientCommand {
    private static final Columns<MirrorStatus.Topic> TOPICS = new Columns<MirrorStatus.Topic>()
            .column("TOPIC", "name", MirrorStatus.Topic::name)
            .column("STATE", "state", MirrorStatus.Topic::state)
            .column("REASON", "reason", MirrorStatus.Topic::reason, Quantities::dashIfEmpty)
            .jsonOnly("missed_offsets", MirrorStatus.Topic::missedOffsets);

    private static final Columns<MirrorStatus> FIELDS = new Columns<MirrorStatus>()
            .jsonOnly("role", MirrorStatus::role)
            .jsonOnly("recovery_point", MirrorStatus::recoveryPoint)
            .jsonOnly("topics", status -> TOPICS.array(status.topics()))
            .jsonOnly("problems", MirrorStatus::problems)
            .jsonOnly("notes", MirrorStatus::notes);

    @Option(
            names = "--max-lag",
            paramLabel = "DURATION",
            description = "How old the recovery point may be; default 1m.")
    private Duration lagMax = Duration.ofMinutes(1);

    @Override
    public Integer call() throws CommandFailed {
        if (!lagMax.isPositive()) {
            throw usageError("--max-lag must be positive");
        }
        MirrorStatus status;
        try (var client = bootstrap.siteClient(UnaryOperator.identity())) {
            status = MirrorStatus.read(reached(client), lagMax);
        } catch (ProblemException e) {
            throw new CommandFailed(e.problem().getMessage(), e);
        }
        print(() -> text(status), () -> FIELDS.object(status));
        streams().out().flush();
        status.notes().forEach(note -> streams().report("note: " + note));
        status.problems().forEach(streams()::report);
        return status.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /// Makes a first call through the library, whose errors explain a wrong address, TLS and a missing login.
    static Site reached(WeirlogClient client) {
        var _ = client.admin().describeCluster();
        return new Site(client);
    }

    private static String text(MirrorStatus status) {
        var text = "role: " + status.role();
        if (!status.role().equals("primary")) {
            text += "\nrecovery point: "
                    + status.recoveryPoint().map(MirrorStatusCommand::withAge).orElse("none");
        }
        return status.topics().isEmpty() ? text : text + "\n\n" + TOPICS.table(status.topics());
    }

    private static String withAge(Instant point) {
        var age = Duration.between(point, Instant.now());
        return point.truncatedTo(ChronoUnit.SECONDS) + " (" + FindingTexts.time(age.isNegative() ? Duration.ZERO : age)
                + " ago)";
    }
}
