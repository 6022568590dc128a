package io.weirlog.kafka;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/// Tracks which clients of a [Script] are members of its consumer group, and with which protocol.
final class Membership {
    /// A member's protocol, and whether the group also has members of the other one.
    enum Kind {
        CLASSIC,
        CLASSIC_IN_MIXED_GROUP,
        CONSUMER,
        CONSUMER_IN_MIXED_GROUP;

        /// Whether Kafka serves this request to such a member.
        boolean sends(ApiKeys api, int version) {
            var isClassic = this == CLASSIC || this == CLASSIC_IN_MIXED_GROUP;
            return switch (api) {
                case JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP -> isClassic;
                case CONSUMER_GROUP_HEARTBEAT -> !isClassic;
                case OFFSET_COMMIT -> isClassic || version >= 9;
                case OFFSET_FETCH, TXN_OFFSET_COMMIT -> true;
                default -> false;
            };
        }
    }

    /// The API with which each member has joined.
    private final Map<String, ApiKeys> members = new HashMap<>();

    /// Applies a request that has succeeded.
    ///
    /// @return the kind of member that sent it; empty if the client is none
    Optional<Kind> apply(Session.Outcome success) {
        var api = success.step().api();
        var client = success.step().client();
        var isHeartbeat = api == ApiKeys.CONSUMER_GROUP_HEARTBEAT;
        if (api == ApiKeys.JOIN_GROUP || isHeartbeat) {
            members.put(client, api);
        }
        var kind = Optional.ofNullable(members.get(client)).map(this::kind);
        if (api == ApiKeys.LEAVE_GROUP
                || (isHeartbeat && (int) success.request().get("member_epoch") < 0)) {
            members.remove(client);
        }
        return kind;
    }

    private Kind kind(ApiKeys joinedWith) {
        var isMixed = members.values().stream().anyMatch(other -> other != joinedWith);
        if (joinedWith == ApiKeys.JOIN_GROUP) {
            return isMixed ? Kind.CLASSIC_IN_MIXED_GROUP : Kind.CLASSIC;
        }
        return isMixed ? Kind.CONSUMER_IN_MIXED_GROUP : Kind.CONSUMER;
    }
}
