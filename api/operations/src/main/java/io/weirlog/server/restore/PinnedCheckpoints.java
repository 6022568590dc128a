package io.weirlog.server.restore;

import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.storage.v1.CheckpointLandmark;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Names the checkpoints right before an operator gave up archived records. They are not thinned out, so a mistake can
/// be undone for `archive.keep.ms`. The stored format calls them landmarks.
final class PinnedCheckpoints {
    /// The limit applies to each kind of landmark separately, because some programs delete records all day.
    private static final int PER_KIND_MAX = 16;

    private PinnedCheckpoints() {}

    /// @param keys the keys of the existing checkpoints
    static List<CheckpointLandmark> after(
            Checkpoint previous, List<CheckpointKey> keys, MetadataImage image, long nowMillis) {
        var existing = keys.stream().map(CheckpointKey::text).collect(Collectors.toSet());
        var landmarks = new ArrayList<>(previous.body().getLandmarksList());
        landmarks.removeIf(one -> !existing.contains(one.getKey()));
        var lowered = new ArrayList<String>();
        var cut = new ArrayList<String>();
        try {
            for (var was : previous.image().topics()) {
                var is = image.topic(was.id()).filter(_ -> BackupTopics.sizeBytes(was) > 0);
                if (is.isPresent() && keepsLess(was, is.get())) {
                    lowered.add(was.name());
                } else if (is.isPresent() && wasCut(was, is.get(), nowMillis)) {
                    cut.add(was.name());
                }
            }
        } catch (DamagedObjectException _) {
            return landmarks;
        }
        if (!lowered.isEmpty() || !cut.isEmpty()) {
            boolean configs = !lowered.isEmpty();
            var ofKind = landmarks.stream()
                    .filter(one -> one.getConfigsChanged() == configs)
                    .toList();
            if (ofKind.size() >= PER_KIND_MAX) {
                landmarks.remove(ofKind.getFirst());
            }
            landmarks.add(CheckpointLandmark.newBuilder()
                    .setKey(previous.key().text())
                    .setConfigsChanged(configs)
                    .setReason(
                            configs
                                    ? "a shorter history of " + BackupFolder.some(lowered)
                                    : "a deletion of records in " + BackupFolder.some(cut))
                    .build());
        }
        return landmarks;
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
