package io.weirlog.cli.migrate;

import io.weirlog.cli.support.ErrorLines;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceException;
import io.weirlog.server.request.ProblemException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// The progress of one topic. Not thread-safe.
final class TopicMigration {
    private final TopicPlan plan;
    private final List<Future<Moved>> underWay = new ArrayList<>();
    private final List<Moved> done = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private OptionalLong diskBytes = OptionalLong.empty();
    private boolean open;
    private Optional<String> problem = Optional.empty();

    /// The result of copying a partition.
    ///
    /// @param copied the number of copied offsets
    /// @param compared the number of compared records
    /// @param end the copy's log end offset
    record Moved(long copied, long compared, long end) {}

    /// One step of the move. If it fails, only this topic fails.
    interface Step {
        void run() throws MigrationFailed;
    }

    TopicMigration(TopicPlan plan) {
        this.plan = plan;
        switch (plan.copy()) {
            case TopicPlan.Copy.Missing _, TopicPlan.Copy.Begun _ -> {}
            case TopicPlan.Copy.Open(var moved) when moved -> open = true;
            case TopicPlan.Copy.Open _ ->
                problem = Optional.of(
                        "Weirlog has a topic of that name without a record of a migration, and leaves it unchanged. It"
                                + " may be in use, or an earlier version may have moved it: exclude it with --topic");
            case TopicPlan.Copy.Unknown(var why) -> problem = Optional.of(why);
        }
    }

    TopicPlan plan() {
        return plan;
    }

    /// Whether the topic is neither finished nor failed.
    boolean goesOn() {
        return problem.isEmpty() && !open;
    }

    /// Runs a step, unless the topic is finished or has failed.
    void then(Step step) {
        if (goesOn()) {
            attempt(step);
        }
    }

    /// Whether an earlier run has opened the topic.
    boolean wasMoved() {
        return plan.copy() instanceof TopicPlan.Copy.Open(var moved) && moved;
    }

    /// Runs a step in any state.
    void attempt(Step step) {
        try {
            step.run();
        } catch (MigrationFailed | WeirlogException | SourceException | ProblemException e) {
            failed(e);
        }
    }

    void failed(Throwable failure) {
        var text = switch (failure) {
            case MigrationFailed _, WeirlogException _, ProblemException _, SourceException _ ->
                String.valueOf(failure.getMessage());
            case OutOfMemoryError _ -> ErrorLines.describe(failure);
            default -> "unexpected " + failure;
        };
        if (problem.isEmpty()) {
            problem = Optional.of(text);
        } else if (wasMoved()) {
            note(text);
        }
    }

    void began(Future<Moved> partition) {
        underWay.add(partition);
    }

    void await() throws InterruptedException {
        for (var partition : underWay) {
            try {
                done.add(partition.get());
            } catch (ExecutionException e) {
                failed(Optional.ofNullable(e.getCause()).orElse(e));
            }
        }
    }

    /// Returns the log end offsets of the copy, by partition. It has all partitions unless the topic has failed.
    List<Long> ends() {
        return done.stream().map(Moved::end).toList();
    }

    void needs(long bytes) {
        diskBytes = OptionalLong.of(bytes);
    }

    void note(String note) {
        notes.add(note);
    }

    DryRunResult forecast() {
        return new DryRunResult(plan, List.copyOf(notes), problem, diskBytes);
    }

    void opened() {
        open = true;
    }

    private MigrationResult.State state() {
        if (problem.isPresent()) {
            return open ? MigrationResult.State.INCOMPLETE : MigrationResult.State.FAILED;
        }
        return open ? MigrationResult.State.OPEN : MigrationResult.State.COPIED;
    }

    MigrationResult.Topic outcome() {
        return new MigrationResult.Topic(
                plan.name(),
                plan.topic().partitions(),
                done.stream().mapToLong(Moved::copied).sum(),
                done.stream().mapToLong(Moved::compared).sum(),
                state(),
                problem,
                List.copyOf(notes));
    }
}
