package io.weirlog.simulation;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.transaction.Phase;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionState;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// As [FormerBehaviour], of transactions.
public final class FormerTransactions {
    private FormerTransactions() {}

    /// [io.weirlog.replication.core.Bug#TRANSACTIONS_OF_FORMER_COORDINATOR]
    public static void forNone(Object ids, Consumer<Object> action) {}

    /// [io.weirlog.replication.core.Bug#MARKERS_BEFORE_DECISION_IS_SAFE]
    @SuppressWarnings("unchecked")
    public static <A> List<A> holdAllButEndings(Object held, List<A> answers) {
        var atOnce = new ArrayList<>(
                answers.stream().filter(FormerTransactions::isEndings).toList());
        var others = answers.stream().filter(answer -> !isEndings(answer)).toList();
        atOnce.addAll(((HeldAnswers<A>) held).hold(others));
        return atOnce;
    }

    private static boolean isEndings(Object answer) {
        return answer instanceof Decision.Reply<?> reply && reply.reply() instanceof TransactionReply.Endings;
    }

    /// [io.weirlog.replication.core.Bug#FENCED_PRODUCER_JOINS], [io.weirlog.replication.core.Bug#LATE_END_HITS_NEXT]
    public static boolean haveSameId(Object producer, Object other) {
        return ((Producer) producer).id() == ((Producer) other).id();
    }

    /// [io.weirlog.replication.core.Bug#COMMIT_AFTER_TIMEOUT_CONFIRMED]
    public static Outcome anyOutcome(Object end) {
        return Outcome.ABORT;
    }

    /// [io.weirlog.replication.core.Bug#NEXT_BEGINS_BEFORE_MARKERS]
    public static Phase phaseWithoutMarkers(Object state) {
        var phase = ((TransactionState) state).phase();
        return phase instanceof Phase.Ending ? new Phase.Idle() : phase;
    }

    /// [io.weirlog.replication.core.Bug#OFFSETS_BEFORE_COMMIT]
    public static Optional<GroupRequest.Transaction> noTransaction(Object commit) {
        return Optional.empty();
    }
}
