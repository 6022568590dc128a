package io.weirlog.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.CheckpointEnd;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.CheckpointRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SettledPositionsTest {
    private static final TopicId OUT = new TopicId(new UUID(1, 2));

    /// The group writes one result for each record, so its settled offset must never pass the archive's end.
    @Test
    void settledPositionsFollowTheArchiveAndNeverPassIt() {
        var random = new Random(1);
        var previous = Optional.<Checkpoint>empty();
        long archived = 0;
        for (long written = 1; written < 1_000; written++) {
            boolean troubled = written % 200 < 100;
            if (!troubled || random.nextInt(30) == 0) {
                archived = Math.max(archived, written - random.nextInt(1, 10));
            }
            var group = CheckpointReader.newBuilder().setName("g");
            group.addPositionsBuilder()
                    .setTopicId(Uuids.bytes(OUT))
                    .setOffset(written)
                    .setNote("at " + written);
            var end = CheckpointEnd.newBuilder()
                    .setTopicId(Uuids.bytes(OUT))
                    .setOffset(troubled && random.nextBoolean() ? PartitionEnds.UNKNOWN : written);

            var next = SettledPositions.next(
                    previous,
                    List.of(PackedReader.of(group.build())),
                    List.of(end.build()),
                    archivedTo(archived),
                    written);

            var settled =
                    SettledPositions.settled(next.readers().getFirst().unpack().getPositions(0));
            assertTrue(settled.getOffset() <= archived, settled::toString);
            assertTrue(written % 200 < 120 || settled.getOffset() > written - 20, settled::toString);
            assertEquals(settled.getOffset(), next.ends().getSettledMillis());
            assertEquals(settled.getOffset() == 0 ? "" : "at " + settled.getOffset(), settled.getNote());
            previous = Optional.of(new Checkpoint(
                    CheckpointKey.of("shop.1", written, written, 0),
                    CheckpointRecord.newBuilder().setEnds(next.ends()).build(),
                    next.readers()));
        }
    }

    private static MetadataImage archivedTo(long end) {
        var brokers = List.of(new BrokerId(1));
        var partition = new PartitionImage(0, brokers, brokers, Optional.of(brokers.getFirst()), new LeaderEpoch(0), 0);
        var archive = new TopicArchive(
                OUT, Map.of(0, ArchiveHead.emptyAt(new Offset(end), Optional.empty(), 1)), Optional.empty());
        return MetadataImage.of(MetadataState.EMPTY.evolve(
                new MetadataEvent.TopicCreated(new TopicImage("out", OUT, List.of(partition), Map.of(), archive))));
    }
}
