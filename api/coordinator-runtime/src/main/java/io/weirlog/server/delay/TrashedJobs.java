package io.weirlog.server.delay;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.server.partition.RestoredTopics;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Divides the deleted topics whose delayed records only the trash could bring back. Pure.
///
/// Such records count for no quota, so each broker bounds those in the steps that it leads by its free disk space. The
/// latest deletions get the room first.
///
/// @param hidden their records count as dropped, but stay while the topic can be restored
/// @param evicted their records are treated as in a cluster without a trash
record TrashedJobs(Set<TopicId> hidden, Set<TopicId> evicted) {
    /// Each broker also has replicas of the steps that others lead.
    private static final int REPLICAS = 3;

    /// A disk that is full for a moment should not cost a few jobs.
    static final long BYTES_MIN = 16 << 20;

    /// @param counts the records in all steps that this broker leads
    static TrashedJobs of(MetadataImage image, List<Tally.Count> counts, long freeBytes) {
        var bytes = new TreeMap<TopicId, Long>();
        if (image.trash().isOn()) {
            counts.stream()
                    .filter(count -> hasOnlyTheTrash(image, count))
                    .forEach(count -> bytes.merge(count.topicId(), count.bytes(), Long::sum));
        }
        var jobs = new TrashedJobs(new HashSet<>(), new HashSet<>());
        long room = Math.max(BYTES_MIN, freeBytes / REPLICAS);
        for (var topic : bytes.entrySet().stream()
                .sorted(Comparator.comparingLong(one -> -deletionIndex(image, one.getKey())))
                .toList()) {
            boolean fits = topic.getValue() <= room;
            (fits ? jobs.hidden : jobs.evicted).add(topic.getKey());
            room -= fits ? topic.getValue() : 0;
        }
        return jobs;
    }

    /// A topic whose entry has ended is included, so that its records do not reappear just before they are dropped.
    private static boolean hasOnlyTheTrash(MetadataImage image, Tally.Count count) {
        var id = count.topicId();
        return image.topic(id).isEmpty()
                && !image.mayAdopt(id)
                && !RestoredTopics.isInArchive(image, id, count.topic())
                && RestoredTopics.successor(image, id, count.topic()).isEmpty();
    }

    private static long deletionIndex(MetadataImage image, TopicId id) {
        return image.trash()
                .entry(id)
                .flatMap(TrashEntry::deletion)
                .map(deletion -> deletion.stamp().index())
                .orElse(0L);
    }
}
