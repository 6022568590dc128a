package io.weirlog.simulation;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;

/// The settings and records that users have, beside those that the other ingredients need.
///
/// A seed draws them last, from a random stream of their own. So a new variation changes no other choice of a seed,
/// and the search for a known bug can leave them out.
enum Variation implements Ingredient {
    /// Topics do not set `min.insync.replicas`: see [SimDefaults].
    BUILT_IN_DEFAULTS(50),
    /// Writers choose a codec for each batch.
    COMPRESSION(30),
    /// See [SimRetention].
    TIME_RETENTION(15),
    SIZE_RETENTION(15),
    /// Records are a month old, or have seconds for milliseconds.
    WRONG_TIMES(15),
    /// See [SimBrokenLinks]. It is no [Fault], because a new one of those changes the plan of every seed.
    BROKEN_LINKS(10),
    /// See [SimSmallAccounts].
    SMALL_ACCOUNTS(10),
    /// Six brokers stand in three racks. See [SimRackFaults].
    RACKS(4),
    /// See [SimStuckConnections].
    STUCK_CONNECTIONS(4);

    static final Set<Variation> LINKS = EnumSet.of(BROKEN_LINKS, RACKS, STUCK_CONNECTIONS);
    static final Set<Variation> RETENTION = EnumSet.range(TIME_RETENTION, WRONG_TIMES);

    private static final long STREAM = 0x5DEECE66DL;

    private final int percent;

    Variation(int percent) {
        this.percent = percent;
    }

    /// Returns the variations of a seed, before any exclusion.
    private static Set<Variation> of(long seed) {
        var random = new SplittableRandom(seed * STREAM).split();
        var drawn = EnumSet.noneOf(Variation.class);
        for (var each : values()) {
            if (random.nextInt(100) < each.percent) {
                drawn.add(each);
            }
        }
        return drawn;
    }

    /// Returns the other ingredients of a seed, and its variations.
    static Set<Ingredient> addTo(Set<Ingredient> others, long seed) {
        var drawn = new LinkedHashSet<>(others);
        of(seed).forEach(each -> Exclusion.addIfItFits(drawn, each));
        return drawn;
    }
}
