package io.weirlog.simulation;

import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Faults that are aimed at a moment of a protocol. Such a moment lasts for milliseconds, so faults at
/// random times hardly ever hit it. A run with [Fault#AMBUSHES] repeats one kind: see [SimAmbushes].
@SuppressWarnings("ImmutableEnumChecker") // The sets are immutable.
enum Ambush {
    /// A leader dies with records that no follower has. Its successor often does the same.
    LONE_LEADER,
    /// A leader is cut off until it is replaced, and clients still reach it.
    DEPOSED_LEADER,
    /// A leader dies, and stays away until the faults end.
    LONG_ABSENCE,
    /// A follower loses power with unsynced records. It returns at once, but its link to the leader stalls.
    LOSSY_RETURN,
    /// The proposal that adds a follower to the in-sync set is late, and the follower falls behind meanwhile.
    LATE_JOIN,
    /// The proposal that removes a follower from the in-sync set is late.
    LATE_SHRINK,
    /// A leader removes a follower, and dies before the others learn what that has committed.
    DEATH_AFTER_SHRINK,
    /// A coordinator dies before its followers have the end of a transaction, and another producer takes over.
    DEATH_AT_DECISION(Workload.TRANSACTIONS),
    /// The last header of a segment is damaged soon after its roll, before retention, compaction or uploads read it.
    ROT_AFTER_ROLL(Fault.BATCH_BITS),
    /// `min.insync.replicas` rises just before a follower is removed, and the leader learns of it late.
    RISING_MINIMUM(Operation.CONFIG_CHANGES),
    /// A follower's replica moves away and often back, before its broker learns of either.
    UNNOTICED_MOVE(Operation.BROKER_MOVES);

    private final Set<Ingredient> needs;

    Ambush(Ingredient... needs) {
        this.needs = Set.of(needs);
    }

    static Ambush draw(Random random, Set<Ingredient> ingredients) {
        var possible = Stream.of(values())
                .filter(kind -> ingredients.containsAll(kind.needs))
                .toList();
        return possible.get(random.nextInt(possible.size()));
    }
}
