package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Tool;
import java.util.List;

/// The faults that [Faults] injects.
enum Fault implements Kind {
    KILL,
    KILL_OF_ALL,
    PAUSE,
    PAUSE_AFTER_RESTART,
    REPEATED_PAUSE,
    SLOW_NODE,
    ISOLATION,
    CUT_LINK,
    PARTITION,
    ONE_WAY_PARTITION,
    FLAPPING_NETWORK,
    LARGE_PACKETS_LOST,
    LOSSY_LINK,
    SILENT_CONNECTIONS,
    RACK_CABLE,
    RACK_UNPLUGGED,
    POWER_CUT,
    POWER_CUT_OF_ALL,
    POWER_CUT_AFTER_MOVE,
    FULL_DISK,
    HUNG_DISK,
    FLIPPED_BIT,
    LOST_LOG,
    LOST_DISK,
    OLDER_COPY,
    DISK_LEFT_OUT,
    CLOCK_STEP,
    KILLED_STORE,
    HUNG_STORE;

    @Override
    public List<Tool> needs() {
        return switch (this) {
            case KILL, KILL_OF_ALL, PAUSE, SLOW_NODE, FLIPPED_BIT, LOST_LOG, LOST_DISK, OLDER_COPY, DISK_LEFT_OUT ->
                List.of();
            case ISOLATION, CUT_LINK, PARTITION, ONE_WAY_PARTITION, FLAPPING_NETWORK -> List.of();
            case PAUSE_AFTER_RESTART, REPEATED_PAUSE, RACK_UNPLUGGED -> List.of();
            case LARGE_PACKETS_LOST, LOSSY_LINK, SILENT_CONNECTIONS, RACK_CABLE -> List.of(Tool.NFTABLES);
            case POWER_CUT, POWER_CUT_OF_ALL, POWER_CUT_AFTER_MOVE, FULL_DISK, HUNG_DISK -> List.of(Tool.LOOP_DEVICES);
            case CLOCK_STEP -> List.of(Tool.FAKETIME);
            case KILLED_STORE, HUNG_STORE -> List.of(Tool.SEAWEEDFS);
        };
    }

    /// Returns whether all clients must make progress while it lasts, unless an operation overlaps it.
    boolean isTolerated() {
        return switch (this) {
            case KILL, PAUSE, PAUSE_AFTER_RESTART, REPEATED_PAUSE, SLOW_NODE, POWER_CUT, CLOCK_STEP -> true;
            case ISOLATION, CUT_LINK, PARTITION, ONE_WAY_PARTITION, FLAPPING_NETWORK -> true;
            case LARGE_PACKETS_LOST, LOSSY_LINK, SILENT_CONNECTIONS, RACK_CABLE, RACK_UNPLUGGED -> true;
            default -> false;
        };
    }

    boolean leavesNoMajority() {
        return this == KILL_OF_ALL || this == POWER_CUT_OF_ALL;
    }

    /// Returns whether it may strike a node of the latest release. Other faults could find bugs that are mended since.
    boolean suitsRelease() {
        return this == KILL || this == PAUSE || this == ISOLATION;
    }
}
