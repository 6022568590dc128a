package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.MarkerSearch;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.log.cache.ArchiveReadException;
import io.weirlog.log.cache.ArchivedLog;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Supplies a repair with the archived batches that no replica has any more.
record ArchiveSource(ArchivedLog log, OffsetRange offsets) {
    /// Returns empty without an archive, or if the log was ever compacted: the archive does not record dropped deletes.
    static Optional<ArchiveSource> of(PartitionAssignment assignment, HostServices services) {
        return assignment
                .archive()
                .filter(head -> head.contents().isPresent()
                        && head.start().isBefore(head.end())
                        && !assignment.logConfig().wasCompacted())
                .flatMap(head -> services.archive()
                        .get()
                        .map(cache -> new ArchiveSource(
                                cache.of(assignment.id(), assignment.leaderEpoch(), head),
                                new OffsetRange(head.start(), head.end()))));
    }

    /// Answers like a replica, up to the end of the requested epoch: the damaged log may have an uncommitted tail
    /// beyond it. Fails as [ArchivedLog#read] does.
    RepairAnswer read(RepairRequest request) throws IOException {
        var wanted = request.range();
        try (var slice =
                log.read(wanted.from(), MarkerSearch.READ_BYTES, wanted.to()).slice()) {
            if (slice.isEmpty()) {
                throw new ArchiveReadException("the archive has a gap at offset " + wanted.from(), null);
            }
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            bytes.flip();
            for (var at = 0; at < bytes.limit(); ) {
                var batch = RecordBatch.at(bytes, at);
                if (batch.recordCount() > 0
                        && batch.leaderEpoch() != request.epoch().value()) {
                    return at == 0
                            ? new RepairAnswer.Absent()
                            : new RepairAnswer.Batches(bytes.slice(0, at), new Offset(batch.baseOffset()), Offset.ZERO);
                }
                at += batch.sizeBytes();
            }
            return new RepairAnswer.Batches(bytes, slice.nextOffset(), Offset.ZERO);
        }
    }
}
