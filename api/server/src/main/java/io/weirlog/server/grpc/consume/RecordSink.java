package io.weirlog.server.grpc.consume;

import io.weirlog.record.RecordReader;
import io.weirlog.v1.Batch;
import io.weirlog.wire.Payload;

/// Collects decoded records in the form of one response.
sealed interface RecordSink extends AutoCloseable permits RecordMessages, ColumnWriter {
    /// Adds a copy of the reader's current record.
    void add(RecordReader record);

    /// Discards all records.
    void clear();

    /// Sets the batch's records and its `credit_bytes`.
    ///
    /// @param batch must have its `base_offset`
    /// @return the bytes to send beside the message, which the caller must close
    Payload writeTo(Batch.Builder batch);

    @Override
    void close();
}
