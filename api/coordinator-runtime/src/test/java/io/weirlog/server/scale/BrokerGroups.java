package io.weirlog.server.scale;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.Caller;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.CoordinatorMemory;
import io.weirlog.server.group.GroupKind;
import io.weirlog.server.group.OffsetsTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/// The group machines of one broker, with the memory that a node with this JVM's heap gives them by default, beside
/// its image and its replicas. All groups belong to one user. Time stands still, and the machines' records are encoded
/// and then dropped.
final class BrokerGroups {
    static final int MEMBERS = 10;

    private static final Moment NOW = new Moment(0, 1_800_000_000_000L);
    private static final Caller CALLER = Caller.grpc("shop");
    private static final int HEARTBEAT_ROUNDS_MAX = 10;

    private final GroupKind kind = new GroupKind(config());
    private final Map<TopicPartition, CoordinatorMachine<GroupRequest, GroupReply>> machines = new HashMap<>();
    private long requests;

    BrokerGroups(BrokerId broker, MetadataImage image) {
        var offsets = OffsetsTopic.in(image).orElseThrow();
        var account = IdleNode.account();
        long replicas =
                image.partitions(partition -> partition.isHostedBy(broker)).size();
        account.heap().charge(Holder.REPLICAS, replicas * OwnRoom.of(account).replicaBytes());
        account.heap().charge(Holder.METADATA, image.state().heapBytes());
        var memory =
                new CoordinatorMemory(kind.memoryBytes(), kind.topic().partitions(), account.heap(), kind.holder());
        memory.divideAmong((int) offsets.partitions().stream()
                .filter(partition -> partition.replicas().contains(broker))
                .count());
        for (var partition : offsets.partitions()) {
            if (partition.leader().equals(Optional.of(broker))) {
                var machine = kind.newMachine(memory.open());
                var _ = machine.step(new CoordinatorEvent.Loaded<>(NOW));
                machines.put(new TopicPartition(offsets.id(), partition.partition()), machine);
            }
        }
        topicsChanged(image);
    }

    private static GroupConfig config() {
        var defaults = GroupConfig.DEFAULT;
        return new GroupConfig(
                IdleNode.CONFIG.coordination().memoryBytesPerKind(),
                defaults.membersMax(),
                defaults.sessionMillisMin(),
                defaults.sessionMillisMax(),
                defaults.rebalanceMillisMax(),
                defaults.heartbeatMillis(),
                defaults.offsetsRetentionMillis(),
                defaults.initialRebalanceMillis(),
                defaults.blankGroupMillis());
    }

    /// Tells the machines of a change of topics, and lets them finish the work that it causes.
    void topicsChanged(MetadataImage image) {
        kind.follow(image, true);
        for (var machine : machines.values()) {
            var _ = machine.step(new CoordinatorEvent.TopicsChanged<>(NOW, image));
            while (machine.nextTickMillis().orElse(Long.MAX_VALUE) <= NOW.monotonicMillis()) {
                var _ = machine.step(new CoordinatorEvent.Tick<>(NOW));
            }
        }
    }

    /// Lets the members join, share the topic's partitions, and commit them. Returns false if a request is refused.
    boolean add(TopicPartition coordinator, GroupId group, String topic) {
        var members = new ArrayList<GroupReply.Membership>();
        for (int i = 0; i < MEMBERS; i++) {
            var metadata = new MemberMetadata(
                    Optional.empty(),
                    "consumer-" + i,
                    Commands.zoneOf(i).orElseThrow(),
                    Subscription.of(topic),
                    GroupConfig.SESSION_MILLIS_DEFAULT,
                    GroupConfig.REBALANCE_MILLIS_DEFAULT,
                    AssignorKind.STICKY);
            var join =
                    new GroupRequest.Join(group, new MemberId(UUID.randomUUID().toString()), metadata);
            if (!(ask(coordinator, join) instanceof GroupReply.Membership member)) {
                return false;
            }
            members.add(member);
        }
        for (int round = 0; !areSettled(members); round++) {
            if (round == HEARTBEAT_ROUNDS_MAX) {
                throw new IllegalStateException(group + " does not settle: " + members);
            }
            for (int i = 0; i < MEMBERS; i++) {
                if (!(ask(coordinator, heartbeat(group, members.get(i))) instanceof GroupReply.Membership member)) {
                    return false;
                }
                members.set(i, member);
            }
        }
        return members.stream()
                .allMatch(member -> ask(coordinator, commit(group, member)) instanceof GroupReply.PartitionResults all
                        && all.results().stream().allMatch(Optional::isEmpty));
    }

    private static boolean areSettled(List<GroupReply.Membership> members) {
        return members.stream()
                .allMatch(member ->
                        member.revoking().isEmpty() && member.assigned().size() == Commands.TOPIC_PARTITIONS / MEMBERS);
    }

    private static GroupRequest heartbeat(GroupId group, GroupReply.Membership member) {
        return new GroupRequest.Heartbeat(
                group, member.member(), member.epoch(), Optional.empty(), Optional.empty(), member.assigned(), 0);
    }

    private static GroupRequest commit(GroupId group, GroupReply.Membership member) {
        var offsets = member.assigned().stream()
                .map(partition -> new GroupRequest.OffsetCommit(partition, 1_000_000, OptionalInt.of(0), ""))
                .toList();
        var by = new GroupRequest.MemberRef(member.member(), member.epoch());
        return new GroupRequest.CommitOffsets(group, Optional.of(by), offsets, Optional.of(UUID.randomUUID()));
    }

    private GroupReply ask(TopicPartition coordinator, GroupRequest request) {
        var number = new RequestNumber(++requests);
        var event = new CoordinatorEvent.Requested<GroupRequest>(NOW, number, new GroupRequest.From(CALLER, request));
        return Optional.ofNullable(machines.get(coordinator)).orElseThrow().step(event).replies().stream()
                .filter(reply -> reply.number().equals(number))
                .findFirst()
                .orElseThrow()
                .reply();
    }
}
