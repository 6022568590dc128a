package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import java.util.Optional;

/// Finds topics in a backup's metadata.
final class BackupTopics {
    private BackupTopics() {}

    /// Returns the topic with this name or id that was deleted last.
    static Optional<TopicImage> findDeleted(MetadataImage image, String nameOrId) {
        return RestoredTopics.deleted(image).reversed().stream()
                .filter(topic ->
                        topic.name().equals(nameOrId) || topic.id().toString().equals(nameOrId))
                .findFirst();
    }

    /// Prefers an existing topic to a deleted one.
    static TopicImage require(MetadataImage image, String nameOrId) {
        return image.topic(nameOrId)
                .filter(topic -> !InternalTopics.isInternal(topic.name(), image.featureLevel()))
                .or(() -> findDeleted(image, nameOrId))
                .orElseThrow(() -> unknown(nameOrId, "the backup has no topic '%s'"));
    }

    static ProblemException unknown(String topic, String format) {
        return new ProblemException(ServerProblems.unknownTopic(topic).toBuilder()
                .setMessage(format.formatted(ServerProblems.shortened(topic)))
                .build());
    }

    static long sizeBytes(TopicImage topic) {
        return topic.archive().heads().values().stream()
                .mapToLong(ArchiveHead::sizeBytes)
                .sum();
    }
}
