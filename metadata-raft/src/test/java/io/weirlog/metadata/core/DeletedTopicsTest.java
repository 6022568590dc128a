package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeletedTopicsTest {
    @Test
    void deletionsAreRememberedFromTheFeatureLevelOnAndInSnapshots() throws Exception {
        var cluster = new Cluster();
        cluster.register(1);
        cluster.create("t", 1, Map.of());
        cluster.accepted(Commands.delete("t"));
        cluster.raiseLevel(3);
        var second = cluster.create("t", 1, Map.of());
        cluster.accepted(Commands.delete("t"));
        var restored = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        assertEquals(Set.of(second), MetadataImage.of(restored).deletedTopics());

        cluster.accepted(new MetadataCommand.CreateTopic(Commands.request(), "again", second, 1, 1, Map.of()));
        assertEquals(Set.of(), MetadataImage.of(cluster.state()).deletedTopics(), "the id is in use again");
    }

    @Test
    void theOldestDeletionsAreForgotten() {
        var ids = IntStream.rangeClosed(0, MetadataLimits.DELETED_TOPICS_MAX)
                .mapToObj(number -> new TopicId(new UUID(1, number)))
                .toList();
        var state = MetadataState.EMPTY.remembering(ids);
        assertEquals(ids.subList(1, ids.size()), List.copyOf(state.topics().deleted()));
    }
}
