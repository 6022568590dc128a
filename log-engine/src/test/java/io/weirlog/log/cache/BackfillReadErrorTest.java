package io.weirlog.log.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogBackfill;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A poisoned log takes its whole data directory offline, which one failed read must not do.
class BackfillReadErrorTest {
    private static final PartitionIdentity IDENTITY =
            new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 2)), 0));
    private static final LogConfig CONFIG = LogConfig.builder()
            .segmentBytes(20_000)
            .segmentIndexBytes(256)
            .localRetention(Optional.of(new LocalRetention(OptionalLong.empty(), OptionalLong.empty(), false)))
            .build();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noReadErrorOfAnInstallationPoisonsTheLog(boolean replacesASegment) throws Exception {
        var nth = 1;
        while (survivesFailedRead(nth, replacesASegment)) {
            nth++;
        }
        assertTrue(nth > 1, "the installation read nothing");
    }

    /// Returns false if the installation has fewer reads.
    private static boolean survivesFailedRead(int nth, boolean replacesASegment) throws Exception {
        var archive = new CachedArchive(1);
        var end = new Offset(archive.end);
        var contents = new ArchiveHead.Contents("m", 1, 0, end, 1, 0);
        var head = new ArchiveHead(Offset.ZERO, end, Optional.empty(), 1, Optional.of(contents));
        try (var cache = archive.cache(1 << 20, 1 << 20, 0);
                var log = PartitionLog.open(archive.disk, Path.of("/data/t-0"), IDENTITY, CONFIG)) {
            var source = archive.log(cache, 0);
            log.cuts().truncateFullyAndStartAt(end);
            log.tier().setHead(Optional.of(head));
            if (replacesASegment) {
                try (var segment = downloaded(archive, source, log)) {
                    segment.install();
                }
                log.deleteRecordsBefore(log.logStartOffset().plus(10));
            }

            try (var segment = downloaded(archive, source, log)) {
                archive.disk.faults().failNth(Operation.READ, nth);
                segment.install();
            } catch (IOException e) {
                assertFalse(log.isPoisoned(), "read " + nth);
            }
            archive.disk.faults().calm();

            while (log.tier().missingOffsets(0) > 0) {
                try (var segment = downloaded(archive, source, log)) {
                    segment.install();
                }
            }
            assertEquals(Offset.ZERO, log.logStartOffset());
            for (var batch : archive.batches) {
                assertTrue(log.holds(batch.slice(), new Offset(batch.baseOffset())), "read " + nth);
            }
        }
        return archive.disk.faults().hasFailed(Operation.READ);
    }

    private static LogBackfill downloaded(CachedArchive archive, ArchivedLog source, PartitionLog log)
            throws Exception {
        var segment = log.backfill(log.logEndOffset(), 0).orElseThrow();
        archive.awaited(() -> segment.plan(source));
        for (var isReady = false; !isReady; ) {
            isReady = archive.awaited(() -> segment.step(source));
        }
        return segment;
    }
}
