package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupMachine;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorKind;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.coordinator.FollowedTopics;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The coordinator kind for consumer groups.
public final class GroupKind implements CoordinatorKind<GroupRequest, GroupReply> {
    private static final Subject SUBJECT = new Subject("group", "groups", "group_id");

    private final GroupConfig config;
    private final FollowedTopics topics = new FollowedTopics(OffsetsTopic.TOPIC);

    public GroupKind(GroupConfig config) {
        this.config = config;
    }

    @Override
    public CoordinatorTopic topic() {
        return OffsetsTopic.TOPIC;
    }

    @Override
    public Holder holder() {
        return Holder.GROUPS;
    }

    @Override
    public Subject subject() {
        return SUBJECT;
    }

    @Override
    public CoordinatorMachine<GroupRequest, GroupReply> newMachine(MemoryBudget memory) {
        return new GroupMachineAdapter(new GroupMachine(config, memory), topics::get, topics::site);
    }

    @Override
    public long memoryBytes() {
        return config.memoryBytes();
    }

    @Override
    public HeapAccount.OwnLimit ownLimit(long usedBytes, long budgetBytes) {
        var limit = CoordinatorKind.super.ownLimit(usedBytes, budgetBytes);
        return config.offsetsRetentionMillis().isPresent()
                ? limit
                : new HeapAccount.OwnLimit(
                        limit.usedBytes(),
                        limit.bytesMax(),
                        limit.key(),
                        "; otherwise groups that have been unused for seven days will lose their offsets");
    }

    @Override
    public boolean needsNewestMetadata(MetadataImage image, GroupRequest request) {
        return Stream.concat(fetched(request), restored(request))
                .anyMatch(partition -> image.partition(partition).isEmpty());
    }

    /// Returns the partitions that a fetch names. A reader that hears of no offset in a new one may skip its records.
    static Stream<TopicPartition> fetched(GroupRequest request) {
        return request.bare() instanceof GroupRequest.FetchOffsets fetch
                ? fetch.partitions().stream()
                        .flatMap(List::stream)
                        .filter(partition -> partition.partition() != GroupRequests.NO_PARTITION)
                : Stream.empty();
    }

    /// Returns the partitions of a commit that may come from a restore or a mirror, which have just created them. Other
    /// commits must not wait for a controller because of a deleted topic.
    static Stream<TopicPartition> restored(GroupRequest request) {
        return request instanceof GroupRequest.From(var caller, GroupRequest.CommitOffsets commit)
                        && caller.isKafka()
                        && commit.by().isEmpty()
                        && commit.transaction().isEmpty()
                ? commit.offsets().stream().map(GroupRequest.OffsetCommit::partition)
                : Stream.empty();
    }

    /// Changes of members do not wait, because a rebalance needs several of them in a row.
    @Override
    public boolean sharesAppends(CoordinatorEvent<GroupRequest> event) {
        return event instanceof CoordinatorEvent.Requested<GroupRequest> requested
                && requested.request().committedOffsets().isPresent();
    }

    @Override
    public GroupReply loading(Duration since, String why) {
        return new GroupReply.Refused(
                GroupError.COORDINATOR_LOADING,
                "the group's coordinator has been loading for %d ms: %s; try again".formatted(since.toMillis(), why));
    }

    @Override
    public GroupReply busy(int requestsMax) {
        return new GroupReply.Refused(
                GroupError.BUSY, "the group's coordinator has " + requestsMax + " requests in flight: try again later");
    }

    @Override
    public Optional<Problem> refusal(GroupReply reply, String group) {
        if (reply instanceof GroupReply.Refused refused && refused.reason() == GroupError.NOT_PRIMARY) {
            var what = "group '" + ServerProblems.shortened(group) + "' works only in the primary";
            return Optional.of(MirrorProblems.notPrimary(topics.image().site(), what));
        }
        return reply instanceof GroupReply.Refused refused
                ? Optional.of(GroupProblems.problem(refused, group))
                : Optional.empty();
    }

    /// Membership requests are accepted even while nothing can be committed, so that sessions do not expire.
    @Override
    public boolean needsCommit(GroupRequest request) {
        return switch (request) { // No default: a new request type must be classified here.
            case GroupRequest.CommitOffsets _,
                    GroupRequest.SetOffsets _,
                    GroupRequest.DeleteOffsets _,
                    GroupRequest.DeleteGroup _,
                    GroupRequest.EndTransaction _ -> true;
            case GroupRequest.From(var _, var inner) -> needsCommit(inner);
            case GroupRequest.Classic(var classic) -> classic instanceof ClassicRequest.Commit;
            case GroupRequest.Heartbeat _,
                    GroupRequest.Join _,
                    GroupRequest.Leave _,
                    GroupRequest.Disconnected _,
                    GroupRequest.RemoveInstance _,
                    GroupRequest.FetchOffsets _,
                    GroupRequest.DescribeGroup _,
                    GroupRequest.ListGroups _ -> false;
        };
    }

    @Override
    public GroupReply cannotCommit() {
        return new GroupReply.Refused(
                GroupError.COORDINATOR_LOADING,
                "nothing can be committed: too few replicas of the group's partition of " + OffsetsTopic.TOPIC.name()
                        + " are in sync, or one of them is slow; try again");
    }

    @Override
    public void follow(MetadataImage image, boolean topicsChanged) {
        topics.follow(image, topicsChanged);
    }
}
