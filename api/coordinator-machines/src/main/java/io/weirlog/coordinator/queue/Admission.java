package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.TopicRights;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Prevents a take from getting jobs of topics that its user may not read.
///
/// Only the worker's broker knows the user, and only the coordinator knows the queue's topics. A take whose rights do
/// not name exactly these topics gets no job, and its reply lists them.
final class Admission {
    /// A topic is reported as forbidden after this time without a take from a worker that may read it.
    static final long ABSENT_MILLIS = 60_000;

    private final Map<String, Topic> topics = new HashMap<>();
    private @Nullable QueueSettings followed;

    private static final class Topic {
        private long admittedMillis = Long.MIN_VALUE;
        private boolean forbidden;
    }

    static boolean admits(QueueRequest.Wish wish, Source source) {
        return wish.rights().isEmpty() || wish.rights().get().readable().contains(source.topic());
    }

    /// Returns whether the settings have changed since the last call.
    boolean follow(QueueSettings settings) {
        if (settings.equals(followed)) {
            return false;
        }
        followed = settings;
        var names = Set.copyOf(settings.allTopics());
        topics.keySet().retainAll(names);
        names.forEach(name -> topics.putIfAbsent(name, new Topic()));
        return true;
    }

    /// Returns the queue's topics if the take's rights were checked for a different set of topics.
    Optional<Set<String>> correction(QueueRequest.Wish wish) {
        var names = topics.keySet();
        return wish.rights()
                .filter(rights -> rights.readable().size() + rights.refused().size() != names.size()
                        || !names.containsAll(rights.readable())
                        || !names.containsAll(rights.refused()))
                .map(_ -> Set.copyOf(names));
    }

    void arrived(QueueRequest.Wish wish, long nowMillis) {
        var refused = wish.rights().map(TopicRights::refused).orElse(Set.of());
        topics.forEach((name, topic) -> {
            if (!refused.contains(name)) {
                topic.admittedMillis = nowMillis;
            }
            topic.forbidden = topic.admittedMillis + ABSENT_MILLIS <= nowMillis;
        });
    }

    /// Returns whether workers have sent takes, but no recent worker may read the source's topic.
    boolean isForbidden(Source source) {
        var topic = topics.get(source.topic());
        return topic != null && topic.forbidden;
    }
}
