package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.cache.ArchivedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Supplies a repair with the archived batches that no replica has any more.
record ArchiveSource(ArchivedLog log, OffsetRange offsets) {
    private static final int ANSWER_BYTES = 1 << 20;

    /// Empty also for a formerly compacted log, because the archive does not say which deletes it lacks.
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

    /// Fails as [ArchivedLog#read] does.
    RepairAnswer.Batches read(OffsetRange wanted) throws IOException {
        try (var slice = log.read(wanted.from(), ANSWER_BYTES, wanted.to()).slice()) {
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            return new RepairAnswer.Batches(bytes.flip(), slice.nextOffset(), Offset.ZERO);
        }
    }
}
