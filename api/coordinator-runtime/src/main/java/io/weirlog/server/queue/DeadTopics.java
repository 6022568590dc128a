package io.weirlog.server.queue;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.TopicAudience;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The dead topic that a queue gets at its creation, in the raise to feature level 7, or in a restore (ADR 126).
public final class DeadTopics {
    private static final Map<String, String> FOREVER =
            Map.of(TopicConfigs.RETENTION_MS, "-1", TopicConfigs.RETENTION_BYTES, "-1");

    private DeadTopics() {}

    public static String defaultName(String queue) {
        return queue + ".dead";
    }

    /// A default of the cluster must neither delete nor compact the letters.
    public static CreateTopicRequest.Builder creation(String name) {
        return CreateTopicRequest.newBuilder()
                .setName(name)
                .putAllConfigs(FOREVER)
                .putConfigs(TopicConfigs.CLEANUP_POLICY, "delete");
    }

    /// Returns whether the topic has the configs of a [#creation].
    public static boolean looksCreated(TopicImage topic) {
        return topic.configs()
                .entrySet()
                .containsAll(creation(topic.name()).getConfigsMap().entrySet());
    }

    /// Returns whether only a default makes the letters expire.
    public static boolean expiresByDefault(TopicImage deadTopic) {
        return FOREVER.keySet().stream().noneMatch(deadTopic.configs()::containsKey);
    }

    public static AlterTopicRequest.Builder keepingLetters(String deadTopic) {
        return AlterTopicRequest.newBuilder().setName(deadTopic).putAllSetConfigs(FOREVER);
    }

    /// Returns whether a queue that has not chosen should get a dead topic. A share group gets none, because its
    /// members would need the right to write that topic.
    public static boolean isLacking(QueueSettings settings, List<QueueTopic> topics) {
        return settings.getDeadTopic().isEmpty()
                && !settings.getShareConfigsOrDefault(ConfigQueues.MARK, "").equals(ConfigQueues.MARK_GROUP)
                && !ConfigQueues.storesOnlyConfigs(settings, topics);
    }

    /// Returns who would gain a right to the jobs of these topics. Readers of the dead topic see the jobs, and its
    /// writers can forge the jobs of a kick.
    public static Optional<String> exposure(AccessImage access, String deadTopic, List<QueueTopic> topics) {
        return Stream.of(Operation.READ, Operation.WRITE)
                .flatMap(operation -> topics.stream()
                        .map(QueueTopic::getTopic)
                        .filter(topic -> new TopicAudience(access, operation, deadTopic)
                                .beyond(new TopicAudience(access, operation, topic))
                                .findAny()
                                .isPresent())
                        .map(topic -> "some users may %s that topic, but not topic %s".formatted(operation, topic)))
                .findFirst();
    }
}
