package io.weirlog.kafka.api;

import io.weirlog.log.LogSlice;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/// Records of an answer that stay in their file until the connection takes them. `ResponseWriter` takes the slice over.
public record SliceRecords(LogSlice slice) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return slice.length();
    }

    @Override
    public RecordsSend<SliceRecords> toSend() {
        throw new UnsupportedOperationException("slices are sent by this port's own writer");
    }
}
