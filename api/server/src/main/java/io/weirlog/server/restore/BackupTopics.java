package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TopicOrigin;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// Finds topics in a backup's metadata, and relates them to the topics that were restored from them.
///
/// The id of a restored topic is half random, because no id may be used twice (M4). Its other half is a fingerprint of
/// the source's id. So a repeated restore recognises its own topics, also below feature level 4.
final class BackupTopics {
    private BackupTopics() {}

    static TopicId newId(TopicId source) {
        return new TopicId(new UUID(UUID.randomUUID().getMostSignificantBits(), fingerprint(Uuids.bytes(source))));
    }

    static long fingerprint(ByteString sourceId) {
        return UUID.nameUUIDFromBytes(sourceId.toByteArray()).getLeastSignificantBits();
    }

    static long sourceFingerprint(TopicId restored) {
        return restored.value().getLeastSignificantBits();
    }

    static boolean isRestoredFrom(TopicImage topic, TopicId source) {
        return sourceFingerprint(topic.id()) == fingerprint(Uuids.bytes(source));
    }

    static boolean isImporting(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).booleanValue(TopicConfigs.IMPORTING);
    }

    /// Returns the record of the restore that created the topic. An undeleted topic only inherits its origin.
    static Optional<TopicOrigin> origin(TopicImage topic) {
        return topic.archive().origin().filter(origin -> isRestoredFrom(topic, origin.source()));
    }

    static boolean isFinished(TopicImage restored) {
        return origin(restored).map(TopicOrigin::finished).orElseGet(() -> !isImporting(restored));
    }

    /// Returns the archive ids under which the topic's objects may lie.
    static List<TopicId> folders(TopicImage topic) {
        return Stream.concat(
                        Stream.of(topic.archive().id()),
                        topic.archive().origin().stream().flatMap(origin -> origin.folders().stream()))
                .distinct()
                .toList();
    }

    static List<TopicImage> deleted(MetadataImage image) {
        return image.state().archives().deleted().stream()
                .map(DeletedArchive::topic)
                .toList();
    }

    /// Returns the topic with this name or id that was deleted last.
    static Optional<TopicImage> findDeleted(MetadataImage image, String nameOrId) {
        return deleted(image).reversed().stream()
                .filter(topic ->
                        topic.name().equals(nameOrId) || topic.id().toString().equals(nameOrId))
                .findFirst();
    }

    /// Prefers an existing topic to a deleted one.
    static TopicImage require(MetadataImage image, String nameOrId) {
        return image.topic(nameOrId)
                .filter(topic -> !InternalTopics.isReserved(topic.name()))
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
