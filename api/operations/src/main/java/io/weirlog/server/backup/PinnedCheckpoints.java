package io.weirlog.server.backup;

import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.storage.v1.CheckpointLandmark;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Names the checkpoints right before an operator gave up archived records. They are not thinned out, so a mistake can
/// be undone for `archive.keep.ms`. The stored format calls them landmarks.
final class PinnedCheckpoints {
    /// The limit applies to each kind of landmark separately, because some programs delete records all day.
    private static final int PER_KIND_MAX = 16;

    /// A checkpoint names this many predecessors. Its successor looks for late ones among half as many.
    private static final int COMPARED_MAX = 32;

    /// Only this many late checkpoints are read. The last one of a writer repeats the landmarks of its earlier ones.
    private static final int LATE_MAX = 3;

    private PinnedCheckpoints() {}

    /// Adds the landmarks to the body of a new checkpoint. It blocks.
    ///
    /// Two writers can overlap, so a checkpoint may arrive after its successor was written. Such a late one may be
    /// the only checkpoint with the deleted records, or the only one that names a landmark.
    ///
    /// @param keys the keys of the existing checkpoints
    static void addTo(
            CheckpointRecord.Builder body,
            BackupFolder backup,
            Checkpoint previous,
            List<CheckpointKey> keys,
            MetadataImage image,
            long nowMillis)
            throws IOException {
        var landmarks = new TreeMap<String, CheckpointLandmark>();
        var late = newest(keys.subList(0, keys.indexOf(previous.key())), COMPARED_MAX / 2).stream()
                .filter(key -> !previous.body().getComparedList().contains(key.text()))
                .toList();
        for (var key : newest(late, LATE_MAX)) {
            var next = keys.get(keys.indexOf(key) + 1);
            var checkpoint = backup.read(key, _ -> {});
            if (checkpoint.isPresent()) {
                var successor = next.equals(previous.key())
                        ? previous
                        : backup.read(next, _ -> {}).orElse(previous);
                collect(checkpoint.get(), successor::image, successor.key().millis(), landmarks);
            }
        }
        collect(previous, () -> image, nowMillis, landmarks);
        landmarks.keySet().retainAll(keys.stream().map(CheckpointKey::text).collect(Collectors.toSet()));
        landmarks.values().stream()
                .collect(Collectors.partitioningBy(CheckpointLandmark::getConfigsChanged))
                .values()
                .stream()
                .flatMap(ofKind -> newest(ofKind, PER_KIND_MAX).stream())
                .sorted(Comparator.comparing(CheckpointLandmark::getKey))
                .forEach(body::addLandmarks);
        newest(keys, COMPARED_MAX).forEach(key -> body.addCompared(key.text()));
    }

    private static <T> List<T> newest(List<T> all, int count) {
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    @FunctionalInterface
    private interface Later {
        MetadataImage image() throws DamagedObjectException;
    }

    /// Adds a checkpoint's landmarks, and the checkpoint itself if the later metadata have given up its records.
    private static void collect(
            Checkpoint checkpoint, Later later, long laterMillis, Map<String, CheckpointLandmark> landmarks) {
        checkpoint.body().getLandmarksList().forEach(one -> landmarks.putIfAbsent(one.getKey(), one));
        var lowered = new ArrayList<String>();
        var cut = new ArrayList<String>();
        try {
            var image = later.image();
            for (var was : checkpoint.image().topics()) {
                var is = image.topic(was.id()).filter(_ -> BackupTopics.sizeBytes(was) > 0);
                if (is.isPresent() && keepsLess(was, is.get())) {
                    lowered.add(was.name());
                } else if (is.isPresent() && wasCut(was, is.get(), laterMillis)) {
                    cut.add(was.name());
                }
            }
        } catch (DamagedObjectException _) {
            return;
        }
        if (!lowered.isEmpty() || !cut.isEmpty()) {
            boolean configs = !lowered.isEmpty();
            landmarks.putIfAbsent(
                    checkpoint.key().text(),
                    CheckpointLandmark.newBuilder()
                            .setKey(checkpoint.key().text())
                            .setConfigsChanged(configs)
                            .setReason(
                                    configs
                                            ? "a shorter history of " + BackupFolder.some(lowered)
                                            : "a deletion of records in " + BackupFolder.some(cut))
                            .build());
        }
    }

    private static boolean keepsLess(TopicImage was, TopicImage is) {
        var before = RetentionLimits.of(was.configs());
        var after = RetentionLimits.of(is.configs());
        return is.archive().heads().isEmpty() || after.millis() < before.millis() || after.bytes() < before.bytes();
    }

    /// Returns whether an archive's start offset advanced although no retention limit was reached. This also notices a
    /// retention that was lowered and raised again between two checkpoints.
    private static boolean wasCut(TopicImage was, TopicImage is, long nowMillis) {
        var limits = RetentionLimits.of(is.configs());
        return was.archive().heads().entrySet().stream()
                .anyMatch(old -> old.getValue()
                        .contents()
                        .filter(contents -> nowMillis - contents.oldestMillis() <= limits.millis())
                        .flatMap(_ -> is.archiveHead(old.getKey()))
                        .filter(head ->
                                head.start().isAfter(old.getValue().start()) && head.sizeBytes() < limits.bytes() / 2)
                        .isPresent());
    }
}
