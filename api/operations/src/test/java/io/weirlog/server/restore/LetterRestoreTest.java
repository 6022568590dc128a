package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TopicOrigin;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.storage.v1.CheckpointReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LetterRestoreTest {
    private static final TopicId DEAD = new TopicId(new UUID(1, 1));
    private static final TopicId MAIL = new TopicId(new UUID(2, 2));
    private static final long END = 5;

    @Test
    void aNewQueueReturnsToItsPositionWithinTheRestoredLetters() {
        assertEquals(List.of(2L), offsets(2));
        assertEquals(List.of(END), offsets(END + 1));
    }

    private static List<Long> offsets(long position) {
        var reader = CheckpointReader.newBuilder();
        reader.addPositionsBuilder().setTopicId(Uuids.bytes(MAIL));
        reader.addPositionsBuilder().setTopicId(Uuids.bytes(DEAD)).setOffset(position);
        reader.getQueueSettingsBuilder().setDeadTopic("dead");
        var image = MetadataImage.of(
                MetadataState.EMPTY.evolve(restored("dead", DEAD)).evolve(restored("mail", MAIL)));
        return List.copyOf(LetterRestore.positions(reader.build(), image).values());
    }

    private static MetadataEvent restored(String name, TopicId source) {
        var brokers = List.of(new BrokerId(1));
        var partition = new PartitionImage(0, brokers, brokers, Optional.of(brokers.getFirst()), new LeaderEpoch(0), 0);
        var heads = Map.of(0, ArchiveHead.emptyAt(new Offset(END), Optional.empty(), 1));
        var origin = new TopicOrigin("old", CheckpointId.NONE, source, name, heads, List.of(source), true, false);
        var archive = new TopicArchive(source, heads, Optional.of(origin));
        return new MetadataEvent.TopicCreated(
                new TopicImage(name, RestoredTopics.newId(source), List.of(partition), Map.of(), archive));
    }
}
