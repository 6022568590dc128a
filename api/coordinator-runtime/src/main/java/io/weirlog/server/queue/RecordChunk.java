package io.weirlog.server.queue;

import com.google.common.collect.Lists;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.v1.ConsumedRecord;
import java.util.Collections;
import java.util.List;

/// All records that a partition has between two offsets.
///
/// @param records the records in offset order
/// @param epoch the chunk has no records of later leader epochs

public record RecordChunk(long start, long end, List<ConsumedRecord> records, LeaderEpoch epoch) {
    /// Returns the index of the first record at or after the offset.
    int indexOf(long offset) {
        int found = Collections.binarySearch(Lists.transform(records, ConsumedRecord::getOffset), offset);
        return found < 0 ? -found - 1 : found;
    }
}
