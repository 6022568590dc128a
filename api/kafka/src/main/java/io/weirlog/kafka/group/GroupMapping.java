package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.group.ClassicReply;
import io.weirlog.coordinator.group.GroupReply.GroupSummary;
import io.weirlog.coordinator.group.KafkaMember;
import io.weirlog.coordinator.group.MemberMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;

/// Maps the states, types and assignors of groups to Kafka's.
final class GroupMapping {
    private GroupMapping() {}

    /// Whether the group has members that use server-side assignment (KIP-848).
    static boolean hasConsumers(GroupSummary group) {
        return group.classic().isEmpty() && group.members() > 0;
    }

    /// A group without members keeps the type of its last Kafka members, and is otherwise classic.
    static GroupType type(GroupSummary group) {
        return hasConsumers(group) || group.isKafkaConsumer() ? GroupType.CONSUMER : GroupType.CLASSIC;
    }

    static GroupState state(GroupSummary group) {
        return group.classic().map(classic -> state(classic.state())).orElseGet(() -> switch (group.state()) {
            case EMPTY -> GroupState.EMPTY;
            case STABLE -> GroupState.STABLE;
            case RECONCILING -> GroupState.RECONCILING;
        });
    }

    private static GroupState state(ClassicReply.State state) {
        return switch (state) {
            case EMPTY -> GroupState.EMPTY;
            case PREPARING_REBALANCE -> GroupState.PREPARING_REBALANCE;
            case COMPLETING_REBALANCE -> GroupState.COMPLETING_REBALANCE;
            case STABLE -> GroupState.STABLE;
            case DEAD -> GroupState.DEAD;
        };
    }

    /// Empty for a group that never had members, only offsets.
    static String protocolType(GroupSummary group) {
        return group.classic()
                .map(ClassicReply.Summary::protocolType)
                .orElse(group.epoch() == 0 ? "" : ConsumerProtocol.PROTOCOL_TYPE);
    }

    /// Returns Kafka's name for an assignor. Kafka's `uniform` assignor is sticky too.
    static String assignor(AssignorKind kind) {
        return switch (kind) {
            case STICKY, UNIFORM -> "uniform";
            case RANGE -> "range";
        };
    }

    /// Returns a client's address as Kafka prints it; empty if it is unknown.
    static String host(String address) {
        return address.isEmpty() ? "" : "/" + address;
    }

    static String host(MemberMetadata member) {
        return host(member.kafka().map(KafkaMember::host).orElse(""));
    }
}
