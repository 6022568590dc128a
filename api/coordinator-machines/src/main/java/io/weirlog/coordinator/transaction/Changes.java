package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Collects the records and replies of one step. Each record is applied immediately, by the same code as in a replay.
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

    /// Ends an atomic group of records. Earlier and later records are independent and may go into different batches.
    void endPart() {
        if (!part.isEmpty()) {
            parts.add(part);
            part = new ArrayList<>();
        }
    }

    void answer(RequestNumber number, TransactionReply reply) {
        replies.add(new Decision.Reply<>(number, reply));
    }

    /// Replies with decided transactions. No later leader can reverse them, so the reply needs no proof of leadership.
    void answer(RequestNumber number, TransactionReply.Endings endings) {
        replies.add(new Decision.Reply<>(number, endings, Decision.Basis.DECIDED));
    }

    /// Replies about a transaction that has its markers, which proves that its decision is committed.
    void answerAtOnce(RequestNumber number, TransactionReply reply) {
        replies.add(new Decision.Reply<>(number, reply, Decision.Basis.COMMITTED));
    }

    /// Whether a background step has reached its record limit, and should continue later.
    boolean isLarge() {
        return records >= TransactionConfig.RECORDS_PER_TICK;
    }

    /// Removes and returns the next id whose state has changed in this step.
    Optional<TransactionalId> nextTouched() {
        return Optional.ofNullable(touched.pollFirst());
    }

    TransactionResult outcome() {
        endPart();
        return new TransactionResult(parts, replies);
    }
}
