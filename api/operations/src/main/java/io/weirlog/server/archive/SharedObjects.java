package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TopicOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tells a sweep which objects restored topics need in the folders of their sources (A4).
final class SharedObjects {
    private final Set<String> pinned = new HashSet<>();
    private final Map<String, List<Map<Integer, ArchiveHead>>> heads = new HashMap<>();

    SharedObjects(MetadataImage floor, MetadataImage current) {
        var known = topics(floor).map(TopicImage::id).collect(Collectors.toSet());
        Stream.concat(topics(floor), topics(current))
                .forEach(topic ->
                        topic.archive().origin().ifPresent(origin -> add(topic, origin, known.contains(topic.id()))));
    }

    private void add(TopicImage topic, TopicOrigin origin, boolean isInFloor) {
        for (var folder : origin.folders()) {
            if (!isInFloor) {
                pinned.add(folder.toString());
            }
            var named = heads.computeIfAbsent(folder.toString(), _ -> new ArrayList<>());
            named.add(origin.heads());
            if (!folder.equals(topic.archive().id())) {
                named.add(topic.archive().heads());
            }
        }
    }

    /// Returns whether a topic was restored from this folder after the oldest kept checkpoint. Later checkpoints may
    /// then refer to objects that neither that checkpoint nor the current metadata refer to.
    boolean isPinned(String archiveId) {
        return pinned.contains(archiveId);
    }

    /// Returns the heads of other folders' topics that may name objects of this partition.
    Stream<ArchiveHead> headsNaming(String archiveId, int partition) {
        return heads.getOrDefault(archiveId, List.of()).stream()
                .flatMap(some -> Stream.ofNullable(some.get(partition)))
                .filter(head -> head.contents().isPresent())
                .distinct();
    }

    private static Stream<TopicImage> topics(MetadataImage image) {
        return Stream.concat(
                image.topics().stream(),
                image.state().archives().deleted().stream().map(DeletedArchive::topic));
    }
}
