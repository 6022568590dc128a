package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The transactional ids of clients, by user.
///
/// An idle id can be forgotten without harm to any record: its producer is refused from then on, and a new instance
/// gets a new producer id. But the producer must be able to begin its transaction or to repeat its commit, so the id
/// stays for its timeout. Ids with at most one transaction go first: Flink leaves one behind with each checkpoint, and
/// these must not displace a producer that merely pauses.
final class IdHoldings implements Holdings {
    private static final Comparator<Idle> ORDER = Comparator.comparing(Idle::isReused)
            .thenComparingLong(Idle::keptUntilMillis)
            .thenComparing(Idle::id);
    private static final Idle FIRST_REUSED = new Idle(true, Long.MIN_VALUE, new TransactionalId(""));

    private final long idleMillisMin;
    private final MemoryShares shares;
    private final NavigableMap<String, NavigableSet<Idle>> idleByUser = new TreeMap<>();

    private record Idle(boolean isReused, long keptUntilMillis, TransactionalId id) {}

    IdHoldings(TransactionConfig config, MemoryBudget budget) {
        idleMillisMin = config.idleMillisMin();
        shares = new MemoryShares(budget.evenPart(config.idBytesMax()));
    }

    void add(TransactionalId id, TransactionState state) {
        shares.add(state.user(), Footprints.of(id));
        if (state.phase() instanceof Phase.Idle) {
            idleByUser.computeIfAbsent(state.user(), _ -> new TreeSet<>(ORDER)).add(idle(id, state));
        }
    }

    void remove(TransactionalId id, TransactionState state) {
        shares.add(state.user(), -Footprints.of(id));
        var idle = idleByUser.get(state.user());
        if (idle != null && idle.remove(idle(id, state)) && idle.isEmpty()) {
            idleByUser.remove(state.user());
        }
    }

    private Idle idle(TransactionalId id, TransactionState state) {
        var keptMillis = Math.min(state.timeoutMillis(), idleMillisMin);
        return new Idle(state.transactions() > 1, state.usedMillis() + keptMillis, id);
    }

    @Override
    public MemoryShares shares() {
        return shares;
    }

    @Override
    public SortedSet<String> users() {
        return idleByUser.navigableKeySet();
    }

    @Override
    public Optional<Removal> removal(String user, long wallMillis) {
        var idle = idleByUser.get(user);
        if (idle == null) {
            return Optional.empty();
        }
        var first = idle.getFirst();
        return Optional.ofNullable(first.keptUntilMillis() <= wallMillis ? first : idle.ceiling(FIRST_REUSED))
                .filter(one -> one.keptUntilMillis() <= wallMillis)
                .map(one -> new Removal(new TransactionRecord.IdRemoved(one.id()), one.isReused() ? 1 : 0));
    }
}
