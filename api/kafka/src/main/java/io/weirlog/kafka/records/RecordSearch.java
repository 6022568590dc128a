package io.weirlog.kafka.records;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import java.io.IOException;
import java.util.Optional;

/// Continues a read that has found no record, in later segments or archived objects (ADR 109).
final class RecordSearch {
    private RecordSearch() {}

    /// @param data the last read, whose slice is closed or belongs to `batches`
    /// @param batches none if that read found none, or if they do not fit
    /// @param isAtEnd whether the reader has to wait for anything behind `batches`
    record Found(PartitionReadResult.Data data, SentBatches batches, boolean isAtEnd) {}

    static Offset readableEnd(PartitionReadResult.Data data, IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
    }

    /// Returns batches with a record. If no record can be read yet, it returns the last batch that it has passed, with
    /// which a consumer's position reaches the end.
    ///
    /// @param first the result of `read`, whose slice this takes over
    /// @return empty if the log cannot be read behind the passed batches
    static Optional<Found> from(PartitionReads reads, PartitionRead read, PartitionReadResult.Data first)
            throws IOException {
        var data = first;
        var passed = SentBatches.NONE;
        try {
            while (!data.slice().isEmpty()) {
                passed.close();
                if (data.slice().length() > read.loadedBytesMax()) {
                    data.slice().close();
                    return Optional.of(new Found(data, SentBatches.NONE, false));
                }
                passed = SentBatches.of(data.slice(), read.from(), reads.work());
                var isAtEnd = !passed.nextOffset().isBefore(readableEnd(data, read.isolation()));
                if (passed.hasRecords() || isAtEnd) {
                    return Optional.of(new Found(data, passed, isAtEnd));
                }
                CachedReads.beforeWait(); // The search may be long.
                switch (reads.readNow(read.continuedAt(passed.nextOffset())).outcome()) {
                    case PartitionReadResult.Data next
                    when next.leaderEpoch().equals(first.leaderEpoch()) -> data = next;
                    case PartitionReadResult.Refused(ReadRefusal.Unreadable _) -> {
                        passed.close();
                        return Optional.empty();
                    }
                    // The log or its role has changed, so the next fetch has to validate the reader's position.
                    case PartitionReadResult.Data next -> {
                        next.slice().close();
                        return Optional.of(new Found(data, passed, true));
                    }
                    case PartitionReadResult.Refused _ -> {
                        return Optional.of(new Found(data, passed, true));
                    }
                }
            }
            data.slice().close();
            return Optional.of(new Found(data, passed, true));
        } catch (IOException | RuntimeException | Error e) {
            passed.close();
            throw e;
        }
    }
}
