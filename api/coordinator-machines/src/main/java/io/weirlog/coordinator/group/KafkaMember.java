package io.weirlog.coordinator.group;

import java.util.List;

/// The details that only Kafka's members have. A member with these follows Kafka's rules where those of gRPC differ.
///
/// @param host the client's address, for descriptions of the group; may be empty
/// @param isReleased whether a static member has stopped, so that another process may take its instance id
/// @param classicProtocols the assignment protocols of a classic member ([MixedGroups]); empty for all others
/// @param abstains whether the member has named no assignor, so that the one in its metadata is no vote
public record KafkaMember(String host, boolean isReleased, List<String> classicProtocols, boolean abstains) {
    public KafkaMember {
        classicProtocols = List.copyOf(classicProtocols);
    }

    /// Returns the details of a running member with `group.protocol=consumer`.
    public static KafkaMember consumer(String host) {
        return new KafkaMember(host, false, List.of(), false);
    }

    public KafkaMember abstaining(boolean fromNowOn) {
        return new KafkaMember(host, isReleased, classicProtocols, fromNowOn);
    }
}
