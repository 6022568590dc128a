package io.weirlog.metadata.access;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Limits what a subject holds at one time. A [Quota] limits rates.
///
/// @param limits at least one limit, all positive, sorted by key
/// @param owner the user who owns the topics' quota; the limits apply to all other users too
public record CapacityQuota(CapacitySubject subject, Map<CapacityKey, Long> limits, Optional<String> owner)
        implements AccessEntry {
    public CapacityQuota {
        limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    }

    public Optional<Long> limit(CapacityKey key) {
        return Optional.ofNullable(limits.get(key));
    }
}
