package io.weirlog.server.partition;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TopicOrigin;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.server.Uuids;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// Relates restored topics to their sources.
///
/// The id of a restored topic is half random, because no id may be used twice (M4). Its other half is a fingerprint of
/// the source's id. So a repeated restore recognises its own topics.
///
/// The id of a topic from the trash also has a UUID version of its own, so every node knows such a topic by its id.
public final class RestoredTopics {
    /// The UUID versions of a deleted topic that the trash has brought back, and of a copy of deleted records.
    private static final int UNDELETED_VERSION = 8;

    private static final int RECORDS_VERSION = 9;
    private static final int VERSION_SHIFT = 12;

    /// It is below all others, because a put in flight may reach `__delayed` after the cut that ends its rehearsal.
    private static final int REHEARSAL_GENERATION = -1;

    private RestoredTopics() {}

    public static TopicId newId(TopicId source) {
        return new TopicId(new UUID(UUID.randomUUID().getMostSignificantBits(), fingerprint(Uuids.bytes(source))));
    }

    /// Returns a new id for a restore from the trash.
    ///
    /// @param isDeleted whether the source is deleted, so that the new topic takes its place
    public static TopicId trashId(TopicId source, boolean isDeleted) {
        long version = isDeleted ? UNDELETED_VERSION : RECORDS_VERSION;
        long random = UUID.randomUUID().getMostSignificantBits() & ~(0xFL << VERSION_SHIFT);
        return new TopicId(new UUID(
                random | (version << VERSION_SHIFT), isDeleted ? lineage(source) : fingerprint(Uuids.bytes(source))));
    }

    public static boolean isFromTrash(TopicId id) {
        return id.value().version() == UNDELETED_VERSION || id.value().version() == RECORDS_VERSION;
    }

    /// Returns whether the trash has restored the source, or its deleted records, under this id.
    public static boolean isFromTrash(TopicId id, TopicId source) {
        return replaces(id, source)
                || (id.value().version() == RECORDS_VERSION
                        && sourceFingerprint(id) == fingerprint(Uuids.bytes(source)));
    }

    /// Returns whether the trash has brought the deleted topic back under this id, after one deletion or several.
    public static boolean replaces(TopicId id, TopicId deleted) {
        return id.value().version() == UNDELETED_VERSION
                && !id.equals(deleted)
                && sourceFingerprint(id) == lineage(deleted);
    }

    /// An undeleted topic passes its source's fingerprint on, because delayed jobs may still name that source.
    private static long lineage(TopicId id) {
        return id.value().version() == UNDELETED_VERSION ? sourceFingerprint(id) : fingerprint(Uuids.bytes(id));
    }

    /// Returns whether a restore from the trash still fills the topic. Groups and queues must not read it yet.
    public static boolean isLeavingTrash(MetadataImage image, TopicId id) {
        return image.trash().sourceOf(id).isPresent();
    }

    /// Returns whether brokers may free the segments of this topic's trash that a restore has copied (ADR 105).
    public static boolean mayFreeTrash(MetadataImage image, TopicId source) {
        return !image.isRecovering()
                && image.trash()
                        .entry(source)
                        .flatMap(TrashEntry::restore)
                        .filter(TrashEntry.Restore::lacksRecords)
                        .isEmpty();
    }

    public static long fingerprint(ByteString sourceId) {
        return UUID.nameUUIDFromBytes(sourceId.toByteArray()).getLeastSignificantBits();
    }

    public static long sourceFingerprint(TopicId restored) {
        return restored.value().getLeastSignificantBits();
    }

    public static boolean isRestoredFrom(TopicImage topic, TopicId source) {
        return sourceFingerprint(topic.id()) == fingerprint(Uuids.bytes(source));
    }

