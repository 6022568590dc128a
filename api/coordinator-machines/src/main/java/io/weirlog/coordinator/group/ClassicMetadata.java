package io.weirlog.coordinator.group;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The details that a member of a classic group reported when it joined.
///
/// @param clientId for descriptions of the group; may be empty
/// @param clientHost for descriptions of the group; may be empty
/// @param sessionMillis the silence after which the member is removed
/// @param rebalanceMillis how long the others wait for it to rejoin
/// @param protocolType such as `consumer` or `connect`; the same for all members
/// @param protocols the assignment protocols that it supports, the preferred one first
/// @param topics its subscription, if the caller can decode it from the protocols; otherwise empty
public record ClassicMetadata(
        Optional<InstanceId> instance,
        String clientId,
        String clientHost,
        int sessionMillis,
        int rebalanceMillis,
        String protocolType,
        List<Protocol> protocols,
        Set<String> topics) {
    /// An assignment protocol, and the member's metadata that the leader needs for it.
    public record Protocol(String name, OpaqueBytes metadata) {}

    public ClassicMetadata {
        protocols = List.copyOf(protocols);
        topics = Collections.unmodifiableSet(new TreeSet<>(topics));
    }

    /// Returns a copy for a member that joins again. As in Kafka, it stays static even if it omits its instance id.
    ClassicMetadata keeping(Optional<InstanceId> known) {
        return new ClassicMetadata(
                instance.or(() -> known),
                clientId,
                clientHost,
                sessionMillis,
                rebalanceMillis,
                protocolType,
                protocols,
                topics);
    }

    /// Returns the size of the member's strings and protocol metadata.
    long bytes() {
        long bytes = (long) clientId.length() + clientHost.length() + protocolType.length();
        for (var protocol : protocols) {
            bytes += protocol.name().length() + protocol.metadata().size();
        }
        for (var topic : topics) {
            bytes += topic.length();
        }
        return bytes;
    }
}
