package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An in-sync set with one known bug put back.
final class BuggyInSyncSet extends InSyncSet {
    private final @Nullable Bug bug;

    BuggyInSyncSet(@Nullable Bug bug, PartitionMetadata metadata) {
        super(metadata);
        this.bug = bug;
    }

    @Override
    List<BrokerId> maximal() {
        return switch (bug) {
            case COUNT_COMMITTED_ONLY -> metadata().inSync();
            case SHRINK_BEFORE_GRANTED -> wanted().orElseGet(super::maximal);
            case null, default -> super.maximal();
        };
    }

    @Override
    void unknown(long number) {
        if (bug == Bug.FORGET_UNKNOWN_OUTCOME) {
            refused(number, false);
        } else {
            super.unknown(number);
        }
    }

    @Override
    void altered(long number, long partitionEpoch) {
        var wanted = wanted();
        var known = metadata();
        if (bug == Bug.GRANTED_SET_COUNTS_AT_ONCE && wanted.isPresent() && partitionEpoch > known.partitionEpoch()) {
            adopt(new PartitionMetadata(
                    known.leaderEpoch(),
                    partitionEpoch,
                    known.replicas(),
                    wanted.get(),
                    known.inSyncMin(),
                    known.brokers()));
        } else {
            super.altered(number, partitionEpoch);
        }
    }

    @Override
    boolean isBelowMinimum() {
        return bug != Bug.NO_FREEZE_BELOW_MINIMUM && super.isBelowMinimum();
    }
}
