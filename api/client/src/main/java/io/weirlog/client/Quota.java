package io.weirlog.client;

import java.util.Map;

/// The rate limits of a user or client id.
public record Quota(QuotaSubject subject, Map<QuotaKey, Double> limits) {
    public Quota {
        limits = Map.copyOf(limits);
    }
}
