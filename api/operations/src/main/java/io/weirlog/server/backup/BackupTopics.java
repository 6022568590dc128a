package io.weirlog.server.backup;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import java.util.Optional;

/// Finds topics in a backup's metadata.
public final class BackupTopics {
    private BackupTopics() {}

    /// Returns the topic with this name or id that was deleted last.
    public static Optional<TopicImage> findDeleted(MetadataImage image, String nameOrId) {
        return RestoredTopics.deleted(image).reversed().stream()
                .filter(topic ->
                        topic.name().equals(nameOrId) || topic.id().toString().equals(nameOrId))
                .findFirst();
    }

    /// Returns whether the name was reserved at the backup's level. Of all such names only the registry's is younger
    /// than backups.
    public static boolean isInternal(MetadataImage backup, String name) {
        return name.equals(InternalTopics.SCHEMAS)
                ? backup.state().has(Feature.SCHEMAS)
                : InternalTopics.isInternal(name);
    }

    /// Prefers an existing topic to a deleted one.
    public static TopicImage require(MetadataImage image, String nameOrId) {
        return image.topic(nameOrId)
                .filter(topic -> !isInternal(image, topic.name()))
                .or(() -> findDeleted(image, nameOrId))
                .orElseThrow(() -> unknown(nameOrId, "the backup has no topic '%s'"));
    }

    public static ProblemException unknown(String topic, String format) {
        return new ProblemException(ServerProblems.unknownTopic(topic).toBuilder()
                .setMessage(format.formatted(ServerProblems.shortened(topic)))
                .build());
    }

    public static long sizeBytes(TopicImage topic) {
        return topic.archive().heads().values().stream()
                .mapToLong(ArchiveHead::sizeBytes)
                .sum();
    }
}
