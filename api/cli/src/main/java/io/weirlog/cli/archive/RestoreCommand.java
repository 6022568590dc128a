package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.LiveLine;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.RestoreProgress;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that shows the plan of a restore, asks, and reports the progress and the result.
public abstract class RestoreCommand extends ClientCommand {
    private static final Duration REPORT_AGAIN = Duration.ofSeconds(5);

    @Option(names = "--dry-run", description = "Only show the plan.")
    private boolean dryRun;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Stop the restore after this time; default 24h.")
    protected Duration timeout = Duration.ofDays(1);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    private long nextReportNanos = System.nanoTime();

    /// The parts of a restore that depend on where its records are.
    protected interface Source {
        RestoreReport plan();

        /// Whether a plan is still true after the user has taken time to read it.
        default boolean holds(RestoreReport plan) {
            return true;
        }

        RestoreReport restore(RestoreReport plan, Consumer<RestoreProgress> progress);

        String text(RestoreReport plan);

        JsonObject json(RestoreReport report);
    }

    /// Returns the exit code.
    protected final int restoreFrom(Source source) throws CommandFailed {
        var plan = source.plan();
        if (dryRun || !RestoreOutput.hasWork(plan)) {
            return finish(source, plan, source.text(plan) + (dryRun ? "" : "\n\nnothing was changed"));
        }
        if (!output.json()) {
            print(() -> source.text(plan) + "\n", () -> source.json(plan));
            streams().out().flush();
        }
        plan.problems().forEach(streams()::report);
        confirmation.require(streams(), "Restore?", "restored");
        if (!confirmation.isGiven() && !source.holds(plan)) {
            streams().report("nothing was done, because the cluster has changed since the plan");
            return restoreFrom(source);
        }
        var result = restore(source, plan);
        return finish(source, result, RestoreOutput.result(result, plan));
    }

    private RestoreReport restore(Source source, RestoreReport plan) throws CommandFailed {
        try (var line = new LiveLine(streams())) {
            return source.restore(plan, progress -> {
                long nowNanos = System.nanoTime();
                line.tell(nowNanos, () -> RestoreOutput.line(progress));
                if (!streams().terminal() && !output.json() && nowNanos - nextReportNanos >= 0) {
                    nextReportNanos = nowNanos + REPORT_AGAIN.toNanos();
                    streams().err().println(RestoreOutput.line(progress));
                }
            });
        } catch (WeirlogException e) {
            throw new CommandFailed(ErrorLines.describe(e) + "; repeat the command to continue", e);
        }
    }

    private int finish(Source source, RestoreReport report, String text) {
        print(() -> text, () -> source.json(report));
        streams().out().flush();
        report.problems().forEach(streams()::report);
        return report.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
