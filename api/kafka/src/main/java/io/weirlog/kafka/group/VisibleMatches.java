package io.weirlog.kafka.group;

import com.google.common.primitives.Ints;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.coordinator.pattern.TopicPattern;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.security.TopicPatterns;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Narrows a member's pattern to the topics that its user may describe, as Kafka does. Each heartbeat repeats this with
/// its own login, so no identity is stored. Thread-safe.
final class VisibleMatches {
    private static final long ENTRY_BYTES = 300;
    /// The heap of a name beside its characters.
    private static final long NAME_BYTES = 56;

    private final HeapCache<Query, List<String>> matches;

    private record Query(String pattern, List<String> visible) {
        int bytes() {
            long names = visible.stream()
                    .mapToLong(name -> NAME_BYTES + name.length())
                    .sum();
            return Ints.saturatedCast(ENTRY_BYTES + 2L * pattern.length() + names);
        }

        List<String> matches() {
            TopicPattern.problem(pattern).ifPresent(problem -> {
                throw Errors.INVALID_REGULAR_EXPRESSION.exception(problem);
            });
            return visible.stream()
                    .filter(TopicPattern.compile(pattern)::matches)
                    .toList();
        }
    }

    VisibleMatches(HeapAccount account) {
        matches = new HeapCache<>(account, FixedPool.VISIBLE_MATCHES.bytesMax(), (query, _) -> query.bytes());
    }

    /// Returns the subscription unchanged if no match can be hidden.
    Subscription narrow(Subscription wanted, MetadataImage image, RequestAuthorizer authorizer) {
        var pattern = wanted.pattern().orElse("");
        var prefix = TopicPatterns.prefix(pattern);
        if (pattern.isEmpty() || authorizer.seesAllTopics(prefix)) {
            return wanted;
        }
        var visible = image.topics().stream()
                .map(TopicImage::name)
                .filter(name -> name.startsWith(prefix) && authorizer.sees(ResourceType.TOPIC, name))
                .toList();
        var query = new Query(pattern, visible);
        var names = matches.getIfPresent(query);
        if (names == null) {
            // Matching holds no lock, so a costly pattern delays only its own members.
            names = query.matches();
            matches.put(query, names);
        }
        return new Subscription(wanted.topics(), wanted.pattern(), Optional.of(names));
    }
}
