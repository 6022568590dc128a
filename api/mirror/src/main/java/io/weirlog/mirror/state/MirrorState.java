package io.weirlog.mirror.state;

import com.google.protobuf.ByteString;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.wire.MirrorMark;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The content of a cluster's topic `weirlog-mirror`. Immutable.
public final class MirrorState {
    public static final String TOPIC = MirrorMark.STATE_TOPIC;
    public static final MirrorState EMPTY = new MirrorState(ByteString.EMPTY, 0, TreePMap.empty());

    /// Empty until a read has asked for it.
    final ByteString topicId;

    private final long end;
    private final PSortedMap<String, Stored> entries;

    private record Stored(long offset, MirrorEntry entry) {}

    private MirrorState(ByteString topicId, long end, PSortedMap<String, Stored> entries) {
        this.topicId = topicId;
        this.end = end;
        this.entries = entries;
    }

    /// Returns the offset after the last record.
    public long end() {
        return end;
    }

    public MirrorRole role() {
        return get(Kind.ROLE).orElse(MirrorRole.getDefaultInstance());
    }

    public MirrorPhase phase() {
        return role().getPhase();
    }

    public <T> Optional<T> get(Kind<T> kind) {
        return get(kind, "");
    }

    public <T> Optional<T> get(Kind<T> kind, String name) {
        return stored(kind, name).map(Stored::entry).map(kind.reader());
    }

    /// Returns the entries by their names.
    public <T> SortedMap<String, T> all(Kind<T> kind) {
        var all = new TreeMap<String, T>();
        stream(kind).forEach(one -> all.put(one.getKey(), one.getValue()));
        return all;
    }

    /// As [#all], without a copy.
    public <T> Stream<Map.Entry<String, T>> stream(Kind<T> kind) {
        return range(kind).entrySet().stream().map(one -> named(kind, one));
    }

    public int count(Kind<?> kind) {
        return range(kind).size();
    }

    /// Returns the last entry in a half-open range of names.
    public <T> Optional<Map.Entry<String, T>> last(Kind<T> kind, String from, String to) {
        var range = entries.subMap(kind.key(from), kind.key(to));
        // An empty TreePMap throws instead of returning null.
        return range.isEmpty() ? Optional.empty() : Optional.of(named(kind, range.lastEntry()));
    }

    private PSortedMap<String, Stored> range(Kind<?> kind) {
        // The character after the slash ends the range.
        return entries.subMap(kind.key(""), kind.prefix() + "0");
    }

    private static <T> Map.Entry<String, T> named(Kind<T> kind, Map.Entry<String, Stored> one) {
        return Map.entry(
                one.getKey().substring(kind.prefix().length() + 1),
                kind.reader().apply(one.getValue().entry()));
    }

    /// Returns the removal of all that a standby has stored about its source. The checkpoint goes first.
    public Changes discardingCheckpoints() {
        var changes = new Changes();
        List.of(Kind.CHECKPOINT, Kind.TOPIC, Kind.ENDS, Kind.QUEUE, Kind.DELAYS, Kind.PARCELS, Kind.SCHEMAS)
                .forEach(kind -> changes.removeAll(kind, this));
        List.of(Kind.STAGED, Kind.COMMITS, Kind.GROUP, Kind.ABORTED).forEach(kind -> changes.removeAll(kind, this));
        return changes;
    }

    /// Returns the state after these changes were appended.
    public MirrorState with(Changes changes) {
        var next = this;
        for (var change : changes.byKey().entrySet()) {
            next = next.with(next.end, change.getKey(), change.getValue());
        }
        return next;
    }

    MirrorState with(long offset, String key, Optional<MirrorEntry> entry) {
        return new MirrorState(
                topicId,
                offset + 1,
                entry.map(one -> entries.plus(key, new Stored(offset, withoutParcels(one))))
                        .orElseGet(() -> entries.minus(key)));
    }

    MirrorState endingAt(long offset) {
        return new MirrorState(topicId, offset, entries);
    }

    MirrorState inTopic(ByteString id) {
        return new MirrorState(id, end, entries);
    }

    Optional<Long> offsetOf(Kind<?> kind, String name) {
        return stored(kind, name).map(Stored::offset);
    }

    private Optional<Stored> stored(Kind<?> kind, String name) {
        return Optional.ofNullable(entries.get(kind.key(name)));
    }

    private static MirrorEntry withoutParcels(MirrorEntry entry) {
        return entry.hasParcels()
                ? entry.toBuilder()
                        .setParcels(entry.getParcels().toBuilder().clearParcels())
                        .build()
                : entry;
    }
}
