package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// What one step does: each record is applied as it is put out, by the same code as in a replay.
final class Changes {
    private final TransactionStore store;
    private final Moment now;
    private final List<List<TransactionRecord>> parts = new ArrayList<>();
    private List<TransactionRecord> part = new ArrayList<>();
    private int records;
    private final List<Decision.Reply<TransactionReply>> replies = new ArrayList<>();
    private final NavigableSet<TransactionalId> touched = new TreeSet<>();

    Changes(TransactionStore store, Moment now) {
        this.store = store;
        this.now = now;
    }

    Moment now() {
        return now;
    }

    void put(TransactionRecord record) {
        store.apply(record);
        part.add(record);
        records++;
    }

    void put(TransactionalId id, TransactionState state) {
        put(new TransactionRecord.StateChanged(id, state));
        touched.add(id);
    }

    /// What comes next is whole without what came before, and the other way round: they may go into different
    /// batches.
    void endPart() {
        if (!part.isEmpty()) {
            parts.add(part);
            part = new ArrayList<>();
        }
    }

    void answer(RequestNumber number, TransactionReply reply) {
        replies.add(new Decision.Reply<>(number, reply));
    }

    /// Answers with transactions that are decided: nobody takes them back, whoever leads by now.
    void answer(RequestNumber number, TransactionReply.Endings endings) {
        replies.add(new Decision.Reply<>(number, endings, Decision.Basis.DECIDED));
    }

    /// Whether a step that nobody waits for should stop here and go on later.
    boolean isLarge() {
        return records >= TransactionConfig.RECORDS_PER_TICK;
    }

    /// An id whose state has changed since it was last asked for here.
    Optional<TransactionalId> nextTouched() {
        return Optional.ofNullable(touched.pollFirst());
    }

    TransactionResult outcome() {
        endPart();
        return new TransactionResult(parts, replies);
    }
}
