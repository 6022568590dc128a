package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.UUID;

/// A request to a group. It holds unvalidated client data, and is refused if they are invalid.
public sealed interface GroupRequest {
    /// A request with its sender. Every request of a client that can make a group grow comes in this form.
    record From(Caller caller, GroupRequest request) implements GroupRequest {}

    /// The request itself, without its sender.
    default GroupRequest bare() {
        return this instanceof From from ? from.request().bare() : this;
    }

    /// Returns the offsets if this is a commit, in either protocol.
    default Optional<List<OffsetCommit>> committedOffsets() {
        var bare = bare();
        if (bare instanceof CommitOffsets commit) {
            return Optional.of(commit.offsets());
        }
        return bare instanceof Classic(ClassicRequest.Commit commit) ? Optional.of(commit.offsets()) : Optional.empty();
    }

    record MemberRef(MemberId member, int epoch) {}

    /// @param offsetsReadInEpoch see [CommittedOffset]
    record OffsetCommit(
            TopicPartition partition, long nextOffset, OptionalInt leaderEpoch, long offsetsReadInEpoch, String note) {
        public OffsetCommit(TopicPartition partition, long nextOffset, OptionalInt leaderEpoch, String note) {
            this(partition, nextOffset, leaderEpoch, 0, note);
        }
    }

    /// Starts a new incarnation of a member. If the member id or instance id is already in the group, the new
    /// incarnation takes over the partitions and the previous one is fenced.
    ///
    /// @param member chosen by the client, or drawn at random for it
    record Join(GroupId group, MemberId member, MemberMetadata metadata) implements GroupRequest {}

    /// Renews a member's session and reports the partitions that it owns.
    ///
    /// @param epoch the member epoch of the last reply that the member received
    /// @param instance the instance id of a static member, used to detect that another process has replaced it
    /// @param metadata the member's new metadata, or empty to keep the current ones
    /// @param owned the member's partitions; omitting one that was revoked as of `epoch` acknowledges the
    ///     revocation
    /// @param waitMillis how long the reply may wait for a change of the assignment
    record Heartbeat(
            GroupId group,
            MemberId member,
            int epoch,
            Optional<InstanceId> instance,
            Optional<MemberMetadata> metadata,
            NavigableSet<TopicPartition> owned,
            long waitMillis)
            implements GroupRequest {
        public Heartbeat {
            owned = Collections.unmodifiableNavigableSet(new TreeSet<>(owned));
        }
    }

    record Leave(GroupId group, MemberId member, int epoch) implements GroupRequest {}

    /// Removes a static member. The caller need not be a member.
    record RemoveInstance(GroupId group, InstanceId instance) implements GroupRequest {}

    /// Reports that the connection of a Kafka member has closed. A dynamic member is then removed once it has missed
    /// two heartbeats. Its next request restores its session timeout.
    ///
    /// @param heartbeatMillis the interval that the member was last told; empty for a classic member
    record Disconnected(GroupId group, MemberId member, OptionalInt heartbeatMillis) implements GroupRequest {}

    /// A transaction that is known to be open.
    ///
    /// @param number which of the producer's transactions it is
    record Transaction(long producerId, int number) {}

    /// @param by the committing member; may be empty only if the group has no members
    /// @param request the request id, which stays the same across retries
    /// @param transaction if present, the offsets are committed together with it
    record CommitOffsets(
            GroupId group,
            Optional<MemberRef> by,
            List<OffsetCommit> offsets,
            Optional<UUID> request,
            Optional<Transaction> transaction)
            implements GroupRequest {
        public CommitOffsets {
            offsets = List.copyOf(offsets);
        }

        public CommitOffsets(
                GroupId group, Optional<MemberRef> by, List<OffsetCommit> offsets, Optional<UUID> request) {
            this(group, by, offsets, request, Optional.empty());
        }
    }

    /// Ends a transaction in all groups of one partition of `__offsets`: its offsets are committed, or dropped.
    record EndTransaction(long producerId, int transaction, boolean commits) implements GroupRequest {}

    /// @param by if present, only a coordinator that knows the member in that epoch answers. It is ignored if a
    ///     Kafka client asks about a classic or missing group
    /// @param partitions the partitions to fetch, or empty for all that have an offset
    /// @param stable whether to refuse as long as a transaction may change one of them
    record FetchOffsets(
            GroupId group, Optional<MemberRef> by, Optional<List<TopicPartition>> partitions, boolean stable)
            implements GroupRequest {}

    /// Wraps a request of the classic protocol.
    record Classic(ClassicRequest request) implements GroupRequest {}

    record DescribeGroup(GroupId group) implements GroupRequest {}

    /// @param after only greater group ids are listed; an empty string lists all groups, even one with the empty id
    /// @param onlyTransactional whether to list only the groups that have had pending offsets since the load
    record ListGroups(String after, int countMax, boolean onlyTransactional) implements GroupRequest {
        public ListGroups(String after, int countMax) {
            this(after, countMax, false);
        }
    }

    record DeleteGroup(GroupId group, boolean validateOnly) implements GroupRequest {}

    record DeleteOffsets(GroupId group, List<TopicPartition> partitions, boolean validateOnly) implements GroupRequest {
        public DeleteOffsets {
            partitions = List.copyOf(partitions);
        }
    }

    /// @param request the request id, which stays the same across retries
    record SetOffsets(GroupId group, List<OffsetCommit> offsets, boolean validateOnly, Optional<UUID> request)
            implements GroupRequest {
        public SetOffsets {
            offsets = List.copyOf(offsets);
        }
    }
}
