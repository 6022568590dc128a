package io.weirlog.server.restore;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.ManifestPrefix;
import io.weirlog.server.backup.ClusterCalls;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Shortens the newer heads whose last records contradict the log. If the other history has deleted the log's front,
/// or has replaced the own head's objects, only such a head still has the records that both histories share.
/// It blocks.
///
/// @param nextFolder the folder for the new manifests
record ForkedHeads(NewerHeads search, String nextFolder) {
    /// Returns the `taken` heads, plus the remaining heads truncated at their log start offsets.
    List<NewerHeads.Found> addTo(List<NewerHeads.Found> taken, List<NewerHeads.Found> all) {
        var whole = Set.copyOf(taken);
        var forked = all.stream().filter(found -> !whole.contains(found)).toList();
        var shortened = ClusterCalls.concurrently(
                        forked, found -> search.calls().retry(() -> shorten(found)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        var heads = new LinkedHashMap<TopicPartition, NewerHeads.Found>();
        taken.forEach(found -> heads.put(found.id(), found));
        search.continuingLogs(shortened).forEach(found -> heads.put(found.id(), found));
        return List.copyOf(heads.values());
    }

    private Optional<NewerHeads.Found> shorten(NewerHeads.Found found) throws IOException {
        var head = found.head();
        var known = Math.max(found.own().end().value(), head.start().value());
        var start = search.logOf(found).firstOffset(known, search.commonEnd(found));
        if (start >= head.end().value()
                || (start == known && !(found.own().end().isAfter(head.start()) && search.isSwept(found.own())))) {
            return Optional.empty();
        }
        var topic = search.image().topic(found.id().topicId()).orElseThrow();
        var path = ArchiveKey.partitionFolder(
                nextFolder, topic.archive().id(), found.id().partition());
        var prefix = new ManifestPrefix(
                search.folder().store(),
                kind -> new ArchiveKey(
                                found.keyVersion(), ThreadLocalRandom.current().nextLong(), kind)
                        .in(path));
        try {
            return search.read(prefix.write(head, new Offset(start)), head.start(), head.version())
                    .filter(shorter -> start > known || NewerHeads.endAlike(shorter, found.own()))
                    .map(shorter -> new NewerHeads.Found(
                            found.id(), found.topic(), found.own(), shorter, found.keyVersion(), Optional.empty()));
        } catch (IOException e) {
            if (!Loss.isCause(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
