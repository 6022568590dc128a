package io.weirlog.coordinator.group;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.pattern.TopicPattern;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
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
    private Map<Query, NavigableSet<TopicId>> found = new HashMap<>();

    private long foundBytes;

    /// The last change, and the cache before it. They spare a costly pattern from matching all names again. The former
    /// topics are not kept, because each coordinator would then hold another copy of them all.
    private Topics.Change lastChange = Topics.NONE.since(Topics.NONE);

    private Map<Query, NavigableSet<TopicId>> formerlyFound = Map.of();

    private record Query(Subscription subscription, boolean isKafka) {}

    Topics topics() {
        return topics;
    }

    Topics.Change changed(Topics now) {
        var change = now.since(topics);
        lastChange = change;
        formerlyFound = found;
        topics = now;
        found = new HashMap<>(found);
        found.keySet().removeIf(query -> change.concerns(query.subscription()));
        foundBytes = found.entrySet().stream()
                .mapToLong(entry -> bytes(entry.getKey().subscription().heapBytes(), entry.getValue()))
                .sum();
        return change;
    }

    private static long bytes(long keyBytes, NavigableSet<TopicId> subscribed) {
        return ENTRY_BYTES + keyBytes + subscribed.size() * TOPIC_BYTES;
    }

    NavigableSet<TopicId> of(MemberMetadata member) {
        return of(new Query(member.subscription(), member.kafka().isPresent()));
    }

    /// Leaves out the topics that a restore from the trash still fills, because their offsets are not back yet.
    NavigableSet<TopicId> readableBy(MemberMetadata member) {
        var subscribed = of(member);
        if (topics.trash().restoring().stream().noneMatch(subscribed::contains)) {
            return subscribed;
        }
        var readable = new TreeSet<>(subscribed);
        readable.removeIf(topics::isRestoring);
        return readable;
    }

    private NavigableSet<TopicId> of(Query query) {
        var known = found.get(query);
        if (known != null) {
            return known;
        }
        var subscribed = find(query);
        long keyBytes = query.subscription().heapBytes();
        if (keyBytes > FOUND_BYTES_MAX) {
            return subscribed;
        }
        long bytes = bytes(keyBytes, subscribed);
        if (foundBytes + bytes > FOUND_BYTES_MAX) {
            found.clear();
            foundBytes = 0;
        }
        found.put(query, subscribed);
        foundBytes += bytes;
        return subscribed;
    }

    private NavigableSet<TopicId> find(Query query) {
        var subscription = query.subscription();
        var subscribed = new TreeSet<TopicId>();
        for (var name : subscription.topics()) {
            topics.topic(name).ifPresent(topic -> subscribed.add(topic.id()));
        }
        if (subscription.visibleMatches().isPresent()) {
            for (var name : subscription.visibleMatches().get()) {
                topics.topic(name).filter(topic -> !topic.isInternal()).ifPresent(topic -> subscribed.add(topic.id()));
            }
        } else if (subscription.pattern().isPresent()) {
            // A pattern has its own entry, because the names beside it may be too many for the cache.
            var alone = new Query(new Subscription(List.of(), subscription.pattern()), query.isKafka());
            subscribed.addAll(alone.equals(query) ? matches(alone) : of(alone));
        }
        return Collections.unmodifiableNavigableSet(subscribed);
    }

    private NavigableSet<TopicId> matches(Query query) {
        var pattern = TopicPattern.compile(query.subscription().pattern().orElseThrow());
        var former = formerlyFound.get(query);
        var matches = new TreeSet<TopicId>();
        topics.byName().forEach((name, topic) -> {
            if (query.isKafka() ? topic.isInternal() : name.startsWith(INTERNAL_PREFIX)) {
                return;
            }
            var isMatch = (former != null && !lastChange.concernsName(name))
                    ? former.contains(topic.id())
                    : pattern.matches(name);
            if (isMatch) {
                matches.add(topic.id());
            }
        });
        return matches;
    }
}
