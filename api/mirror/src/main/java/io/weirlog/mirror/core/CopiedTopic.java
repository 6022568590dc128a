package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;

/// A topic whose copy has reached a checkpoint.
///
/// @param copy its config `mirror` is the guard of each change
/// @param extent the source's offsets at the checkpoint. The copy may have more partitions
public record CopiedTopic(ByteString sourceId, int sourceGeneration, TopicView copy, Extent extent) {}
