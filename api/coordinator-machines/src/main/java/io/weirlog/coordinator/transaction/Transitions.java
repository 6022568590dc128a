package io.weirlog.coordinator.transaction;

import io.weirlog.common.InvariantViolation;
import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Takes transactional ids from one [Phase] to the next.
final class Transitions {
    private final TransactionStore store;
    private final SpareProducerId spare;
    private KnownPartitions known = KnownPartitions.NONE;

    Transitions(TransactionStore store, SpareProducerId spare) {
        this.store = store;
        this.spare = spare;
    }

    void knows(KnownPartitions partitions) {
        known = partitions;
    }

    String name(TopicPartition partition) {
        return known.name(partition);
    }

    /// Opens a transaction in these partitions, or adds them to the open one. Returns the refusal if that fails.
    Optional<TransactionReply.Refused> open(
            TransactionalId id,
            TransactionState state,
            NavigableSet<TopicPartition> partitions,
            Optional<WriteKey> write,
            Changes changes) {
        var unknown = partitions.stream().filter(one -> !known.contains(one)).findFirst();
        if (unknown.isPresent()) {
            return Optional.of(TransactionRefusals.refused(
                    TransactionError.UNKNOWN_PARTITION,
                    "there is no %s, or the coordinator does not know it yet".formatted(name(unknown.get()))));
        }
        var all = new TreeSet<>(partitions);
        var beganMillis = changes.now().wallMillis();
        if (state.phase() instanceof Phase.Open open) {
            all.addAll(open.partitions());
            beganMillis = open.beganMillis();
        }
        if (all.size() > TransactionConfig.PARTITIONS_MAX) {
            return Optional.of(
                    TransactionRefusals.limit("partitions in a transaction", TransactionConfig.PARTITIONS_MAX));
        }
        var moreBytes = Footprints.PARTITION_BYTES * all.size() - Footprints.of(state.phase());
        if (!store.partitionShares().admits(state.user(), moreBytes)) {
            return Optional.of(TransactionRefusals.shareFull(
                    store.partitionShares(), state.user(), moreBytes, "transactions in progress"));
        }
        var isNew = !(state.phase() instanceof Phase.Open);
        if (isNew && state.transactions() == Integer.MAX_VALUE) {
            return Optional.of(TransactionRefusals.refused(
                    TransactionError.LIMIT_REACHED,
                    "producer id %d has exhausted its epochs: initialise '%s' again"
                            .formatted(state.producer().id(), id)));
        }
        changes.put(
                id,
                new TransactionState(
                        state.producer(),
                        state.transactions() + (isNew ? 1 : 0),
                        state.timeoutMillis(),
                        new Phase.Open(beganMillis, all, write),
                        state.last(),
                        state.request(),
                        changes.now().wallMillis(),
                        known.metadataIndex(),
                        state.user()));
        return Optional.empty();
    }

    /// Decides the outcome of a transaction irrevocably. One without partitions completes at once, but still ends its
    /// epoch, so that a batch in flight cannot begin the next transaction (KIP-890).
    ///
    /// @param epochRises false for a client that keeps its epoch over many transactions
    /// @return false if that needs another producer id, and there is none at the moment
    boolean end(
            TransactionalId id,
            TransactionState state,
            Outcome outcome,
            EndCause cause,
            boolean epochRises,
            Changes changes) {
        var producer = state.producer();
        var next = epochRises ? spare.after(producer) : Optional.of(producer);
        if (next.isEmpty()) {
            return false;
        }
        var markerEpoch = epochRises ? (short) (producer.epoch() + 1) : producer.epoch();
        changes.put(
                id,
                state.ended(
                        new EndedTransaction(state.transactions(), producer, markerEpoch, outcome, cause, next.get()),
                        afterEnd(id, state.phase()),
                        changes.now().wallMillis()));
        return true;
    }

    private static Phase afterEnd(TransactionalId id, Phase phase) {
        return switch (phase) {
            case Phase.Open open -> new Phase.Ending(open.beganMillis(), open.partitions());
            case Phase.Idle idle -> idle;
            case Phase.Ending _ -> throw new InvariantViolation("P5: transaction of %s ends twice".formatted(id));
        };
    }
}
