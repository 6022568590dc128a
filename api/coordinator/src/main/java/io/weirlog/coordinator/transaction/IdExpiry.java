package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.Moment;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Removes unused transactional ids.
///
/// It uses the wall clock, which also advances while no coordinator runs. Nothing expires for an hour after that clock
/// steps or another broker takes over, so a wrong clock that is corrected meanwhile does no harm.
final class IdExpiry {
    private static final long CALM_MILLIS = 3_600_000;
    private static final long CLOCK_STEP_MILLIS = 60_000;

    private final TransactionConfig config;
    private final TransactionStore store;
    private final NavigableSet<TransactionalId> toCheck = new TreeSet<>();
    private long nextCheckMillis;
    private long calmUntilMillis;
    private long wallAheadMillis;

    IdExpiry(TransactionConfig config, TransactionStore store) {
        this.config = config;
        this.store = store;
    }

    void begin(Moment now) {
        nextCheckMillis = now.monotonicMillis() + config.expiryCheckMillis();
        calmUntilMillis = now.monotonicMillis() + CALM_MILLIS;
        wallAheadMillis = now.wallMillis() - now.monotonicMillis();
    }

    long nextMillis(long nowMillis) {
        return toCheck.isEmpty() ? nextCheckMillis : nowMillis;
    }

    void tick(Changes changes) {
        var now = changes.now();
        var ahead = now.wallMillis() - now.monotonicMillis();
        if (Math.abs(ahead - wallAheadMillis) >= CLOCK_STEP_MILLIS) {
            calmUntilMillis = now.monotonicMillis() + CALM_MILLIS;
            toCheck.clear();
        }
        wallAheadMillis = ahead;
        if (now.monotonicMillis() >= nextCheckMillis) {
            nextCheckMillis = now.monotonicMillis() + config.expiryCheckMillis();
            if (now.monotonicMillis() >= calmUntilMillis) {
                toCheck.addAll(store.ids().keySet());
            }
        }
        while (!toCheck.isEmpty() && !changes.isLarge()) {
            var id = toCheck.removeFirst();
            var isUnused = store.find(id)
                    .filter(state -> state.phase() instanceof Phase.Idle
                            && now.wallMillis() - state.usedMillis() >= config.idleMillisMax())
                    .isPresent();
            if (isUnused) {
                changes.put(new TransactionRecord.IdRemoved(id));
                changes.endPart();
            }
        }
    }
}
