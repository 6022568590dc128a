package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.ManifestDraft;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoredPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds out which records of one head the store still has. It blocks, and changes nothing.
final class PartitionCheck {
    private static final int RANGES_MAX = 100;

    private final ObjectStore store;
    private final ArchiveHead head;
    private final ManifestDraft draft;
    private final List<ArchivedObject> objects;

    /// By their ends, so that an object counts once.
    private final NavigableMap<Offset, Loss> losses = new TreeMap<>();

    private int objectsRead;

    /// Rebuilds a lost manifest, and compares its objects with the listing.
    PartitionCheck(ObjectStore store, TopicImage topic, ArchiveHead head) throws IOException {
        this.store = store;
        this.head = head;
        draft = ArchivedBatches.draft(store, topic, head);
        objects = draft.objects();
        draft.holes().forEach(this::lost);
        new ArchiveCheck(store, ArchiveCheck.Depth.LISTING, this::lost).run(draft);
    }

    private void lost(Loss loss) {
        losses.putIfAbsent(loss.offsets().to(), loss);
    }

    /// Reads and validates one more object, and returns false if none was left.
    boolean readNext(LongConsumer progress) throws IOException {
        if (objectsRead == objects.size()) {
            return false;
        }
        var object = objects.get(objectsRead);
        try {
            var reader = ObjectReader.open(store, object);
            for (var block : reader.footer().blocks()) {
                reader.copy(block, _ -> {});
                progress.accept(block.sizeBytes());
            }
        } catch (IOException e) {
            if (!Loss.isCause(e)) {
                throw e;
            }
            lost(new Loss(object.key(), object.offsets(), String.valueOf(e.getMessage())));
        }
        objectsRead++;
        return true;
    }

    boolean hasLosses() {
        return !losses.isEmpty();
    }

    boolean wasRebuilt() {
        return !draft.rebuilt().isEmpty();
    }

    /// @param passLosses false to stop before the first lost object
    List<ArchivedObject> soundObjects(boolean passLosses) {
        Predicate<ArchivedObject> isSound = object -> !losses.containsKey(object.end());
        return (passLosses ? objects.stream().filter(isSound) : objects.stream().takeWhile(isSound)).toList();
    }

    /// Returns the manifest with new pages, and with gaps for the losses.
    ManifestDraft repaired() throws IOException {
        draft.rewritePages();
        for (var loss : losses.values()) {
            draft.giveUp(loss.offsets());
        }
        return draft;
    }

    /// @param writtenEnd where the original ended, if that is known
    RestoredPartition describe(int partition, RetentionLimits retention, Optional<Offset> writtenEnd, long nowMillis) {
        var result = RestoredPartition.newBuilder()
                .setPartition(partition)
                .setStartOffset(head.start().value())
                .setEndOffset(head.end().value())
                .setSizeBytes(head.sizeBytes());
        var sound = soundObjects(true);
        sound.stream()
                .mapToLong(ArchivedObject::latestTimestampMillis)
                .filter(millis -> millis >= 0)
                .max()
                .ifPresent(millis -> result.setLatestTime(ProtoTimes.timestamp(Instant.ofEpochMilli(millis))));
        add(
                result,
                MissingCause.MISSING_CAUSE_EXPIRED,
                retention.expiredEnd(objects, nowMillis).map(end -> new OffsetRange(head.start(), end)).stream());
        add(
                result,
                MissingCause.MISSING_CAUSE_GIVEN_UP,
                sound.stream().filter(ArchivedObject::isGap).map(ArchivedObject::offsets));
        add(result, MissingCause.MISSING_CAUSE_LOST, losses.values().stream().map(Loss::offsets));
        add(
                result,
                MissingCause.MISSING_CAUSE_NOT_ARCHIVED,
                writtenEnd.filter(head.end()::isBefore).map(end -> new OffsetRange(head.end(), end)).stream());
        if (hasLosses()) {
            result.setDamage(losses.sequencedValues().getFirst().problem()
                    + (losses.size() == 1 ? "" : " (the first of " + losses.size() + " losses)"));
        }
        return result.build();
    }

    /// Joins adjacent ranges.
    private void add(RestoredPartition.Builder result, MissingCause cause, Stream<OffsetRange> ranges) {
        var joined = new ArrayList<MissingRange.Builder>();
        ranges.forEach(range -> {
            if (joined.isEmpty()
                    || joined.getLast().getEndOffset() != range.from().value()) {
                joined.add(MissingRange.newBuilder()
                        .setCause(cause)
                        .setStartOffset(
                                Math.max(range.from().value(), head.start().value())));
            }
            joined.getLast().setEndOffset(range.to().value());
        });
        joined.stream().limit(RANGES_MAX).forEach(result::addMissing);
    }
}
