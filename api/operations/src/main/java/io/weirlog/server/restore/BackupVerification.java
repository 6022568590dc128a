package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.BackupTopics;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointDelays;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Verifies that the store has everything that a restore from one checkpoint needs. It blocks, writes nothing, and
/// needs
/// no cluster. A failure of the store is thrown, and is never a finding.
public final class BackupVerification {
    private final BackupFolder folder;
    private final List<CheckpointKey> keys;
    private final CheckpointKey checkpoint;
    private final MetadataImage image;
    private final String schemas;
    private final CheckpointDelays delays;
    private final boolean isNewest;
    private final List<TopicImage> topics;
    private final ArchiveCheck.Depth depth;

    @FunctionalInterface
    public interface Listener {
        void found(BackupFinding finding);

        /// Reports the number and size of newly checked record objects, whether intact or not.
        default void checked(long objects, long bytes) {}
    }

    /// Chooses the checkpoint as a restore would.
    ///
    /// @param topic a name, or the id of a deleted topic; absent for all, also the deleted ones
    /// @throws ProblemException if the store lacks the backup, a sound checkpoint or the topic
    public BackupVerification(
            ObjectStore store, ArchivedBatches.Point point, Optional<String> topic, ArchiveCheck.Depth depth)
            throws IOException {
        this.depth = depth;
        folder = BackupFolder.find(store, point.backup(), Optional.empty());
        keys = folder.checkpoints();
        var chosen = RestoreSource.choose(folder, keys, point.at(), Optional.empty(), _ -> {});
        checkpoint = chosen.key();
        image = chosen.image();
        schemas = chosen.body().getSchemas();
        delays = chosen.body().getDelays();
        isNewest = point.at().isEmpty();
        topics = (topic.isPresent()
                        ? Stream.of(BackupTopics.require(image, topic.get()))
                        : Stream.concat(image.topics().stream(), RestoredTopics.deleted(image).stream()))
                .filter(one -> !one.archive().heads().isEmpty())
                .toList();
        if (topic.isPresent() && topics.isEmpty()) {
            throw RestoreProblems.refused("topic '" + topic.get() + "' was not archived at " + time());
        }
    }

    public String backup() {
        return folder.name();
    }

    public Instant time() {
        return checkpoint.time();
    }

    public int topicCount() {
        return topics.size();
    }

    public long sizeBytes() {
        return topics.stream().mapToLong(BackupTopics::sizeBytes).sum();
    }

    public void run(Listener listener) throws IOException {
        var rest = new FolderVerification(folder, listener::found);
        rest.checkOwner(image);
        rest.checkCheckpoints(keys, key -> depth != ArchiveCheck.Depth.CONTENT && isBefore(key, checkpoint));
        rest.checkSchemas(schemas, isNewest, depth == ArchiveCheck.Depth.CONTENT);
        rest.checkDelays(delays, depth == ArchiveCheck.Depth.CONTENT);
        run(_ -> List.of(OffsetRange.of(0, Long.MAX_VALUE)), listener);
        if (folder.checkpoints().stream().allMatch(key -> isBefore(checkpoint, key))) {
            listener.found(
                    BackupFinding.warning(
                            checkpoint.text(),
                            "the checkpoint has expired meanwhile, so the cluster may have deleted objects that it no longer needs"));
        }
    }

    /// Verifies only these offsets of each partition.
    public void run(Function<TopicPartition, List<OffsetRange>> offsets, Listener listener) throws IOException {
        for (var topic : topics) {
            for (var head : topic.archive().heads().entrySet()) {
                var partition = new TopicPartition(topic.id(), head.getKey());
                new PartitionRun(topic, partition, listener).run(head.getValue(), offsets.apply(partition));
            }
        }
    }

    private static boolean isBefore(CheckpointKey one, CheckpointKey other) {
        return one.text().compareTo(other.text()) < 0;
    }

    private final class PartitionRun implements ArchiveCheck.Listener {
        private final TopicImage topic;
        private final TopicPartition partition;
        private final Listener listener;

        /// The offset ranges whose manifest or pages are lost. Only rebuilding the manifest finds their objects.
        private final List<OffsetRange> unlisted = new ArrayList<>();

        private final Set<OffsetRange> holes = new HashSet<>();

        PartitionRun(TopicImage topic, TopicPartition partition, Listener listener) {
            this.topic = topic;
            this.partition = partition;
            this.listener = listener;
        }

        void run(ArchiveHead head, List<OffsetRange> offsets) throws IOException {
            var check = new ArchiveCheck(folder.store(), depth, this);
            check.run(head, offsets);
            if (!unlisted.isEmpty()) {
                var draft =
                        ArchivedBatches.draft(folder.store(), topic, partition.partition(), head, checkpoint.millis());
                for (var hole : draft.holes()) {
                    holes.add(hole.offsets());
                    report(false, "", hole.offsets(), hole.problem());
                }
                check.run(draft, List.copyOf(unlisted));
            }
        }

        @Override
        public void lost(Loss loss) {
            boolean isList = ArchiveKey.parse(loss.key())
                    .filter(key -> key.kind() != ArchiveKey.Kind.RECORDS)
                    .isPresent();
            if (isList) {
                unlisted.add(loss.offsets());
            }
            report(
                    false,
                    loss.key(),
                    loss.offsets(),
                    loss.problem() + (isList ? "; a repair or a restore rebuilds this list" : ""));
        }

        @Override
        public void gap(OffsetRange offsets) {
            if (!holes.contains(offsets)) {
                report(true, "", offsets, "these records were given up earlier");
            }
        }

        @Override
        public void checked(long objects, long bytes) {
            listener.checked(objects, bytes);
        }

        private void report(boolean isWarning, String key, OffsetRange offsets, String problem) {
            var records = new BackupFinding.Records(
                    topic.name(), image.topic(topic.id()).isEmpty(), partition, offsets);
            listener.found(new BackupFinding(isWarning, key, problem, Optional.of(records)));
        }
    }
}
