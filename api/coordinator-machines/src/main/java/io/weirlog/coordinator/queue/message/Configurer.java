package io.weirlog.coordinator.queue.message;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The client that made a queue copy the dead jobs of a topic, or redrive them. Movers check its present rights.
///
/// @param roles those that its token claimed, sorted
/// @param host its IP address; empty if it had none
public record Configurer(String user, Login login, List<String> roles, String host) {
    public enum Login {
        /// The client had no login, or only its name was kept.
        UNKNOWN,
        USER,
        ADMIN_TOKEN
    }

    public Configurer {
        roles = List.copyOf(roles);
    }

    /// Makes this client the configurer of the topics that it adds, and of all topics if it names the dead topic.
    /// Other changes lend no rights: an administrator who alters the lease must not restart a forbidden copy.
    public QueueSettings signed(QueueSettings before, QueueSettings after, boolean namesDeadTopic) {
        var all = new TreeMap<>(after.configurers());
        for (var topic : after.topics().keySet()) {
            if (namesDeadTopic || !before.topics().containsKey(topic)) {
                all.put(topic, this);
            }
        }
        all.keySet()
                .removeIf(
                        topic -> after.deadTopic().isEmpty() || !after.topics().containsKey(topic));
        return after.toBuilder().configurers(all).build();
    }

    /// Makes this client the configurer of those given topics that the queue reads.
    public QueueSettings restoredIn(QueueSettings settings, List<String> topics) {
        var all = new TreeMap<>(settings.configurers());
        topics.stream().filter(settings.topics()::containsKey).forEach(topic -> all.put(topic, this));
        return settings.toBuilder().configurers(all).build();
    }

    /// Returns the topic's configurer, or the queue's creator if none is stored.
    public static Configurer of(String topic, QueueSettings settings, String creator) {
        return settings.configurers().getOrDefault(topic, new Configurer(creator, Login.UNKNOWN, List.of(), ""));
    }

    public Stream<String> texts() {
        return Stream.concat(Stream.of(user, host), roles.stream());
    }

    /// Returns the texts that the settings keep for their configurers.
    public static List<String> texts(QueueSettings settings) {
        return settings.configurers().values().stream()
                .distinct()
                .flatMap(Configurer::texts)
                .toList();
    }
}
