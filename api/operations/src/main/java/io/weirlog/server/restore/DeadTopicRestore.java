package io.weirlog.server.restore;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.queue.DeadTopics;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QueueSettings;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Keeps the failing jobs of a queue that a restore creates. The queue gets a dead topic if its own is not restored,
/// and a queue from below feature level 7 gets what the raise would have given it.
record DeadTopicRestore(ServiceCalls calls, CheckpointReader queue, MetadataImage image, Consumer<String> notes) {
    /// Prepares the dead topic, and returns the settings for the queue. It may be repeated.
    ///
    /// @param failed the names of the topics that this restore has failed to restore
    QueueSettings prepare(Set<String> failed) {
        var stored = queue.getQueueSettings();
        var settings = SettingsMessages.explicit(stored);
        if (SettingsMessages.precedesHolds(stored)) {
            upgrade(settings);
        }
        var dead = settings.getDeadTopic();
        if (!dead.isEmpty() && image.topic(dead).isEmpty()) {
            // An empty topic would be in the way of the repeated restore, which brings the letters.
            if (failed.contains(dead)) {
                throw RestoreProblems.refused("its dead topic " + dead
                        + " has failed. Repeat the restore, or restore the queue's topics by name");
            }
            calls.find(
                    AdminServiceGrpc.getCreateTopicMethod(),
                    DeadTopics.creation(dead).build(),
                    Set.of(ErrorReason.ERROR_REASON_TOPIC_EXISTS));
            notes.accept(ReaderSurvey.title(queue) + " gets the new, empty dead topic " + dead);
        }
        return settings.build();
    }

    private void upgrade(QueueSettings.Builder settings) {
        var stored = queue.getQueueSettings();
        if (ConfigQueues.hasKafkasRetries(stored)) {
            settings.clearBackoff().clearMaxBackoff().mergeFrom(ConfigQueues.SHARE_RETRIES);
        }
        image.topic(stored.getDeadTopic())
                .filter(topic -> RestoredTopics.isRestoring(topic) && DeadTopics.expiresByDefault(topic))
                .ifPresent(topic -> calls.call(
                        AdminServiceGrpc.getAlterTopicMethod(),
                        DeadTopics.keepingLetters(topic.name()).build()));
        if (DeadTopics.isLacking(stored, queue.getQueueTopicsList())) {
            var dead = DeadTopics.defaultName(queue.getName());
            obstacle(dead)
                    .ifPresentOrElse(
                            why -> notes.accept("%s has no dead topic, and cannot get %s: %s. Choose one with"
                                            .formatted(ReaderSurvey.title(queue), dead, why)
                                    + " weirlog queue alter --dead-topic"),
                            () -> settings.setDeadTopic(dead));
        }
    }

    /// An interrupted restore may have created the topic already.
    private Optional<String> obstacle(String dead) {
        return TopicNames.problem(dead)
                .or(() -> image.topic(dead)
                        .filter(topic -> RestoredTopics.origin(topic).isPresent() || !DeadTopics.looksCreated(topic))
                        .map(_ -> "that topic exists, and may belong to others"))
                .or(() -> DeadTopics.exposure(image.access(), dead, queue.getQueueTopicsList()));
    }
}
