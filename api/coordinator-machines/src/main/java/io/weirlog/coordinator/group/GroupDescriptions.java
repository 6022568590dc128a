package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.CooldownQueue;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Describes a group, and why it is not stable.
final class GroupDescriptions {
    /// The maximum number of members, and of partitions per member, that an explanation names.
    private static final int NAMED_MAX = 5;
    /// The maximum number of revoking members to report, and likewise of waiting members.
    private static final int DELAYS_MAX = 20;

    private final GroupStore store;
    private final SubscribedTopics topics;
    private final HeartbeatTracker heartbeats;
    private final ClassicGroups classic;
    private final CooldownQueue<GroupId> toRegroup;

    GroupDescriptions(
            GroupStore store,
            SubscribedTopics topics,
            HeartbeatTracker heartbeats,
            ClassicGroups classic,
            CooldownQueue<GroupId> toRegroup) {
        this.store = store;
        this.topics = topics;
        this.heartbeats = heartbeats;
        this.classic = classic;
        this.toRegroup = toRegroup;
    }

    GroupReply describe(GroupId id, Moment now) {
        var classicGroup = classic.living(id);
        if (store.group(id).isEmpty() && classicGroup.isEmpty()) {
            return Offsets.unknownGroup(id);
        }
        // A classic group is not in the log before its first generation.
        var group = store.group(id).orElseGet(() -> new Group(id));
        var members = new ArrayList<GroupReply.MemberDescription>();
        group.members()
                .forEach((member, metadata) -> members.add(new GroupReply.MemberDescription(
                        member,
                        metadata,
                        group.assignment(member),
                        group.target(member),
                        heartbeats.silentMillis(new MemberKey(id, member), now),
                        host(new MemberKey(id, member), metadata, now))));
        var unsettled = group.members().keySet().stream()
                .filter(member -> !group.isSettled(member))
                .toList();
        var delays = classicGroup.map(one -> delays(one, now)).orElseGet(() -> delays(group, unsettled, now));
        return new GroupReply.Described(new GroupReply.GroupDescription(
                summary(id),
                reason(delays, unsettled),
                delays,
                group.meta(),
                members,
                classicGroup
                        .map(one -> one.members().described(one.protocol(), now))
                        .orElseGet(List::of),
                topics.topics().visible(group.offsets())));
    }

    private String host(MemberKey member, MemberMetadata metadata, Moment now) {
        return metadata.kafka()
                .map(KafkaMember::host)
                .orElseGet(() -> heartbeats.session(member, now).host());
    }

    GroupReply list(String after, int countMax, boolean onlyTransactional) {
        var from = new GroupId(after);
        int count = Math.clamp(countMax, 0, GroupConfig.LISTED_GROUPS_MAX);
        var ids = new TreeSet<>(
                onlyTransactional ? Set.<GroupId>of() : classic.living().tailSet(from, after.isEmpty()));
        store.groups().tailMap(from, after.isEmpty()).values().stream()
                .filter(group -> !onlyTransactional || group.hasHadPending())
                .map(Group::id)
                .limit(count)
                .forEach(ids::add);
        return new GroupReply.Listed(
                ids.stream().limit(count).map(this::summary).toList());
    }

    private GroupReply.GroupSummary summary(GroupId id) {
        return classic.living(id).map(GroupDescriptions::summary).orElseGet(() -> summary(store.existing(id)));
    }

    private static GroupReply.GroupSummary summary(ClassicGroup group) {
        var isStable = group.state() == ClassicReply.State.STABLE;
        var members = group.members();
        return new GroupReply.GroupSummary(
                group.id(),
                isStable ? GroupReply.GroupState.STABLE : GroupReply.GroupState.RECONCILING,
                members.size(),
                group.generation(),
                Optional.of(new ClassicReply.Summary(group.state(), members.protocolType(), group.protocol())),
                false);
    }

    private GroupReply.GroupSummary summary(Group group) {
        var state = GroupReply.GroupState.EMPTY;
        if (!group.members().isEmpty()) {
            state = group.isStable() && !toRegroup.contains(group.id())
                    ? GroupReply.GroupState.STABLE
                    : GroupReply.GroupState.RECONCILING;
        }
        return new GroupReply.GroupSummary(
                group.id(),
                state,
                group.members().size(),
                group.meta().epoch(),
                Optional.empty(),
                group.meta().isKafkaConsumer());
    }

