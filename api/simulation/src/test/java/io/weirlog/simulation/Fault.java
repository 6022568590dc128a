package io.weirlog.simulation;

import java.util.EnumSet;
import java.util.Set;

/// The faults of a run. The sets at the end name the class that injects each.
enum Fault implements Ingredient {
    /// The process dies; what the kernel has stays.
    KILL,
    /// The power of one node goes.
    LOSSY_CRASH,
    /// The power of all goes at once.
    LOSSY_CRASH_OF_ALL,
    /// At some boundary of the next disk operations.
    CRASH_IN_OPERATION,
    PAUSE,
    ISOLATE,
    ONE_WAY,
    CONTROLLER_UNREACHABLE,
    CONNECTION_RESET,
    SLOW_NETWORK,
    SLOW_DISK,
    FAILING_DISK,
    /// There is room again later.
    FULL_DISK,
    CLEAN_RESTART,
    LOST_PROPOSALS,
    CONTROLLER_CHANGE,
    SLOW_METADATA,
    FLAPPING,
    /// A node comes back with empty disks.
    WIPE,
    CLOCK_STEP,
    /// Leader after leader dies soon after it has begun to lead.
    SUCCESSION,
    /// The power of one node goes. When it is back it reaches the controller, but not the other brokers, or
    /// does not hear them.
    CRASH_AND_CUT,
    /// See [Ambush].
    AMBUSHES,
    /// See [SimRivals].
    UNCLEAN_ELECTION,
    /// See [SimMoveCrashes].
    CRASH_AROUND_MOVE,
    /// See [SimHangs].
    HANGS,
    /// A stopped broker's indexes are damaged: see [SimDamage].
    DAMAGED_INDEX,
    /// The same for snapshots of producers.
    DAMAGED_SNAPSHOT,
    /// The synced end of a stopped broker's log is damaged.
    DAMAGED_TAIL,
    BATCH_BITS,
    /// Bits flip in indexes, snapshots, checkpoints and text files.
    OTHER_BITS,
    READ_ERRORS,
    /// A partition's directory is gone.
    LOST_FOLDER,
    /// A partition's directory is put back from an older copy.
    OLDER_FOLDER,
    /// A log ends in the middle of an earlier segment.
    SHORT_SEGMENT,
    /// See [SimLeftOutDirectory].
    DIRECTORY_LEFT_OUT,
    /// All data directories are put back from an older copy.
    OLDER_DISK,
    /// A lagging voter goes on alone, and the operator waits for all brokers. No record may be lost.
    FORCE_SINGLE,
    /// The metadata and any brokers but one are put back from older copies, with or without `force-single`. The
    /// operator may go on without absent brokers. Two histories can then write one partition.
    OLDER_NODES,

    /// Every call to the store fails.
    STORE_OUTAGE,
    /// Some calls fail: before their effect, after it, or with an effect much later.
    STORE_FLAKY,
    STORE_STALL,
    /// Some reads find a wrong bit, a shortened object, or none.
    STORE_GARBLED,
    /// Reads and listings miss some objects of topics for a while, as in a lagging copy of a bucket.
    STORE_HIDING,
    /// All processes are killed, and the machines go on.
    LAST_KILL,
    /// All machines lose power.
    LAST_CRASH,
    /// All machines lose power, and one comes back with empty disks.
    LAST_WIPE;

    /// See [SimFaults].
    static final Set<Fault> STRIKES = EnumSet.range(KILL, CRASH_AND_CUT);
    /// The strikes that lose no synced record and need no operator.
    static final Set<Fault> HARMLESS = EnumSet.of(
            KILL,
            LOSSY_CRASH,
            PAUSE,
            ISOLATE,
            CONTROLLER_UNREACHABLE,
            CONNECTION_RESET,
            CLEAN_RESTART,
            CONTROLLER_CHANGE,
            SLOW_METADATA);

    /// See [SimRot].
    static final Set<Fault> ROT = EnumSet.range(BATCH_BITS, READ_ERRORS);
    /// See [SimLosses].
    static final Set<Fault> LOSSES = EnumSet.range(LOST_FOLDER, OLDER_DISK);
    /// See [SimRollback].
    static final Set<Fault> ROLLBACKS = EnumSet.of(FORCE_SINGLE, OLDER_NODES);

    /// See [SimStore]. They are drawn only in a run with an archive.
    static final Set<Fault> OF_STORE = EnumSet.range(STORE_OUTAGE, STORE_HIDING);
    /// See [SimLastFault].
    static final Set<Fault> LAST = EnumSet.range(LAST_KILL, LAST_WIPE);
}
