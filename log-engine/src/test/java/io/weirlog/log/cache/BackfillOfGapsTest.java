package io.weirlog.log.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BackfillOfGapsTest {
    /// A log that gave the whole gap the stand-in would contradict its head, and never upload again.
    @Test
    void theUnknownEpochOfALeadingGapEndsWhereTheKnownOneBegins() throws Exception {
        var archive = new CachedArchive(1);
        var end = new Offset(archive.end);
        var gap = new Manifest.Entry(ArchivedObject.gap(new OffsetRange(Offset.ZERO, end)), 0);
        var last = new Manifest.EpochStart(new LeaderEpoch(2), end.plus(-1));
        archive.store.objects().put("m", ManifestCodec.encode(Manifest.EMPTY.plus(gap, List.of(last))));

        try (var cache = archive.cache(1 << 20, 1 << 20, 0)) {
            var source = archive.log(cache, 0);

            assertEquals(
                    last.start(),
                    archive.awaited(() -> source.epochOf(Offset.ZERO, end)).endOffset());
            assertEquals(last.epoch(), source.epochOf(last.start(), end).epoch());
        }
    }

    @Test
    void aLogWithoutGapsTakesAnArchiveWithGaps() throws Exception {
        var archive = new CachedArchive(1);
        var end = new Offset(archive.end);
        var start = new Offset(archive.batches.stream()
                .filter(batch -> batch.recordCount() > 1)
                .findFirst()
                .orElseThrow()
                .lastOffset());
        var config = LogConfig.builder()
                .segmentBytes(20_000)
                .segmentIndexBytes(256)
                .localRetention(Optional.of(new LocalRetention(OptionalLong.empty(), OptionalLong.empty(), false)))
                .build();
        var identity = new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 2)), 0));
        try (var cache = archive.cache(1 << 20, 1 << 20, 0);
                var log = PartitionLog.open(archive.disk, Path.of("/data/t-0"), identity, config)) {
            var source = archive.log(cache, start.value());
            log.cuts().truncateFullyAndStartAt(end);
            log.tier()
                    .setHead(Optional.of(new ArchiveHead(
                            start,
                            end,
                            Optional.empty(),
                            1,
                            Optional.of(new ArchiveHead.Contents("m", 1, 0, end, 1, 0)))));

            while (log.tier().missingOffsets(0) > 0) {
                try (var segment = log.backfill(end, 0).orElseThrow()) {
                    archive.awaited(() -> segment.plan(source));
                    for (var isReady = false; !isReady; ) {
                        isReady = archive.awaited(() -> segment.step(source));
                    }
                    segment.install();
                }
            }

            assertEquals(start, log.logStartOffset());
            for (var batch : archive.batches) {
                assertTrue(
                        batch.baseOffset() < start.value() || log.holds(batch.slice(), new Offset(batch.baseOffset())));
            }
            // Object 4 has no batch.
            var gapEpoch = new LeaderEpoch(8);
            assertEquals(source.endOffsetForEpoch(gapEpoch, end), log.endOffsetForEpoch(gapEpoch));
            try (var verification = log.repair().verify(new OffsetRange(start, end))) {
                while (!verification.isDone()) {
                    verification.step(1 << 20);
                }
            }
            assertEquals(List.of(), log.repair().damaged());
        }
    }
}
