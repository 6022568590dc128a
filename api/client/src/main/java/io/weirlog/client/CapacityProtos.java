package io.weirlog.client;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Converts capacity quotas to and from their protobuf messages.
final class CapacityProtos {
    private CapacityProtos() {}

    /// Returns empty for a kind of subject that this client does not know.
    static Optional<CapacityQuota> quota(io.weirlog.v1.CapacityQuota quota) {
        var said = quota.getSubject();
        Optional<CapacitySubject> subject = switch (said.getSubjectCase()) {
            case USER -> Optional.of(new CapacitySubject.User(said.getUser()));
            case DEFAULT_USER -> Optional.of(new CapacitySubject.DefaultUser());
            case TOPIC_PREFIX -> Optional.of(new CapacitySubject.Topics(said.getTopicPrefix()));
            case SUBJECT_NOT_SET -> Optional.empty();
        };
        var owner = Optional.of(quota.getOwner()).filter(name -> !name.isEmpty());
        return subject.map(
                known -> new CapacityQuota(known, byKey(quota.getLimitsMap()), byKey(quota.getUsedMap()), owner));
    }

    /// Leaves out the keys that this client does not know.
    private static Map<CapacityKey, Long> byKey(Map<String, Long> values) {
        var known = new EnumMap<CapacityKey, Long>(CapacityKey.class);
        for (var key : CapacityKey.values()) {
            var value = values.get(text(key));
            if (value != null) {
                known.put(key, value);
            }
        }
        return known;
    }

    static String text(CapacityKey key) {
        return key.name().toLowerCase(Locale.ROOT);
    }
}
