package io.weirlog.metadata.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/// All capacity quotas. Immutable, and the same object for as long as none of them changes.
public final class CapacityQuotas {
    public static final CapacityQuotas EMPTY = new CapacityQuotas(TreePMap.empty());

    private static final CapacitySubject ALL_TOPICS = new CapacitySubject.Topics("");

    private final TreePMap<CapacitySubject, CapacityQuota> quotas;

    public record TopicLimit(CapacitySubject.Topics topics, CapacityKey key, long max, Optional<String> owner) {}

    private CapacityQuotas(TreePMap<CapacitySubject, CapacityQuota> quotas) {
        this.quotas = quotas;
    }

    /// Returns the quotas, sorted by subject.
    public Collection<CapacityQuota> all() {
        return quotas.values();
    }

    public Optional<CapacityQuota> of(CapacitySubject subject) {
        return Optional.ofNullable(quotas.get(subject));
    }

    /// Returns the user's own limit, or else the default.
    public Optional<Long> connectionsMax(String user) {
        return of(new CapacitySubject.User(user))
                .or(() -> of(new CapacitySubject.DefaultUser()))
                .flatMap(quota -> quota.limit(CapacityKey.CONNECTIONS));
    }

    public int prefixCount() {
        return quotas.tailMap(ALL_TOPICS, true).size();
    }

    /// Returns the limits of one kind, in the order of their prefixes.
    public List<TopicLimit> topicLimits(CapacityKey key) {
        var limits = new ArrayList<TopicLimit>();
        for (var quota : quotas.tailMap(ALL_TOPICS, true).values()) {
            if (quota.subject() instanceof CapacitySubject.Topics topics) {
                quota.limit(key).ifPresent(max -> limits.add(new TopicLimit(topics, key, max, quota.owner())));
            }
        }
        return limits;
    }

    CapacityQuotas plus(CapacityQuota quota) {
        return new CapacityQuotas(quotas.plus(quota.subject(), quota));
    }

    CapacityQuotas minus(CapacitySubject subject) {
        return new CapacityQuotas(quotas.minus(subject));
    }
}
