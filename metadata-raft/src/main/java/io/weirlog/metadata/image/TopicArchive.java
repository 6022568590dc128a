package io.weirlog.metadata.image;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.TopicId;
import java.util.Map;
import java.util.Optional;
import org.pcollections.TreePMap;

/// The archived part of a topic.
///
/// @param id names the topic's folder in the store. It is the topic's id, except that a restored topic may take over
///     the folder of its source
/// @param heads each partition's archived range; absent until its leader has seen that the topic is archived
/// @param origin present if the topic was restored from a checkpoint at feature level 4 or later
public record TopicArchive(TopicId id, Map<Integer, ArchiveHead> heads, Optional<TopicOrigin> origin) {
    public TopicArchive {
        heads = heads instanceof TreePMap<Integer, ArchiveHead> ? heads : TreePMap.from(heads);
    }

    public static TopicArchive empty(TopicId id) {
        return new TopicArchive(id, TreePMap.empty(), Optional.empty());
    }

    public TopicArchive withHeads(Map<Integer, ArchiveHead> changed) {
        return new TopicArchive(id, changed, origin);
    }

    public TopicArchive withRestoreFinished() {
        return new TopicArchive(id, heads, origin.map(TopicOrigin::asFinished));
    }

    public TopicArchive with(int partition, ArchiveHead head) {
        return withHeads(((TreePMap<Integer, ArchiveHead>) heads).plus(partition, head));
    }
}