    private static List<GroupDelay> delays(ClassicGroup group, Moment now) {
        return switch (group.state()) {
            case PREPARING_REBALANCE -> List.of(group.joining(NAMED_MAX, now));
            case COMPLETING_REBALANCE ->
                List.of(new GroupDelay.Assigning(
                        group.rebalanceReason(),
                        group.members().those(member -> group.isLeader(member.id())).stream()
                                .map(ClassicMember::id)
                                .toList()));
            case EMPTY, STABLE, DEAD -> List.of();
        };
    }

    /// Lists the revoking members first, because the others wait for them.
    private List<GroupDelay> delays(Group group, List<MemberId> unsettled, Moment now) {
        var delays = new ArrayList<GroupDelay>();
        if (toRegroup.contains(group.id())) {
            delays.add(new GroupDelay.Regrouping());
        }
        unsettled.stream()
                .flatMap(member -> revoking(group, member, now).stream())
                .limit(DELAYS_MAX)
                .forEach(delays::add);
        unsettled.stream()
                .flatMap(member -> waiting(group, member).stream())
                .limit(DELAYS_MAX)
                .forEach(delays::add);
        return delays;
    }

    private Optional<GroupDelay> revoking(Group group, MemberId member, Moment now) {
        var current = group.assignment(member);
        if (current.revoking().isEmpty()) {
            return Optional.empty();
        }
        var key = new MemberKey(group.id(), member);
        return Optional.of(new GroupDelay.Revoking(
                member,
                current.revoking().navigableKeySet(),
                heartbeats.heldMillis(key, now).orElse(0),
                heartbeats.silentMillis(key, now),
                heartbeats.revokeMillis(key, now).orElse(0)));
    }

    private static Optional<GroupDelay> waiting(Group group, MemberId member) {
        var awaited = group.awaited(member);
        if (awaited.isEmpty()) {
            return Optional.empty();
        }
        var holders = awaited.stream()
                .flatMap(partition -> group.owner(partition).stream())
                .distinct()
                .limit(NAMED_MAX)
                .toList();
        return Optional.of(new GroupDelay.Waiting(member, awaited, holders));
    }

    private String reason(List<GroupDelay> delays, List<MemberId> unsettled) {
        var reasons = new ArrayList<String>();
        var named = new HashSet<MemberId>();
        for (var delay : delays.subList(0, Math.min(NAMED_MAX, delays.size()))) {
            reasons.add(text(delay));
            member(delay).ifPresent(named::add);
        }
        var left = unsettled.stream().filter(member -> !named.contains(member)).count();
        if (left > 0) {
            reasons.add("%d more members are not settled".formatted(left));
        }
        return String.join("; ", reasons);
    }

    private static Optional<MemberId> member(GroupDelay delay) {
        return switch (delay) {
            case GroupDelay.Revoking revoking -> Optional.of(revoking.member());
            case GroupDelay.Waiting waiting -> Optional.of(waiting.member());
            case GroupDelay.Regrouping _, GroupDelay.Joining _, GroupDelay.Assigning _ -> Optional.empty();
        };
    }

    private String text(GroupDelay delay) {
        return switch (delay) {
            case GroupDelay.Regrouping() -> "a rebalance is pending, because members or topics have changed";
            case GroupDelay.Revoking(var member, var partitions, var _, var silentMillis, var fencedMillis) ->
                "member %s has not acknowledged that it lost %s; silent for %s s, fenced in %s s if it does not"
                        .formatted(member, names(partitions), silentMillis / 1000, fencedMillis / 1000);
            case GroupDelay.Waiting(var member, var partitions, var holders) ->
                "member %s waits for %s, which %s has not released"
                        .formatted(
                                member,
                                names(partitions),
                                holders.stream().map(MemberId::value).collect(Collectors.joining(", ")));
            case GroupDelay.Joining joining ->
                "%s; %d of %d members have joined again"
                        .formatted(joining.cause(), joining.joined(), joining.members());
            case GroupDelay.Assigning(var cause, var _) -> cause + "; waiting for the leader's assignment";
        };
    }

    private String names(Collection<TopicPartition> partitions) {
        List<String> named =
                partitions.stream().limit(NAMED_MAX).map(topics.topics()::text).toList();
        var more = partitions.size() - named.size();
        return String.join(", ", named) + (more > 0 ? " and %d more".formatted(more) : "");
    }
}
