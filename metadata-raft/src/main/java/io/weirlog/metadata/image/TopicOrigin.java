package io.weirlog.metadata.image;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/// The checkpoint from which a topic was restored.
///
/// @param heads the heads of the source. They have contents only while records remain to be copied
/// @param folders the archive ids of the source and its ancestors, whose objects the topic may name
/// @param finished whether the topic's records and its readers' offsets are restored
/// @param staysClosed whether the source was an unfinished import, so that the restore does not open the topic
public record TopicOrigin(
        String backup,
        CheckpointId checkpoint,
        TopicId source,
        String sourceName,
        Map<Integer, ArchiveHead> heads,
        List<TopicId> folders,
        boolean finished,
        boolean staysClosed) {
    public TopicOrigin {
        heads = TreePMap.from(heads);
        folders = List.copyOf(folders);
    }

    /// Returns where the restored records of a partition end.
    public Offset end(int partition) {
        var head = heads.get(partition);
        return head == null ? Offset.ZERO : head.end();
    }

    public TopicOrigin withEndsOf(Map<Integer, ArchiveHead> restored) {
        return new TopicOrigin(backup, checkpoint, source, sourceName, ends(restored), folders, finished, staysClosed);
    }

    public TopicOrigin asFinished() {
        return finished
                ? this
                : new TopicOrigin(backup, checkpoint, source, sourceName, ends(heads), folders, true, staysClosed);
    }

    private static Map<Integer, ArchiveHead> ends(Map<Integer, ArchiveHead> heads) {
        var ends = new TreeMap<>(heads);
        ends.replaceAll((_, head) -> ArchiveHead.emptyAt(head.end(), Optional.empty(), ArchiveHead.NO_VERSION));
        return ends;
    }
}
