package io.weirlog.coordinator.transaction;

import io.weirlog.common.Invariant;
import io.weirlog.common.InvariantViolation;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// The state of one partition of `__transactions`. Only records change it.
final class TransactionStore {
    private final NavigableMap<TransactionalId, TransactionState> ids = new TreeMap<>();
    private final IdHoldings idHoldings;
    private final WriteHoldings writes;
    private final MemoryShares partitionShares;
    /// The writers of open Writes, by request id. Unordered, so use it only for lookups.
    private final Map<UUID, TransactionalId> openWrites = new HashMap<>();
    private final NavigableSet<TransactionalId> idleWriters = new TreeSet<>();
    private int writers;
    private long metadataIndex;

    /// @param partitionBudget the memory budget for the partitions of transactions that are open or ending
    TransactionStore(TransactionConfig config, MemoryBudget partitionBudget) {
        idHoldings = new IdHoldings(config, partitionBudget);
        writes = new WriteHoldings(config, partitionBudget);
        partitionShares = new MemoryShares(partitionBudget);
    }

    Optional<TransactionState> find(TransactionalId id) {
        return Optional.ofNullable(ids.get(id));
    }

    /// Returns the state of an id that must exist.
    TransactionState existing(TransactionalId id) {
        return find(id).orElseThrow(() -> new InvariantViolation("transactional id %s is gone".formatted(id)));
    }

    NavigableMap<TransactionalId, TransactionState> ids() {
        return Collections.unmodifiableNavigableMap(ids);
    }

    Optional<CommittedWrite> committed(UUID request) {
        return writes.find(request);
    }

    Holdings idHoldings() {
        return idHoldings;
    }

    Holdings writeHoldings() {
        return writes;
    }

    /// Returns the writer whose open transaction belongs to the request.
    Optional<TransactionalId> writerOf(UUID request) {
        return Optional.ofNullable(openWrites.get(request));
    }

    /// Always returns the first idle writer, so that surplus writers stay unused and expire.
    Optional<TransactionalId> idleWriter() {
        return idleWriters.isEmpty() ? Optional.empty() : Optional.of(idleWriters.getFirst());
    }

    int writers() {
        return writers;
    }

    /// Returns the memory accounting for the partitions of open and ending transactions.
    MemoryShares partitionShares() {
        return partitionShares;
    }

    /// Returns the highest metadata index in any record. Older metadata may lack partitions that the records refer to.
    long metadataIndex() {
        return metadataIndex;
    }

    void apply(TransactionRecord record) {
        switch (record) {
            case TransactionRecord.StateChanged(var id, var state) -> put(id, state);
            case TransactionRecord.IdRemoved(var id) -> {
                leave(id, ids.remove(id));
                idleWriters.remove(id);
            }
            case TransactionRecord.WriteCommitted(var write) -> writes.add(write);
            case TransactionRecord.WriteForgotten(var request) -> writes.remove(request);
        }
    }

    private void put(TransactionalId id, TransactionState state) {
        var former = ids.put(id, state);
        Invariant.check(
                former == null || !state.producer().isOlderThan(former.producer()),
                "P4: the epoch of %s goes back to %s",
                id,
                state.producer());
        leave(id, former);
        metadataIndex = Math.max(metadataIndex, state.metadataIndex());
        partitionShares.add(state.user(), Footprints.of(state.phase()));
        if (id.isWriter()) {
            writers++;
        } else {
            idHoldings.add(id, state);
        }
        switch (state.phase()) {
            case Phase.Open(var _, var _, var write) -> {
                write.ifPresent(key -> openWrites.put(key.request(), id));
                idleWriters.remove(id);
            }
            case Phase.Ending _ -> idleWriters.remove(id);
            case Phase.Idle _ -> {
                if (id.isWriter()) {
                    idleWriters.add(id);
                }
            }
        }
    }

    private void leave(TransactionalId id, @org.jspecify.annotations.Nullable TransactionState former) {
        if (former == null) {
            return;
        }
        partitionShares.add(former.user(), -Footprints.of(former.phase()));
        if (id.isWriter()) {
            writers--;
        } else {
            idHoldings.remove(id, former);
        }
        if (former.phase() instanceof Phase.Open open) {
            open.write().ifPresent(key -> openWrites.remove(key.request(), id));
        }
    }

    /// Returns the minimal records that rebuild the state. Equal states give equal records.
    List<TransactionRecord> records() {
        List<TransactionRecord> records = new ArrayList<>();
        ids.forEach((id, state) -> records.add(new TransactionRecord.StateChanged(id, state)));
        writes.all().forEach(write -> records.add(new TransactionRecord.WriteCommitted(write)));
        return records;
    }
}
