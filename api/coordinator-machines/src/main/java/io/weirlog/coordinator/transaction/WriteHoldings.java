package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/// The answers to committed Writes, by request and by user.
///
/// A request that comes again after its answer is forgotten is written twice. So answers are evicted only when memory
/// is short, the oldest first, and a user's newest ones stay for as long as an attempt can last.
final class WriteHoldings implements Holdings {
    static final int NEWEST_KEPT = 64;
    static final long NEWEST_KEPT_MILLIS = 60_000;

    private final MemoryShares shares;
    /// Both maps are in commit order.
    private final SequencedMap<UUID, CommittedWrite> all = new LinkedHashMap<>();
    private final NavigableMap<String, SequencedMap<UUID, Numbered>> byUser = new TreeMap<>();

    private long added;

    /// @param number orders the answers of all users; those of older versions have no time
    private record Numbered(CommittedWrite write, long number) {}

    WriteHoldings(TransactionConfig config, MemoryBudget budget) {
        shares = new MemoryShares(budget.evenPart(config.writeBytesMax()));
    }

    Optional<CommittedWrite> find(UUID request) {
        return Optional.ofNullable(all.get(request));
    }

    List<CommittedWrite> all() {
        return new ArrayList<>(all.values());
    }

    void add(CommittedWrite write) {
        var request = write.key().request();
        remove(request);
        all.put(request, write);
        byUser.computeIfAbsent(write.user(), _ -> new LinkedHashMap<>()).put(request, new Numbered(write, added++));
        shares.add(write.user(), Footprints.of(write));
    }

    void remove(UUID request) {
        var write = all.remove(request);
        if (write != null) {
            shares.add(write.user(), -Footprints.of(write));
            byUser.computeIfPresent(write.user(), (_, own) -> {
                own.remove(request);
                return own.isEmpty() ? null : own;
            });
        }
    }

    @Override
    public MemoryShares shares() {
        return shares;
    }

    @Override
    public SortedSet<String> users() {
        return byUser.navigableKeySet();
    }

    @Override
    public Optional<Removal> removal(String user, long wallMillis) {
        var own = byUser.get(user);
        if (own == null) {
            return Optional.empty();
        }
        var oldest = own.firstEntry().getValue();
        var write = oldest.write();
        return own.size() > NEWEST_KEPT || wallMillis - write.committedMillis() >= NEWEST_KEPT_MILLIS
                ? Optional.of(new Removal(
                        new TransactionRecord.WriteForgotten(write.key().request()), oldest.number()))
                : Optional.empty();
    }
}
