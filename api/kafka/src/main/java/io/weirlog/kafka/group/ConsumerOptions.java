package io.weirlog.kafka.group;

import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.KafkaMember;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.server.request.ClientIdentity;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Reads the options of a member of a KIP-848 consumer group. The member sends all of them when it joins, and later
/// only those that have changed.
final class ConsumerOptions {
    /// A pattern that matches no topic. Clients that match patterns themselves may find none, and subscribe to nothing.
    private static final String NOTHING = "";

    private ConsumerOptions() {}

    static MemberMetadata first(ConsumerGroupHeartbeatRequestData request, ClientIdentity client) {
        if (request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null) {
            throw Errors.INVALID_REQUEST.exception("a joining member must send its subscription");
        }
        if ("".equals(request.instanceId())) {
            throw Errors.INVALID_REQUEST.exception("the instance id must not be empty");
        }
        var nothing = new MemberMetadata(
                Optional.ofNullable(request.instanceId()).map(InstanceId::new),
                client.clientId()
                        .substring(0, Math.min(client.clientId().length(), GroupConfig.ID_CHARS_MAX))
                        .strip(),
                "",
                new Subscription(List.of(), Optional.of(NOTHING)),
                GroupConfig.SESSION_MILLIS_DEFAULT,
                GroupConfig.REBALANCE_MILLIS_DEFAULT,
                AssignorKind.STICKY);
        return changed(nothing.with(details(client).abstaining(true)), request);
    }

    static KafkaMember details(ClientIdentity client) {
        return KafkaMember.consumer(client.ip().map(InetAddress::getHostAddress).orElse(""));
    }

    static MemberMetadata changed(MemberMetadata before, ConsumerGroupHeartbeatRequestData request) {
        return new MemberMetadata(
                before.instance(),
                before.clientId(),
                Objects.requireNonNullElse(request.rackId(), before.rack()),
                subscription(before.subscription(), request),
                before.sessionMillis(),
                request.rebalanceTimeoutMs() < 0
                        ? before.rebalanceMillis()
                        : Math.clamp(request.rebalanceTimeoutMs(), 1, GroupConfig.DEFAULT.rebalanceMillisMax()),
                Optional.ofNullable(request.serverAssignor())
                        .map(ConsumerOptions::assignor)
                        .orElse(before.assignor()),
                before.kafka().map(details -> request.serverAssignor() == null ? details : details.abstaining(false)));
    }

    private static Subscription subscription(Subscription before, ConsumerGroupHeartbeatRequestData request) {
        var topics = Objects.requireNonNullElse(request.subscribedTopicNames(), before.topics());
        var pattern = Optional.ofNullable(request.subscribedTopicRegex())
                .or(before::pattern)
                .filter(text -> !text.equals(NOTHING));
        return new Subscription(topics, topics.isEmpty() ? pattern.or(() -> Optional.of(NOTHING)) : pattern);
    }

    private static AssignorKind assignor(String name) {
        return switch (name) {
            case "uniform" -> AssignorKind.STICKY;
            case "range" -> AssignorKind.RANGE;
            default ->
                throw Errors.UNSUPPORTED_ASSIGNOR.exception(
                        "there is no assignor '" + name + "': choose uniform or range");
        };
    }
}
