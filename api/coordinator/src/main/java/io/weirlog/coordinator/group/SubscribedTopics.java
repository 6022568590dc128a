package io.weirlog.coordinator.group;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.pattern.TopicPattern;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Finds the topics that members subscribe to.
final class SubscribedTopics {
    /// Internal topics can be subscribed to by name, but patterns never match them. The patterns of gRPC members skip
    /// all names with this prefix.
    private static final String INTERNAL_PREFIX = "__";

    /// The size limit of the cache `found`. It needs one, because no user is charged for it and it outlives members.
    private static final long FOUND_BYTES_MAX = 512 << 10;

    private static final long ENTRY_BYTES = 600;
    private static final long TOPIC_BYTES = 40;

    private Topics topics = Topics.NONE;
    /// Caches the topics that each subscription matches, because members of a group usually share one subscription.
    private final Map<Query, NavigableSet<TopicId>> found = new HashMap<>();

    private long foundBytes;

    private record Query(Subscription subscription, boolean isKafka) {}

    Topics topics() {
        return topics;
    }

    void changed(Topics now) {
        topics = now;
        found.clear();
        foundBytes = 0;
    }

    NavigableSet<TopicId> of(MemberMetadata member) {
        var subscription = member.subscription();
        var query = new Query(subscription, member.kafka().isPresent());
        var known = found.get(query);
        if (known != null) {
            return known;
        }
        var subscribed = find(subscription, query.isKafka());
        long keyBytes = Footprints.subscription(subscription);
        if (keyBytes > FOUND_BYTES_MAX) {
            return subscribed;
        }
        long bytes = ENTRY_BYTES + keyBytes + subscribed.size() * TOPIC_BYTES;
        if (foundBytes + bytes > FOUND_BYTES_MAX) {
            found.clear();
            foundBytes = 0;
        }
        found.put(query, subscribed);
        foundBytes += bytes;
        return subscribed;
    }

    private NavigableSet<TopicId> find(Subscription subscription, boolean isKafka) {
        var subscribed = new TreeSet<TopicId>();
        for (var name : subscription.topics()) {
            topics.topic(name).ifPresent(topic -> subscribed.add(topic.id()));
        }
        subscription
                .pattern()
                .map(TopicPattern::compile)
                .ifPresent(pattern -> topics.byName().forEach((name, topic) -> {
                    var isSkipped = isKafka ? topic.isInternal() : name.startsWith(INTERNAL_PREFIX);
                    if (!isSkipped && pattern.matches(name)) {
                        subscribed.add(topic.id());
                    }
                }));
        return Collections.unmodifiableNavigableSet(subscribed);
    }
}
