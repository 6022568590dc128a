package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.AssignorKind;
import java.util.List;
import java.util.Optional;

/// The details that a member reported when it joined. `clientId` and `rack` only serve descriptions of the group, and
/// may be empty.
///
/// @param kafka empty for gRPC members
public record MemberMetadata(
        Optional<InstanceId> instance,
        String clientId,
        String rack,
        Subscription subscription,
        int sessionMillis,
        int rebalanceMillis,
        AssignorKind assignor,
        Optional<KafkaMember> kafka) {
    /// Creates the metadata of a gRPC member.
    public MemberMetadata(
            Optional<InstanceId> instance,
            String clientId,
            String rack,
            Subscription subscription,
            int sessionMillis,
            int rebalanceMillis,
            AssignorKind assignor) {
        this(instance, clientId, rack, subscription, sessionMillis, rebalanceMillis, assignor, Optional.empty());
    }

    public MemberMetadata with(KafkaMember details) {
        return new MemberMetadata(
                instance, clientId, rack, subscription, sessionMillis, rebalanceMillis, assignor, Optional.of(details));
    }

    public MemberMetadata with(Subscription wanted) {
        return new MemberMetadata(instance, clientId, rack, wanted, sessionMillis, rebalanceMillis, assignor, kafka);
    }

    public MemberMetadata withSessionMillis(int millis) {
        return new MemberMetadata(instance, clientId, rack, subscription, millis, rebalanceMillis, assignor, kafka);
    }

    /// Returns the metadata after a static member has stopped.
    public MemberMetadata released() {
        return kafka.map(details ->
                        with(new KafkaMember(details.host(), true, details.classicProtocols(), details.abstains())))
                .orElse(this);
    }

    public boolean isClassic() {
        return !classicProtocols().isEmpty();
    }

    /// Whether `assignor` counts as the member's choice.
    boolean votes() {
        return !isClassic() && kafka.filter(KafkaMember::abstains).isEmpty();
    }

    List<String> classicProtocols() {
        return kafka.map(KafkaMember::classicProtocols).orElse(List.of());
    }

    /// Whether this is a member with `group.protocol=consumer` that has not released its instance id.
    boolean isRunningConsumer() {
        return kafka.isPresent() && !isClassic() && !kafka.get().isReleased();
    }
}
