package io.weirlog.mirror.copy;

import io.weirlog.record.Record;
import java.util.Optional;

/// Yields the committed records of a range of offsets, in their order. It blocks.
public interface RecordCursor extends AutoCloseable {
    /// Returns empty at the end of the range.
    Optional<Record> next();

    @Override
    default void close() {}
}
