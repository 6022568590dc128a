package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Hands each ending transaction to the marker writer once. The next coordinator hands it out again if its markers are
/// not all written.
final class Endings {
    /// New Writes to a partition are refused once this many are overdue, waiting for their marker there.
    static final int OVERDUE_WRITES_MAX = 8;
    /// Once this many Writes are overdue in total, a single overdue Write blocks new ones to its partition.
    static final int OVERDUE_WRITES_TOGETHER_MAX = 64;
    /// How long the completion of a Write waits for another record, so that it needs no sync of its own.
    static final long POSTPONE_MILLIS = 1_000;

    private final TransactionStore store;
    private final Transitions transitions;
    private final CommitPause pause = new CommitPause();
    private final NavigableMap<TransactionalId, EndedTransaction> known = new TreeMap<>();
    private final NavigableSet<TransactionalId> toHandOut = new TreeSet<>();
    private Optional<RequestNumber> taker = Optional.empty();
    /// The partitions that lack a marker after several attempts. Both maps are for lookups only.
    private final Map<TransactionalId, NavigableSet<TopicPartition>> overdue = new HashMap<>();
    private final Map<TopicPartition, Integer> overdueWrites = new HashMap<>();
    private int overdueWritesTogether;
    /// The writers whose markers are written, and whose state does not say so yet.
    private final List<TransactionalId> postponed = new ArrayList<>();
    private long postponedUntilMillis;

    Endings(TransactionStore store, Transitions transitions) {
        this.store = store;
        this.transitions = transitions;
    }

    void changed(TransactionalId id, Optional<TransactionState> state) {
        var end = state.filter(one -> one.phase() instanceof Phase.Ending).flatMap(TransactionState::last);
        if (end.isEmpty()) {
            known.remove(id);
            pause.ended(id);
            toHandOut.remove(id);
            count(id, overdue.remove(id), -1);
        } else if (!end.get().equals(known.put(id, end.get()))) {
            toHandOut.add(id);
            count(id, overdue.remove(id), -1);
        }
    }

    /// Registers the request that waits for endings. A previous one gets an empty reply.
    void take(RequestNumber number, Changes changes) {
        taker.ifPresent(former -> changes.answer(former, new TransactionReply.Endings(List.of())));
        taker = Optional.of(number);
    }

    /// Returns empty if the answer comes later.
    Optional<TransactionReply> pause(RequestNumber number, TransactionRequest.PauseCommits request, Changes changes) {
        return pause.ask(
                number, request, known.keySet().stream().filter(this::commits).toList(), changes);
    }

    /// Returns whether the request must wait for the end of a pause. [#settlePause] then returns it.
    boolean delays(RequestNumber number, TransactionRequest request, Changes changes) {
        boolean mayCommit =
                (request instanceof TransactionRequest.End end && end.outcome() == Outcome.COMMIT && isOpen(end.id()))
                        || (request instanceof TransactionRequest.CommitWrite commit && isOpen(commit.id()));
        return mayCommit && pause.delays(number, request, changes);
    }

    private boolean isOpen(TransactionalId id) {
        return store.find(id)
                .filter(state -> state.phase() instanceof Phase.Open)
                .isPresent();
    }

    List<CommitPause.Delayed> settlePause(Changes changes) {
        return pause.settle(changes);
    }

    long nextTickMillis() {
        return Math.min(
                pause.deadlineMillis().orElse(Long.MAX_VALUE),
                postponed.isEmpty() ? Long.MAX_VALUE : postponedUntilMillis);
    }

    private boolean commits(TransactionalId id) {
        return Objects.requireNonNull(known.get(id)).outcome() == Outcome.COMMIT;
    }

    void handOut(Changes changes) {
        if (taker.isEmpty() || toHandOut.isEmpty()) {
            return;
        }
        List<TransactionReply.Ending> endings = new ArrayList<>();
        for (var id : toHandOut) {
            Invariant.check(
                    store.existing(id).phase() instanceof Phase.Ending, "P4: transaction of %s is not ending", id);
            endings.add(new TransactionReply.Ending(
                    id,
                    store.existing(id).last().orElseThrow(),
                    ((Phase.Ending) store.existing(id).phase()).partitions()));
        }
        toHandOut.clear();
        changes.answer(taker.get(), new TransactionReply.Endings(endings));
        taker = Optional.empty();
    }

    /// Completes the transaction once all its partitions have the marker or are deleted.
    TransactionReply written(TransactionRequest.MarkersWritten written, Changes changes) {
        if (written.end().equals(known.get(written.id()))) {
            var state = store.existing(written.id());
            changes.put(written.id(), state.in(new Phase.Idle(), changes.now().wallMillis()));
        }
        return new TransactionReply.Done();
    }

    /// As [#written] for a committed Write, but leaves the record to [#completePostponed]. If that record is lost, the
    /// next coordinator writes the markers again, which changes nothing (P4). Returns false for any other report.
    boolean postpone(TransactionRequest.MarkersWritten written, Changes changes) {
        var id = written.id();
        if (!id.isWriter() || !written.end().equals(known.get(id)) || !commits(id)) {
            return false;
        }
        changed(id, Optional.empty());
        if (postponed.isEmpty()) {
            postponedUntilMillis = changes.now().monotonicMillis() + POSTPONE_MILLIS;
        }
        postponed.add(id);
        return true;
    }

    /// Must precede each step that reads the state of a transactional id.
    void completePostponed(Changes changes) {
        for (var id : postponed) {
            changes.put(
                    id, store.existing(id).in(new Phase.Idle(), changes.now().wallMillis()));
            changes.endPart();
        }
        postponed.clear();
    }

    /// Whether a request for endings has nothing to hand out.
    boolean isQuiet() {
        return toHandOut.isEmpty();
    }

    TransactionReply overdue(TransactionRequest.MarkersOverdue report) {
        var id = report.id();
        if (report.end().equals(known.get(id)) && !report.partitions().isEmpty()) {
            count(id, overdue.put(id, report.partitions()), -1);
            count(id, report.partitions(), 1);
        }
        return new TransactionReply.Done();
    }

    private void count(TransactionalId id, @Nullable NavigableSet<TopicPartition> partitions, int change) {
        if (partitions != null && id.isWriter()) {
            overdueWritesTogether += change;
            partitions.forEach(one -> overdueWrites.merge(one, change, (a, b) -> a + b == 0 ? null : a + b));
        }
    }

    /// Refuses a Write to a partition that takes no markers. Each such Write would keep its producer until the
    /// partition is back, and together they would leave none for Writes to other partitions.
    Optional<TransactionReply> refusal(NavigableSet<TopicPartition> partitions) {
        var max = overdueWritesTogether >= OVERDUE_WRITES_TOGETHER_MAX ? 1 : OVERDUE_WRITES_MAX;
        return partitions.stream()
                .filter(one -> overdueWrites.getOrDefault(one, 0) >= max)
                .findFirst()
                .map(one -> TransactionRefusals.refused(
                        TransactionError.BUSY,
                        "earlier Writes have yet to end in %s: see 'weirlog explain partition', and try again later"
                                .formatted(transitions.name(one))));
    }

    /// Handles a request that needs the id's transaction to finish. Returns empty if it may wait, otherwise a refusal.
    Optional<TransactionReply> await(TransactionRequest.Patient request) {
        if (request.waitMillis() > 0) {
            return Optional.empty();
        }
        var where = Optional.ofNullable(overdue.get(request.id())).map(all -> transitions.name(all.getFirst()));
        return Optional.of(TransactionRefusals.ending(request.id(), where));
    }
}
