package io.weirlog.metadata.access;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// The rate limits of one quota entity.
///
/// @param limits at least one limit, all positive, sorted by key
public record Quota(QuotaEntity entity, Map<QuotaKey, Double> limits) implements AccessEntry {
    public Quota {
        var sorted = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        sorted.putAll(limits);
        limits = Collections.unmodifiableMap(sorted);
    }
}