    /// Returns whether the topic refuses ordinary writers, for any reason.
    public static boolean isClosed(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).booleanValue(TopicConfigs.IMPORTING);
    }

    /// Returns whether a restore or a migration has closed the topic.
    public static boolean isImporting(TopicImage topic) {
        return TopicConfigs.isImporting(topic.configs());
    }

    /// Returns why a mirror has closed the topic, if one has.
    public static Optional<MirrorMark.State> closedByMirror(TopicImage topic) {
        return TopicConfigs.mirrorMark(topic.configs())
                .filter(_ -> isClosed(topic))
                .map(MirrorMark::state);
    }

    /// Returns whether there are such topics, and a mirror has closed them all. Their readers work in another cluster.
    public static boolean areClosedByMirror(MetadataImage image, Collection<String> topics) {
        return !topics.isEmpty()
                && topics.stream()
                        .allMatch(name -> image.topic(name)
                                .flatMap(RestoredTopics::closedByMirror)
                                .isPresent());
    }

    /// Returns the generation of the topic's delayed records. Those of an earlier one are void.
    public static int generation(TopicImage topic) {
        return TopicConfigs.generation(topic.configs());
    }

    /// Returns the generation of a delayed record that is put now.
    public static int generationOfPut(MetadataImage image, TopicImage topic) {
        return image.isRehearsing() ? REHEARSAL_GENERATION : generation(topic);
    }

    /// Returns whether the topic must not get a delayed record of this generation.
    public static boolean isVoid(MetadataImage image, TopicImage topic, int generation) {
        return generation < generation(topic) && !(generation == REHEARSAL_GENERATION && image.isRehearsing());
    }

    /// Returns whether uploads wait for the end of an import. Only a restore may change the heads of its topics, but a
    /// tiered copy from Kafka is uploaded at once, so that it need not fit on the disks.
    public static boolean defersUploads(TopicImage topic) {
        boolean isTieredCopy = topic.configs().containsKey(TopicConfigs.MIGRATION)
                && topic.archive().origin().isEmpty()
                && topic.archive().id().equals(topic.id())
                && TopicConfigs.effective(topic.configs()).isTiered();
        return !isTieredCopy && isImporting(topic);
    }

    /// Returns the record of the restore that created the topic. An undeleted topic only inherits its origin.
    public static Optional<TopicOrigin> origin(TopicImage topic) {
        return topic.archive().origin().filter(origin -> isRestoredFrom(topic, origin.source()));
    }

    public static boolean isFinished(TopicImage restored) {
        return origin(restored).map(TopicOrigin::finished).orElseGet(() -> !isImporting(restored));
    }

    /// Returns the archive ids under which the topic's objects may lie.
    public static List<TopicId> folders(TopicImage topic) {
        return Stream.concat(
                        Stream.of(topic.archive().id()),
                        topic.archive().origin().stream().flatMap(origin -> origin.folders().stream()))
                .distinct()
                .toList();
    }

    public static List<TopicImage> deleted(MetadataImage image) {
        return image.state().archives().deleted().stream()
                .map(DeletedArchive::topic)
                .toList();
    }

    /// Returns whether a restore has created the topic and not finished it. A copy from Kafka is importing too, but it
    /// has no origin and takes over no archive.
    public static boolean isRestoring(TopicImage topic) {
        return origin(topic)
                        .map(origin -> !origin.finished())
                        .orElse(!topic.archive().id().equals(topic.id()))
                && isImporting(topic);
    }

    /// Returns whether a restore or a mirror's promotion has yet to set the positions of the topic's readers.
    public static boolean awaitsReaders(MetadataImage image, TopicImage topic) {
        return isRestoring(topic)
                || isLeavingTrash(image, topic.id())
                || closedByMirror(topic).equals(Optional.of(MirrorMark.State.PROMOTED));
    }

    /// Returns the topic that continues a deleted one: its restore under the same name, or else the topic that has
    /// taken over its archive or its trash.
    public static Optional<TopicImage> successor(MetadataImage image, TopicId id, String name) {
        var line = line(image, id, name);
        return image.topic(name)
                .filter(topic -> !isFromTrash(topic.id()) && descendsFrom(topic, line))
                .or(() -> image.topics().stream()
                        .filter(topic ->
                                hasArchiveOf(topic, line) || line.stream().anyMatch(one -> replaces(topic.id(), one)))
                        .findFirst());
    }

    /// Returns whether the archive or the trash still keeps the deleted topic, or a deleted restore of it.
    public static boolean isRestorable(MetadataImage image, TopicId id, String name) {
        var line = line(image, id, name);
        return isInArchive(image, id, name)
                || image.trash().deleted().keySet().stream()
                        .anyMatch(kept -> line.stream().anyMatch(one -> kept.equals(one) || replaces(kept, one)));
    }

    /// As [#isRestorable], for the archive alone.
    public static boolean isInArchive(MetadataImage image, TopicId id, String name) {
        var line = line(image, id, name);
        return deleted(image).stream().anyMatch(topic -> line.contains(topic.id()));
    }

    /// Returns a topic's id, plus the ids of deleted topics that were restored from it.
    private static List<TopicId> line(MetadataImage image, TopicId id, String name) {
        var line = new ArrayList<>(List.of(id));
        for (var topic : deleted(image)) {
            if ((topic.name().equals(name) && descendsFrom(topic, line)) || hasArchiveOf(topic, line)) {
                line.add(topic.id());
            }
        }
        return line;
    }

    /// Returns whether the topic took over an ancestor's archive. A copy from this cluster's checkpoint never does.
    private static boolean hasArchiveOf(TopicImage topic, List<TopicId> ancestors) {
        var archive = topic.archive().id();
        return !archive.equals(topic.id())
                && ancestors.stream().anyMatch(id -> archive.equals(id) || isRestoredFrom(topic, id));
    }

    private static boolean descendsFrom(TopicImage topic, List<TopicId> ancestors) {
        return ancestors.stream()
                .anyMatch(id -> isRestoredFrom(topic, id) || folders(topic).contains(id));
    }
}
