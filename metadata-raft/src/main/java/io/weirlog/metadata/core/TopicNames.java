package io.weirlog.metadata.core;

import io.weirlog.common.Printable;
import java.util.Optional;

/// Validates topic names by Kafka's rules, because they become directory names and parts of metric names.
public final class TopicNames {
    private TopicNames() {}

    /// Returns why `name` is invalid, or empty if it is valid.
    public static Optional<String> problem(String name) {
        if (name.isEmpty()) {
            return Optional.of("a topic name must not be empty");
        }
        if (name.length() > MetadataLimits.TOPIC_NAME_CHARS_MAX) {
            return Optional.of("a topic name has at most %s characters, this one has %s"
                    .formatted(MetadataLimits.TOPIC_NAME_CHARS_MAX, name.length()));
        }
        if (name.equals(".") || name.equals("..")) {
            return Optional.of("a topic must not be named \"%s\"".formatted(name));
        }
        if (!name.chars().allMatch(TopicNames::isLegal)) {
            return Optional.of("topic name \"%s\" has characters other than a-z, A-Z, 0-9, '.', '_' and '-'"
                    .formatted(Printable.text(name)));
        }
        return Optional.empty();
    }

    /// Returns a key that is equal for names that collided in the first version's metrics.
    static String collisionKey(String name) {
        return name.replace('.', '_');
    }

    private static boolean isLegal(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9')
                || character == '.'
                || character == '_'
                || character == '-';
    }
}
