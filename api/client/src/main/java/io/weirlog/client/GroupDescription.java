package io.weirlog.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// One consumer group, as its coordinator sees it.
///
/// @param reason why the group is not stable, and which members it waits for; empty if it is stable
/// @param partitions the partitions that have a committed offset or are assigned to a member
public record GroupDescription(
        String group,
        GroupState state,
        String reason,
        LeaderDescription coordinator,
        List<Member> members,
        List<Partition> partitions) {
    public GroupDescription {
        members = List.copyOf(members);
        partitions = List.copyOf(partitions);
    }

    /// @param instance a static member's instance id, which survives restarts; empty for a dynamic member
    /// @param clientId the client id that the member reported
    /// @param assigned the partitions assigned to the member
    /// @param revoking the partitions that the member must release and still holds
    public record Member(
            String member,
            Optional<String> instance,
            String clientId,
            int epoch,
            List<PartitionRef> assigned,
            List<PartitionRef> revoking) {
        public Member {
            assigned = List.copyOf(assigned);
            revoking = List.copyOf(revoking);
        }
    }

    /// @param committed the committed offset; empty if there is none
    /// @param highWatermark the end of the readable records; empty if the partition's leader was unreachable
    /// @param lagRecords the records between the committed offset and the high watermark; empty if the leader was
    ///     unreachable
    /// @param lagAge the age of the first uncommitted record; empty if unknown
    /// @param member the member to which the partition is assigned, if any
    public record Partition(
            PartitionRef partition,
            OptionalLong committed,
            OptionalLong highWatermark,
            OptionalLong lagRecords,
            Optional<Duration> lagAge,
            Optional<String> member) {}
}
