package io.weirlog.metadata.access;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// The rate limits of one quota entity.
///
/// @param limits positive, at least one, in the order of the keys
public record Quota(QuotaEntity entity, Map<QuotaKey, Double> limits) {
    public Quota {
        var sorted = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        sorted.putAll(limits);
        limits = Collections.unmodifiableMap(sorted);
    }
}
