package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.wire.MirrorMark;

/// A topic whose copy has reached a checkpoint.
///
/// @param copy its config `mirror` is the guard of each change
/// @param extent the source's offsets at the checkpoint. The copy may have more partitions
public record CopiedTopic(ByteString sourceId, int sourceGeneration, TopicView copy, Extent extent) {
    static DeleteRecordsPartition deletion(TopicView copy, int partition, long before) {
        return DeleteRecordsPartition.newBuilder()
                .setTopic(copy.name())
                .setTopicId(copy.id())
                .setPartition(partition)
                .setOffset(before)
                .setIfMirror(copy.config(MirrorMark.CONFIG))
                .build();
    }
}
