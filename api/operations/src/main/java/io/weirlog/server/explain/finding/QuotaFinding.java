package io.weirlog.server.explain.finding;

import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import java.util.Optional;

/// Topics store as many bytes as their quota allows, so appends to them are refused.
public record QuotaFinding(TopicLimit limit, long usedBytes) implements Finding {
    @Override
    public Optional<Since> since() {
        return Optional.empty();
    }
}
