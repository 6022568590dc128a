package io.weirlog.client;

import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Seek;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// What a consumer knows of the records before a position. Brokers detect a truncation by it.
///
/// @param readFrom the first offset that the consumer or its group has read in that epoch. It shows that the epoch had
///     records, and where to continue if an unclean election has lost them all.
record ReadEpoch(OptionalInt leaderEpoch, OptionalLong readFrom) {
    static final ReadEpoch UNKNOWN = new ReadEpoch(OptionalInt.empty(), OptionalLong.empty());

    void addTo(ExplicitPartition.Builder partition) {
        leaderEpoch.ifPresent(partition::setLastLeaderEpoch);
        readFrom.ifPresent(partition::setEpochReadFrom);
    }

    void addTo(Seek.Builder seek) {
        leaderEpoch.ifPresent(seek::setLastLeaderEpoch);
        readFrom.ifPresent(seek::setEpochReadFrom);
    }

    void addTo(CommitPosition.Builder position) {
        leaderEpoch.ifPresent(position::setLastLeaderEpoch);
        readFrom.ifPresent(position::setEpochReadFrom);
    }

    void addTo(OffsetCommit.Builder offset) {
        leaderEpoch.ifPresent(offset::setLeaderEpoch);
        readFrom.ifPresent(offset::setEpochReadFrom);
    }
}
