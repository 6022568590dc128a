package io.weirlog.client;

import java.util.Map;
import java.util.Optional;

/// Limits what a user or the topics with a prefix hold at one time. A [Quota] limits rates.
///
/// @param used the current usage for each limit; for connections, the highest count of one user at one broker
/// @param owner the user who owns the topics' quota
public record CapacityQuota(
        CapacitySubject subject, Map<CapacityKey, Long> limits, Map<CapacityKey, Long> used, Optional<String> owner) {
    public CapacityQuota {
        limits = Map.copyOf(limits);
        used = Map.copyOf(used);
    }
}
