package io.weirlog.coordinator.group;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What a member of a classic group said of itself.
///
/// @param clientId for people who look at the group; may be empty
/// @param clientHost for people who look at the group; may be empty
/// @param sessionMillis after which it is removed if it is silent
/// @param rebalanceMillis how long the others wait for it to join again
/// @param protocolType what the group is for: `consumer`, `connect` …; all members have the same
/// @param protocols the ways of assigning that it knows, the one that it likes best first
/// @param topics that it reads, where whoever asks for it can tell that from the metadata; else empty
public record ClassicMetadata(
        Optional<InstanceId> instance,
        String clientId,
        String clientHost,
        int sessionMillis,
        int rebalanceMillis,
        String protocolType,
        List<Protocol> protocols,
        Set<String> topics) {
    /// A way of assigning, and what the leader has to know of the member for it.
    public record Protocol(String name, OpaqueBytes metadata) {}

    public ClassicMetadata {
        protocols = List.copyOf(protocols);
        topics = Collections.unmodifiableSet(new TreeSet<>(topics));
    }

    /// The size of its texts and metadata.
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
