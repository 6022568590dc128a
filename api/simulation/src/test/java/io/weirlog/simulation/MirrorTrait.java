package io.weirlog.simulation;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/// The ingredients of a run of [Subject#MIRROR]. Any of them fits any other.
enum MirrorTrait implements Ingredient {
    /// Every run has this one, and plain writes.
    MIRROR(100),

    // See [MirrorClients] and [MirrorWorkers].
    MIRRORED_TRANSACTIONS(35),
    MIRRORED_GROUP(40),
    MIRRORED_QUEUE(35),
    /// Only a run with a queue puts them.
    MIRRORED_DELAYS(60),
    MIRRORED_SCHEMAS(25),
    MIRRORED_COMPACTION(25),
    /// Retention and DeleteRecords delete plain records, the group's input and finished jobs.
    MIRRORED_DELETIONS(45),
    /// Topics are created, grown and altered.
    MIRRORED_CHANGES(40),
    /// A topic is deleted, and mostly restored from the trash.
    MIRRORED_TRASH(15),

    // See [MirrorFaults].
    MIRROR_KILLS(45),
    TWO_MIRRORS(30),
    MIRROR_PAUSES(30),
    LATE_CALLS(35),
    LOST_ANSWERS(35),
    /// Records travel much more slowly than the other calls.
    SLOW_STREAMS(45),
    SITE_KILLS(30),
    SITE_POWER_CUTS(20),
    SITE_PAUSES(20),
    SITE_LINKS(20),
    /// One topic allows unclean elections and does not sync, and faults make it lose committed records.
    SITE_LOSSES(25),
    COMMAND_KILLS(40),

    // See [MirrorSim].
    /// The first change of roles is forced. Otherwise it is a planned switch.
    FAILOVER(50),
    /// The first site survives its failover, and only loses its clients.
    LIVING_PRIMARY(30),
    /// The first site becomes the primary again.
    WAY_BACK(65),
    /// The mirrors of both directions run from the start, as the chart deploys them.
    BOTH_DIRECTIONS(30),
    /// A planned switch meets running clients and faults, and `promote` starts before `demote`.
    HASTY_SWITCH(40),
    /// The way back is a failover too.
    FORCED_RETURN(20),
    /// The first site is demoted while it has clients, and the demotion is undone.
    UNDONE_DEMOTION(15),
    /// The second site has no workers while it is the primary for a time.
    IDLE_WORKERS(25),
    /// The primary's group has a member, and [StandbyPrograms] read in the standby.
    GROUP_MEMBERS(45),
    /// Passwords, tokens and rules change: see [MirrorLogins].
    MIRRORED_LOGINS(35),
    /// The standby rehearses a failover before the first change of roles. See [MirrorRehearsal].
    REHEARSAL(20),
    /// Records are erased, and a topic is created, deleted, erased and created again.
    MIRRORED_ERASURES(30),
    /// Both sites archive new topics. One topic declines that from the start, and another one later.
    MIRRORED_ARCHIVE(15),
    /// The second site's mirror gives its copies a config of their own.
    MIRROR_OPTIONS(25);

    private static final long STREAM = 0x9E3779B97F4A7C15L;

    private final int percent;

    MirrorTrait(int percent) {
        this.percent = percent;
    }

    static Set<MirrorTrait> of(long seed) {
        var random = new SplittableRandom(seed * STREAM).split();
        var drawn = EnumSet.noneOf(MirrorTrait.class);
        for (var each : values()) {
            if (random.nextInt(100) < each.percent) {
                drawn.add(each);
            }
        }
        return drawn;
    }
}
