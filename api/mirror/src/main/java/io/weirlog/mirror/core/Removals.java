package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.v1.DeleteRecordsPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the source had deleted or erased at a reading, and the target still has (Y14).
///
/// @param topics delete copies
/// @param records erase the first records of copies
/// @param trashed the ids of the topics to erase from the target's trash
/// @param erasedOriginals the ids of the source's erased topics, whose delayed jobs must go
/// @param twins the entries of [io.weirlog.mirror.state.Kind#TRASHED]
public record Removals(
        List<Change.Delete> topics,
        List<DeleteRecordsPartition> records,
        List<String> trashed,
        Set<ByteString> erasedOriginals,
        Map<String, MirrorEnds> twins) {
    static final Removals NONE = new Removals(List.of(), List.of(), List.of(), Set.of(), Map.of());
}
