package io.weirlog.server.store;

import io.weirlog.common.BrokerId;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The notes that say who owns a cluster's folder (ADR 41). All facts are in the keys, so one listing reads them:
///
/// ```
/// <folder>/owners/broker-<id>-<archive.keep.ms>-<history position, or "none">-<random>
/// <folder>/owners/successor-<its metadata index>-<random>-<its folder>
/// ```
public record OwnerNotes(List<Writer> writers, List<Successor> successors) {
    private static final Pattern WRITER = Pattern.compile(".*/broker-(\\d{1,10})-(\\d{1,18})-([^-]+)-[0-9a-f]{8}");
    private static final Pattern SUCCESSOR = Pattern.compile(".*/successor-(\\d{1,18})-[0-9a-f]{8}-(.+)");
    private static final int DELETIONS_MAX = 100;
    private static final long KEEP_MILLIS_MAX = 999_999_999_999_999_999L;

    /// A broker that writes to the folder.
    ///
    /// @param position empty in a note from below feature level 4
    public record Writer(String key, BrokerId broker, long keepMillis, Optional<HistoryPosition> position) {
        public static Writer of(String folder, BrokerId broker, long keepMillis, Optional<HistoryPosition> position) {
            long millis = Math.min(keepMillis, KEEP_MILLIS_MAX);
            var name = "broker-" + broker.value() + "-" + millis + "-"
                    + position.map(HistoryPosition::text).orElse("none");
            return new Writer(in(folder) + name + "-" + random(), broker, millis, position);
        }

        /// Whether both notes have the same broker, `archive.keep.ms` and era.
        public boolean isEquivalentTo(Writer other) {
            return broker.equals(other.broker)
                    && keepMillis == other.keepMillis
                    && position.map(HistoryPosition::era).equals(other.position.map(HistoryPosition::era));
        }

        public void put(ObjectStore store) throws IOException {
            store.put(key, content());
        }

        public ObjectStore.Body content() {
            return text("Broker " + broker + " writes to this folder.");
        }
    }

    /// A cluster that has adopted the folder, at this index of its own metadata.
    public record Successor(String key, String name, long index) {}

    public static OwnerNotes read(ObjectStore store, String folder) throws IOException {
        var writers = new ArrayList<Writer>();
        var successors = new ArrayList<Successor>();
        store.forEachPage(in(folder), page -> {
            for (var object : page.objects()) {
                var writer = WRITER.matcher(object.key());
                var successor = SUCCESSOR.matcher(object.key());
                if (writer.matches() && Long.parseLong(writer.group(1)) <= Integer.MAX_VALUE) {
                    writers.add(new Writer(
                            object.key(),
                            new BrokerId(Integer.parseInt(writer.group(1))),
                            Long.parseLong(writer.group(2)),
                            HistoryPosition.parse(writer.group(3))));
                } else if (successor.matches()) {
                    successors.add(new Successor(object.key(), successor.group(2), Long.parseLong(successor.group(1))));
                }
            }
        });
        return new OwnerNotes(List.copyOf(writers), List.copyOf(successors));
    }

    /// Names a folder's only successor, and deletes its marker. Version 0.3.0 knows no notes, but neither uploads nor
    /// deletes without the marker.
    public static void handOver(ObjectStore store, String folder, String successor, long index) throws IOException {
        var former = read(store, folder).successors;
        store.put(
                in(folder) + "successor-" + index + "-" + random() + "-" + successor,
                text("The cluster " + successor + " has adopted this folder. Do not put its marker back."));
        store.delete(ClusterMarker.key(folder));
        for (var note : former) {
            store.delete(note.key());
        }
    }

    public Optional<String> successor() {
        return successors.stream().map(Successor::name).findFirst();
    }

    /// Whether a note's position belongs to the image's history. The metadata forget the era of a broker that stays
    /// away for long, but each broker with a later note has compared that position before.
    public boolean isPast(HistoryPosition position, MetadataImage image) {
        var eras = image.history().eras();
        return image.relationTo(position).isPast()
                || (eras.size() == MetadataLineage.ERAS_MAX
                        && position.index() <= eras.getFirst().afterIndex()
                        && writers.stream()
                                .flatMap(note -> note.position().stream())
                                .anyMatch(later -> image.relationTo(later) == MetadataLineage.Relation.CONTAINED));
    }

    /// Returns the fenced brokers that have left no note since the last era of `floor` began. The metadata may have
    /// gone back then, and only such a broker's disks may show it.
    public List<BrokerId> absentSinceEraOf(MetadataImage floor, MetadataImage current) {
        var eras = floor.history().eras();
        if (eras.size() < 2) {
            return List.of();
        }
        var seen = writers.stream()
                .filter(note -> note.position()
                        .filter(at -> at.index() > eras.getLast().afterIndex())
                        .isPresent())
                .map(Writer::broker)
                .collect(Collectors.toSet());
        return current.brokers().stream()
                .filter(BrokerImage::fenced)
                .map(BrokerImage::id)
                .filter(id -> !seen.contains(id))
                .toList();
    }

    /// Returns `archive.keep.ms` by registered broker. A known value outlasts the loss of its note.
    public Map<BrokerId, Long> keepsAfter(Map<BrokerId, Long> known, MetadataImage image) {
        var keeps = new TreeMap<>(known);
        keeps.putAll(writers.stream().collect(Collectors.toMap(Writer::broker, Writer::keepMillis, Math::max)));
        keeps.keySet().removeIf(broker -> image.broker(broker).isEmpty());
        return keeps;
    }

    /// Returns a few notes that `own` replaces or whose brokers have left. Deleting more would delay uploads.
    public List<Writer> outdated(Writer own, MetadataImage image) {
        return writers.stream()
                .filter(note -> note.broker.equals(own.broker)
                        ? !note.isEquivalentTo(own)
                        : image.broker(note.broker).isEmpty())
                .limit(DELETIONS_MAX)
                .toList();
    }

    static ObjectStore.Body text(String line) {
        return ObjectStore.Body.of((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public static String in(String folder) {
        return folder + "/owners/";
    }

    private static String random() {
        return HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits(), 8);
    }
}
