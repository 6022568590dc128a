package io.weirlog.coordinator.group;

import java.util.Optional;

/// The details that a member reported when it joined. `clientId` and `rack` only serve descriptions of the group, and
/// may be empty.
public record MemberMetadata(
        Optional<InstanceId> instance,
        String clientId,
        String rack,
        Subscription subscription,
        int sessionMillis,
        int rebalanceMillis,
        AssignorKind assignor) {}
