package io.weirlog.cli.migrate;

import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.SourceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// The progress of one topic. Not thread-safe.
final class TopicMigration {
    private final TopicPlan plan;
    private final List<Future<Moved>> underWay = new ArrayList<>();
    private final List<Moved> done = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private boolean open;
    private Optional<String> problem = Optional.empty();

    /// The result of copying a partition.
    ///
    /// @param copied the number of copied offsets
    /// @param compared the number of compared records
    /// @param end the copy's log end offset
    record Moved(int partition, long copied, long compared, long end) {}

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
                        "Weirlog has a topic of that name, which is not a copy and is left unchanged. Delete it, or"
                                + " exclude it with --topic");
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
            try {
                step.run();
            } catch (MigrationFailed | WeirlogException | SourceException e) {
                failed(e);
            }
        }
    }

    private void failed(Throwable failure) {
        if (problem.isEmpty()) {
            problem = Optional.of(
                    switch (failure) {
                        case MigrationFailed known -> String.valueOf(known.getMessage());
                        case WeirlogException known -> known.getMessage();
                        case SourceException known -> known.getMessage();
                        default -> "unexpected " + failure;
                    });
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

    /// Returns the log end offset of a partition's copy.
    long end(int partition) {
        return done.stream()
                .filter(moved -> moved.partition() == partition)
                .mapToLong(Moved::end)
                .findFirst()
                .orElse(0);
    }

    void note(String note) {
        notes.add(note);
    }

    DryRunResult forecast() {
        return new DryRunResult(plan, notes, problem);
    }

    void opened() {
        open = true;
    }

    MigrationResult.Topic outcome() {
        return new MigrationResult.Topic(
                plan.name(),
                plan.topic().partitions(),
                done.stream().mapToLong(Moved::copied).sum(),
                done.stream().mapToLong(Moved::compared).sum(),
                open
                        ? MigrationResult.State.OPEN
                        : problem.isPresent() ? MigrationResult.State.FAILED : MigrationResult.State.COPIED,
                problem,
                notes);
    }
}
