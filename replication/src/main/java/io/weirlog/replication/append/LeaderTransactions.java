package io.weirlog.replication.append;

import io.weirlog.common.Backoff;
import io.weirlog.log.ProducerAdmission;
import io.weirlog.log.SequenceCheckResult;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.execution.ReplicationClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Admits transactional batches and markers to a partition that this broker leads.
///
/// A batch whose transaction is already open in this partition is appended like any other. A batch that would begin a
/// transaction is held until its [InTransaction.Gate] confirms that the transaction is open (KIP-890). The producer's
/// later batches queue behind it:
///
/// ```
/// held -> asked -> open: the held batches of that producer epoch are appended
///   ^       |  --> not open, or fenced: those batches are refused
///   |       |
///   +-------+ the gate gave no definite answer, or a marker has arrived that may have ended the transaction since
/// ```
///
/// A batch of an open transaction waits in the same way if its [InTransaction.Gate#claim] is not the confirmed one.
///
/// Only the partition's owner may call this class.
public final class LeaderTransactions {
    private static final int HELD_MAX = 10_000;
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final Backoff BACKOFF = new Backoff(50, 1_000);

    private final ReplicationClock clock;
    private final Executor inRole;
    private final Consumer<List<AppendCommand>> appends;
    private final Map<Long, Line> lines = new HashMap<>();
    /// The confirmed transactional ids, by producer id. Each is kept until its transaction's marker arrives.
    private final Map<Long, String> claims = new HashMap<>();

    private int held;

    /// One answer of the gate covers all held batches of a producer with the same epoch and transactional id.
    private record Subject(short epoch, Optional<String> claim) {
        static Subject of(AppendCommand command) {
            return new Subject(header(command).producerEpoch(), claimOf(command));
        }
    }

    /// The batches of one producer, in their order.
    private static final class Line {
        final long producerId;
        ArrayDeque<AppendCommand> batches = new ArrayDeque<>();
        /// How often the gate was asked: only the latest answer counts.
        int questions;
        /// Whether the latest answer is still to come.
        boolean asking;
        /// When to ask the gate again if no final answer has arrived.
        long againNanos;
        int retries;
        AppendRefusal.TransactionUnconfirmed unsure =
                new AppendRefusal.TransactionUnconfirmed("the transaction's coordinator has not answered yet");

        Line(long producerId) {
            this.producerId = producerId;
        }
    }

    /// @param inRole runs a task on the owner's thread if this broker still leads in the same epoch
    /// @param appends receives released batches, and treats them as new appends
    public LeaderTransactions(ReplicationClock clock, Executor inRole, Consumer<List<AppendCommand>> appends) {
        this.clock = clock;
        this.inRole = inRole;
        this.appends = appends;
    }

    /// Admits, holds or refuses a transactional batch or a marker.
    ///
    /// @param obstacle why nothing can be written now
    public void admit(
            AppendCommand command,
            InTransaction transaction,
            AppendPlan plan,
            ProducerAdmission admission,
            Optional<AppendRefusal> obstacle) {
        switch (transaction) {
            case MarkerAppend marker -> {
                plan.admit(command, marker, admission, obstacle);
                claims.remove(marker.marker().producerId());
                askAnew(marker);
            }
            case InTransaction.Part _ -> {
                var line = lines.get(header(command).producerId());
                if (line != null) {
                    hold(command, line);
                } else if (obstacle.isEmpty() && hasUnconfirmedClaim(command, admission)) {
                    hold(command, new Line(header(command).producerId()));
                } else if (!begins(command, admission)) {
                    plan.admit(command, admission, obstacle);
                } else if (obstacle.isPresent()) {
                    command.refuse(obstacle.get());
                } else if (!admission.hasRoomForTransactions()) {
                    command.refuse(new AppendRefusal.Overloaded("open transactions in a partition"));
                } else {
                    hold(command, new Line(header(command).producerId()));
                }
            }
        }
    }

    private static RecordBatch header(AppendCommand command) {
        return RecordBatch.of(command.batch().buffer());
    }

    private static Optional<String> claimOf(AppendCommand command) {
        return command.transaction().orElseThrow() instanceof InTransaction.Part(var gate)
                ? gate.claim()
                : Optional.empty();
    }

    /// Returns true for a batch in an open transaction that names another transactional id than the confirmed one. That
    /// includes the first such batch that a new leader gets.
    private boolean hasUnconfirmedClaim(AppendCommand command, ProducerAdmission admission) {
        var claim = claimOf(command);
        return claim.isPresent()
                && !claim.get().equals(claims.get(header(command).producerId()))
                && admission.isInOpenTransaction(command.batch().buffer());
    }

