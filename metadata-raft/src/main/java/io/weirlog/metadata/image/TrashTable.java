package io.weirlog.metadata.image;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.AccessRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The metadata of the trash (ADR 67): at most one [TrashEntry] for each topic id. The instance is replaced only when
/// something in it changes.
///
/// @param isOnByDefault whether the trash is on while no time is stored for it
/// @param keepMillis the value of `trash.keep.ms` in effect; 0 if the trash is off
/// @param sources by the target of each unfinished restore, its source
/// @param erased the deleted topics that somebody has erased, so that a standby erases its copies (ADR 185)
public record TrashTable(
        boolean isOnByDefault,
        long keepMillis,
        TreePMap<TopicId, TrashEntry> live,
        TreePMap<TopicId, TrashEntry> deleted,
        Totals totals,
        TreePMap<TopicId, TopicId> sources,
        TreePSet<TopicId> erased) {
    public static final TrashTable EMPTY = new TrashTable(
            false, 0, TreePMap.empty(), TreePMap.empty(), new Totals(0, 0, 0, 0), TreePMap.empty(), TreePSet.empty());

    /// Sums over the entries. The bytes are those of [MetadataSize].
    public record Totals(int deletedPartitions, int markers, long deletedBytes, long liveBytes) {
        private Totals plus(TrashEntry entry, int sign) {
            long bytes = sign * MetadataSize.of(entry);
            return entry.deletion()
                    .map(one -> new Totals(
                            deletedPartitions + sign * entry.deletedPartitions(),
                            markers + sign * one.markers().all().size(),
                            deletedBytes + bytes,
                            liveBytes))
                    .orElseGet(() -> new Totals(deletedPartitions, markers, deletedBytes, liveBytes + bytes));
        }
    }

    public int deletedPartitions() {
        return totals.deletedPartitions();
    }

    public boolean isOn() {
        return keepMillis > 0;
    }

    public Optional<TrashEntry> entry(TopicId id) {
        return Optional.ofNullable(deleted.get(id)).or(() -> Optional.ofNullable(live.get(id)));
    }

    /// Returns all entries: those of live topics first, and each kind in the order of the ids.
    public Stream<TrashEntry> entries() {
        return Stream.of(live.values(), deleted.values()).flatMap(Collection::stream);
    }

    /// Returns a deleted topic as it was, while it can be restored. Any other deleted topic must be erased.
    public Optional<TopicImage> deletedTopic(TopicId id) {
        return Optional.ofNullable(deleted.get(id))
                .flatMap(TrashEntry::deletion)
                .map(TrashEntry.Deletion::topic);
    }

    /// Returns the access rules of a deleted topic, if they were recorded. Its name may have another owner now.
    public Optional<List<AccessRule>> rules(TopicId id) {
        return entry(id).flatMap(TrashEntry::deletion).flatMap(TrashEntry.Deletion::rules);
    }

    /// Returns the offset below which no node may keep the partition's deleted records; zero if nothing was erased.
    public Offset erasedBefore(TopicPartition partition) {
        return entry(partition.topicId())
                .map(entry -> entry.erasedBefore().get(partition.partition()))
                .map(Offset::new)
                .orElse(Offset.ZERO);
    }

    /// Returns the topic whose trash an unfinished restore is copying into `target`.
    public Optional<TopicId> sourceOf(TopicId target) {
        return Optional.ofNullable(sources.get(target));
    }

    /// Returns the deleted copies of unfinished restores, by their source. They may have the source's first records.
    public Map<TopicId, List<TopicId>> deletedCopies() {
        var copies = new TreeMap<TopicId, List<TopicId>>();
        deleted.forEach((id, entry) -> entry.deletion()
                .flatMap(TrashEntry.Deletion::copyOf)
                .ifPresent(source ->
                        copies.computeIfAbsent(source, _ -> new ArrayList<>()).add(id)));
        return copies;
    }

    /// Returns whether an unfinished restore reads the entry, as its source or as a deleted copy of that source.
    public boolean isBeingRestored(TrashEntry entry) {
        return entry.restore().isPresent()
                || entry.deletion()
                        .flatMap(TrashEntry.Deletion::copyOf)
                        .flatMap(this::entry)
                        .flatMap(TrashEntry::restore)
                        .isPresent();
    }

    public TrashTable withSetting(boolean onByDefault, long millis) {
        return onByDefault == isOnByDefault && millis == keepMillis
                ? this
                : new TrashTable(onByDefault, millis, live, deleted, totals, sources, erased);
    }

    public TrashTable withErased(TreePSet<TopicId> changed) {
        return new TrashTable(isOnByDefault, keepMillis, live, deleted, totals, sources, changed);
    }

    /// Adds or replaces an entry. One without contents is removed.
    public TrashTable with(TrashEntry entry) {
        var id = entry.id();
        if (entry(id).equals(Optional.of(entry))) {
            return this;
        }
        var rest = without(id);
        if (entry.equals(TrashEntry.empty(id))) {
            return rest;
        }
        boolean isDeleted = entry.deletion().isPresent();
        return new TrashTable(
                isOnByDefault,
                keepMillis,
                isDeleted ? rest.live : rest.live.plus(id, entry),
                isDeleted ? rest.deleted.plus(id, entry) : rest.deleted,
                rest.totals.plus(entry, 1),
                entry.restore().map(one -> rest.sources.plus(one.target(), id)).orElse(rest.sources),
                erased);
    }

    /// Returns the markers of a deleted topic. Nothing is recorded for a topic that is not in the trash.
    public TrashedMarkers markers(TopicId id) {
        return entry(id)
                .flatMap(TrashEntry::deletion)
                .map(TrashEntry.Deletion::markers)
                .orElse(TrashedMarkers.UNRECORDED);
    }

    /// Adds markers to a deleted topic, which stops recording if they exceed its own limit or that of the table.
    public TrashTable withMarkers(TopicId id, Collection<TrashedMarkers.Marker> added, int topicMax, int tableMax) {
        var entry = deleted.get(id);
        if (entry == null) {
            return this;
        }
        int others = totals.markers() - markers(id).all().size();
        var deletion = entry.deletion().orElseThrow();
        var markers = deletion.markers().with(added, Math.min(topicMax, tableMax - others));
        return with(entry.with(new TrashEntry.Deletion(
                deletion.topic(), deletion.stamp(), markers, deletion.copyOf(), deletion.rules(), deletion.user())));
    }

    public TrashTable without(TopicId id) {
        return entry(id)
                .map(entry -> new TrashTable(
                        isOnByDefault,
                        keepMillis,
                        live.minus(id),
                        deleted.minus(id),
                        totals.plus(entry, -1),
                        entry.restore().map(one -> sources.minus(one.target())).orElse(sources),
                        erased))
                .orElse(this);
    }
}
