package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.Moment;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Removes unused transactional ids.
///
/// It uses the wall clock, which also advances while no coordinator runs. Nothing expires during an [ExpiryPause].
final class IdExpiry {
    private final TransactionConfig config;
    private final TransactionStore store;
    private final NavigableSet<TransactionalId> toCheck = new TreeSet<>();
    private long nextCheckMillis;
    private ExpiryPause pause = new ExpiryPause();

    IdExpiry(TransactionConfig config, TransactionStore store) {
        this.config = config;
        this.store = store;
    }

    void use(ExpiryPause kept) {
        pause = kept;
    }

    void begin(Moment now) {
        nextCheckMillis = now.monotonicMillis() + config.expiryCheckMillis();
        pause.resume(now, ExpiryPause.MILLIS);
    }

    long nextMillis(long nowMillis) {
        return toCheck.isEmpty() ? nextCheckMillis : nowMillis;
    }

    void tick(Changes changes) {
        var now = changes.now();
        boolean mayExpire = pause.isOver(now);
        if (!mayExpire) {
            toCheck.clear();
        }
        if (now.monotonicMillis() >= nextCheckMillis) {
            nextCheckMillis = now.monotonicMillis() + config.expiryCheckMillis();
            if (mayExpire) {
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
