package io.weirlog.coordinator.group;

import java.util.stream.Stream;

/// Tells which partitions are younger than a group ([YoungPartitions]). Both indexes are 0 below feature level 7.
///
/// @param sinceIndex a partition with a higher creation index is younger than the group's members or offsets
/// @param joinIndex the newest creation index when the group last got its first member
/// @param hasGivenWay whether the group has lost its offsets for lack of memory. It may have read any partition, so it
///     reads from the start wherever it has no offset, until it is deleted
/// @param isStandbysOwn whether a client has begun the group in a standby; see [StandbyGroups]
public record GroupOrigin(long sinceIndex, long joinIndex, boolean hasGivenWay, boolean isStandbysOwn) {
    public static final GroupOrigin UNKNOWN = new GroupOrigin(0, 0, false, false);

    /// Returns the origin of a group that gets its first member.
    ///
    /// Kafka's clients match their patterns themselves, up to minutes late. A client can thus commit and stop
    /// without having seen a new topic, so the members before this one count too.
    ///
    /// @param joinIndex the newest creation index when the member joined
    static GroupOrigin atFirstJoin(Group group, long joinIndex, boolean isKafka) {
        var pending = group.pending().values().stream()
                .flatMap(offsets -> offsets.values().stream())
                .map(PendingOffset::offset);
        var oldestOffset = Stream.concat(group.offsets().values().stream(), pending)
                .mapToLong(CommittedOffset::metadataIndex)
                .min();
        var meta = group.meta();
        if (oldestOffset.isEmpty()) {
            return meta.origin().at(joinIndex, joinIndex);
        }
        long membersIndex = isKafka && meta.epoch() > 0 ? meta.origin().joinIndex() : joinIndex;
        return meta.origin().at(Math.min(membersIndex, oldestOffset.getAsLong()), joinIndex);
    }

    private GroupOrigin at(long since, long join) {
        return new GroupOrigin(since, join, hasGivenWay, isStandbysOwn);
    }

    GroupOrigin owned(boolean isOwn) {
        return new GroupOrigin(sinceIndex, joinIndex, hasGivenWay, isOwn);
    }

    GroupOrigin givingWay() {
        return new GroupOrigin(sinceIndex, joinIndex, true, isStandbysOwn);
    }
}