    /// Returns whether the batch would be the first of its transaction in this partition. It may arrive before the
    /// previous transaction's marker.
    private static boolean begins(AppendCommand command, ProducerAdmission admission) {
        var batch = command.batch().buffer();
        return !admission.isInOpenTransaction(batch)
                && switch (command.verdict(admission)) {
                    case SequenceCheckResult.Accepted _, SequenceCheckResult.OutsideTransaction _ -> true;
                    case SequenceCheckResult.Duplicate _,
                            SequenceCheckResult.OldDuplicate _,
                            SequenceCheckResult.OutOfOrder _,
                            SequenceCheckResult.UnknownProducer _,
                            SequenceCheckResult.Fenced _ -> false;
                };
    }

    private void hold(AppendCommand command, Line line) {
        if (held >= HELD_MAX) {
            command.refuse(new AppendRefusal.Overloaded("batches that wait for their transactions to be confirmed"));
            return;
        }
        held++;
        line.batches.add(command);
        if (line.batches.size() == 1) {
            lines.put(line.producerId, line);
            ask(line);
        }
    }

    /// Asks the gate again after a marker, because an answer in flight may describe the transaction that the marker
    /// ended. If each transaction bumps the epoch, a marker carries the next transaction's epoch and does not end
    /// it.
    private void askAnew(MarkerAppend marker) {
        var line = lines.get(marker.marker().producerId());
        if (line == null) {
            return;
        }
        var endsNothingInIt = marker.epochRises()
                && marker.marker().producerEpoch()
                        <= header(line.batches.getFirst()).producerEpoch();
        if (!line.asking || !endsNothingInIt) {
            ask(line);
        }
    }

    private void ask(Line line) {
        var question = ++line.questions;
        line.asking = true;
        line.againNanos = clock.nanoTime() + ANSWER_NANOS_MAX;
        var _ = gate(line.batches.getFirst())
                .handle((refusal, failure) -> failure == null
                        ? refusal
                        : Optional.<AppendRefusal>of(new AppendRefusal.TransactionUnconfirmed(failure.toString())))
                .thenAccept(refusal -> inRole.execute(() -> answered(line, question, refusal)));
    }

    private static CompletableFuture<Optional<AppendRefusal>> gate(AppendCommand command) {
        try {
            return command.transaction().orElseThrow() instanceof InTransaction.Part(var gate)
                    ? gate.ask()
                    : CompletableFuture.completedFuture(Optional.empty());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void answered(Line line, int question, Optional<AppendRefusal> refusal) {
        if (question != line.questions || line.batches.isEmpty()) {
            return;
        }
        if (refusal.isPresent() && refusal.get() instanceof AppendRefusal.TransactionUnconfirmed unsure) {
            line.unsure = unsure;
            line.asking = false;
            line.againNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BACKOFF.millis(line.retries++));
            return;
        }
        var batches = take(line);
        var subject = Subject.of(batches.getFirst());
        if (refusal.isEmpty()) {
            subject.claim().ifPresent(claim -> claims.put(line.producerId, claim));
        }
        List<AppendCommand> next = new ArrayList<>(batches.size());
        for (var command : batches) {
            if (!Subject.of(command).equals(subject)) {
                next.add(command); // This batch belongs to another transaction, and needs its own confirmation.
            } else if (refusal.isPresent()) {
                command.refuse(refusal.get());
            } else {
                next.add(command.confirmed());
            }
        }
        if (!next.isEmpty()) {
            appends.accept(next);
        }
    }

    /// Removes the line and returns its batches.
    private ArrayDeque<AppendCommand> take(Line line) {
        var batches = line.batches;
        line.batches = new ArrayDeque<>();
        held -= batches.size();
        lines.remove(line.producerId);
        return batches;
    }

    public boolean isEmpty() {
        return lines.isEmpty();
    }

    /// Refuses batches that are past their deadline, and repeats gate requests that are due.
    public void expire(long nowNanos) {
        for (var line : List.copyOf(lines.values())) {
            var asked = Subject.of(line.batches.getFirst());
            line.batches.removeIf(command -> {
                var over = command.deadlineNanos() - nowNanos <= 0;
                if (over) {
                    held--;
                    command.refuse(line.unsure);
                }
                return over;
            });
            if (line.batches.isEmpty()) {
                lines.remove(line.producerId);
            } else if (line.againNanos - nowNanos <= 0
                    || !Subject.of(line.batches.getFirst()).equals(asked)) {
                ask(line);
            }
        }
    }

    /// Refuses all held batches when the leadership ends. None of them was appended.
    public void end(AppendRefusal refusal) {
        for (var line : List.copyOf(lines.values())) {
            take(line).forEach(command -> command.refuse(refusal));
        }
    }
}
