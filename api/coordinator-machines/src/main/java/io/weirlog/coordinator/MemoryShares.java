package io.weirlog.coordinator;

import io.weirlog.common.Invariant;
import io.weirlog.memory.Shares;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// The bytes of one machine's state by user, and the rule that says who may take more. Not thread-safe.
///
/// A user may hold three times as much as remains free. So one user alone gets three quarters of the budget, a second
/// one three quarters of the rest, and the user who holds the most is always refused first. The rule needs no list of
/// users, and always leaves room for a new one.
///
/// Counting never refuses: a replay loads state of any size. A user who holds more than three quarters, after an
/// upgrade or with a smaller budget, counts against the others only with these three quarters.
public final class MemoryShares {
    /// The user of state whose records name none, because an older version wrote them.
    public static final String UNKNOWN_USER = "";

    private static final int HELD_PER_FREE_BYTE = 3;
    private static final int RESERVE_DIVISOR = 32;

    private final MemoryBudget budget;
    private final Shares<String> byUser = new Shares<>();
    private final NavigableSet<Holding> bySize =
            new TreeSet<>(Comparator.comparingLong(Holding::bytes).thenComparing(Holding::user));
    private long bytes;
    private long peakBytes;

    private record Holding(String user, long bytes) {}

    public MemoryShares(MemoryBudget budget) {
        this.budget = budget;
    }

    /// Counts a change of the state.
    ///
    /// @param changeBytes negative if the user's state shrinks
    public void add(String user, long changeBytes) {
        if (changeBytes == 0) {
            return;
        }
        long held = heldBy(user) + changeBytes;
        Invariant.check(held >= 0, "user '%s' would hold %d bytes", user, held);
        byUser.add(user, changeBytes);
        bySize.remove(new Holding(user, held - changeBytes));
        if (held > 0) {
            bySize.add(new Holding(user, held));
        }
        bytes += changeBytes;
        peakBytes = Math.max(peakBytes, bytes);
        budget.holds(bytes);
    }

    public long heldBy(String user) {
        return byUser.heldBy(user);
    }

    /// The bytes of all users together.
    public long bytes() {
        return bytes;
    }

    /// The user who holds the most; empty if nobody holds anything.
    public Optional<String> largestUser() {
        return bySize.isEmpty() ? Optional.empty() : Optional.of(bySize.last().user());
    }

    /// Whether the user's state may grow by `moreBytes`. A change that takes no more memory is always admitted.
    public boolean admits(String user, long moreBytes) {
        return moreBytes <= 0 || heldBy(user) + moreBytes <= shareOf(user);
    }

    /// The most that the user may hold, given what the others hold now.
    public long shareOf(String user) {
        long bytesMax = budget.bytesMax();
        long others = bytes - heldBy(user);
        if (!bySize.isEmpty() && !bySize.last().user().equals(user)) {
            others -= Math.max(0, bySize.last().bytes() - share(bytesMax));
        }
        return share(Math.max(0, bytesMax - others));
    }

    /// Whether the node's heap has room for `moreBytes`, whoever holds the rest of it.
    public boolean fitsHeap(long moreBytes) {
        return moreBytes <= budget.heapFreeBytes();
    }

    /// As [#fitsHeap], for state that clients build again after each disconnect. A full heap lets it grow back to its
    /// former size, or after a start to a small part of the budget.
    public boolean mayReturn(long moreBytes) {
        return fitsHeap(moreBytes) || bytes + moreBytes <= Math.max(peakBytes, budget.bytesMax() / RESERVE_DIVISOR);
    }

    public MemoryBudget budget() {
        return budget;
    }

    public long heapFreeBytes() {
        return budget.heapFreeBytes();
    }

    public String heapRefusal() {
        return budget.heapRefusal();
    }

    /// The part of `availableBytes` that one user may take.
    public static long share(long availableBytes) {
        return availableBytes / (HELD_PER_FREE_BYTE + 1) * HELD_PER_FREE_BYTE;
    }

    /// The text of a refusal. It names only the refused user, who may have no right to know the others.
    ///
    /// @param what the kind of state, such as `groups`
    public String refusal(String user, long moreBytes, String what) {
        return ("user '%s' holds %d bytes for %s at this coordinator and asks for %d more, but its share of"
                        + " coordinator.memory.bytes is %d")
                .formatted(user, heldBy(user), what, moreBytes, shareOf(user));
    }
}
