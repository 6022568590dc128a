package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.Manifest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.archive.StoredHeads;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Finds the uploads after a backup's newest sound checkpoint: those of its cluster's last minute, or more if
/// checkpoints failed or were lost. A manifest lists only committed records, even if no head has ever named it.
final class LaterUploads {
    private LaterUploads() {}

    /// Returns the head of a partition's newest sound manifest that ends after the checkpoint's head.
    static Optional<ArchiveHead> head(
            BackupFolder backup, MetadataImage checkpoint, TopicImage topic, int partition, long nowMillis)
            throws IOException {
        if (!TopicConfigs.effective(topic.configs()).isArchived()) {
            return Optional.empty();
        }
        var known = topic.archiveHead(partition)
                .orElse(ArchiveHead.emptyAt(Offset.ZERO, Optional.empty(), checkpoint.index() + 1));
        var path = ArchiveKey.partitionFolder(backup.name(), topic.archive().id(), partition);
        for (var key : NewerHeads.newestManifests(backup, path, Long.MAX_VALUE)) {
            if (key.version() < known.version()) {
                break;
            }
            try {
                var head = StoredHeads.of(
                                key.in(path),
                                known.start(),
                                key.version(),
                                Manifest.Source.of(backup.store()),
                                nowMillis)
                        .filter(found -> found.end().isAfter(known.end()));
                if (head.isPresent()) {
                    return head;
                }
            } catch (IOException e) {
                if (!Loss.isCause(e)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /// Notes the later uploads of the topics that are still to be created, and adds them if the request says so.
    static List<TopicPlan> offer(
            ClusterCalls calls, RestoreSource source, List<TopicPlan> plans, Consumer<String> notes, long nowMillis) {
        if (source.isOwn() || source.request().hasAt()) {
            return plans;
        }
        record Part(TopicImage topic, int partition) {}
        var parts = plans.stream()
                .filter(plan -> plan.existing().isEmpty() && !plan.wasDeleted())
                .flatMap(plan ->
                        IntStream.range(0, plan.partitions()).mapToObj(number -> new Part(plan.source(), number)))
                .toList();
        var heads = ClusterCalls.concurrently(
                parts,
                part -> calls.retry(
                        () -> head(source.backup(), source.image(), part.topic(), part.partition(), nowMillis)));
        var names = new ArrayList<String>();
        var extended = new HashMap<TopicId, TopicImage>();
        for (int i = 0; i < parts.size(); i++) {
            var part = parts.get(i);
            heads.get(i).ifPresent(head -> {
                var topic = extended.getOrDefault(part.topic().id(), part.topic());
                extended.put(topic.id(), topic.withArchive(topic.archive().with(part.partition(), head)));
                names.add(topic.name() + "-" + part.partition() + " up to offset "
                        + (head.end().value() - 1));
            });
        }
        boolean takes = source.request().getTakeNewerHeads();
        if (!names.isEmpty()) {
            notes.accept("uploads after the checkpoint are "
                    + (takes ? "included: " : "left out without --newer-heads: ") + BackupFolder.some(names));
        }
        return takes
                ? plans.stream()
                        .map(plan -> TopicPlan.of(
                                source,
                                plan.cluster(),
                                extended.getOrDefault(plan.source().id(), plan.source())))
                        .toList()
                : plans;
    }
}
