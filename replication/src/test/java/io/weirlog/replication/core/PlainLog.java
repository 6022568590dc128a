package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.EpochEnd;
import java.util.Optional;

/// A log of nothing but its ends, all of it of the leader's epoch.
public final class PlainLog implements LogOutline {
    static final LeaderEpoch EPOCH = new LeaderEpoch(3);

    long start = 10;
    long end = 100;
    long synced = Long.MAX_VALUE;
    int reads;
    public boolean isAnswered;
    /// A later one stands for an epoch that has begun without records.
    public LeaderEpoch latestEpoch = EPOCH;

    @Override
    public boolean hasAnsweredBatch(Offset from) {
        return isAnswered;
    }

    @Override
    public Offset droppedDeletesEnd() {
        return Offset.ZERO;
    }

    @Override
    public Offset start() {
        return new Offset(start);
    }

    @Override
    public Offset batchAt(Offset offset) {
        reads++;
        return offset;
    }

    @Override
    public Offset end() {
        return new Offset(end);
    }

    @Override
    public Offset syncedEnd() {
        return new Offset(Math.min(synced, end));
    }

    @Override
    public Optional<LeaderEpoch> latestEpoch() {
        return Optional.of(latestEpoch);
    }

    @Override
    public Optional<LeaderEpoch> earliestEpoch() {
        return Optional.of(EPOCH);
    }

    @Override
    public EpochEnd endOfEpoch(LeaderEpoch epoch) {
        return EPOCH.isAfter(epoch) ? new EpochEnd(epoch, start()) : new EpochEnd(EPOCH, end());
    }
}
