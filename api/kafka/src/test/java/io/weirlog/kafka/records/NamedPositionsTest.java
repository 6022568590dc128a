package io.weirlog.kafka.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.kafka.api.RequestContext.Closed;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.RestoredTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NamedPositionsTest {
    private static final TopicImage OLD = topic(new TopicId(new UUID(1, 1)));
    private static final TopicImage NEW = topic(new TopicId(new UUID(2, 2)));

    private final NamedPositions all = new NamedPositions(3);
    private final CompletableFuture<Closed> closed = new CompletableFuture<>();
    private final NamedPositions.OfConnection positions = all.of(closed);

    private static TopicImage topic(TopicId id) {
        var replicas = List.of(new BrokerId(1));
        var partition = new PartitionImage(0, replicas, replicas, Optional.empty(), new LeaderEpoch(0), 0);
        return new TopicImage("t", id, List.of(partition), Map.of());
    }

    private static List<Long> refused(NamedPositions.OfConnection positions) {
        return LongStream.range(0, 100)
                .filter(offset -> positions.refuses(NEW, 0, offset, 0))
                .boxed()
                .toList();
    }

    @Test
    void aConsumerLeavesOnlyItsLastTwoOffsets() {
        LongStream.range(0, 5).forEach(i -> positions.read(OLD, 0, 10 * i, 10 * i + 10, 0));
        assertEquals(List.of(40L, 50L), refused(positions));
    }

    @Test
    void aRefusalLastsUntilItsResponse() {
        positions.read(OLD, 0, 10, 20, 0);
        assertTrue(positions.refuses(NEW, 0, 20, 0));
        assertTrue(positions.refuses(NEW, 0, 20, 0));
        positions.responded();
        assertEquals(List.of(), refused(positions));
    }

    @Test
    void restoredTopicsAndLongUnusedOffsetsAreNotRefused() {
        positions.read(OLD, 0, 10, 10, 0);
        assertFalse(positions.refuses(topic(RestoredTopics.newId(OLD.id())), 0, 10, 0));
        assertFalse(positions.refuses(NEW, 0, 10, NamedPositions.UNUSED_NANOS_MAX + 1));
        assertTrue(positions.refuses(NEW, 0, 10, NamedPositions.UNUSED_NANOS_MAX));
    }

    @Test
    void connectionsShareABoundAndGiveTheirRoomBack() {
        LongStream.rangeClosed(1, 5).forEach(offset -> positions.read(OLD, 0, offset, offset, 0));
        assertEquals(List.of(3L, 4L, 5L), refused(positions));
        var other = all.of(new CompletableFuture<>());
        other.read(OLD, 0, 7, 7, 0);
        assertEquals(List.of(), refused(other));

        closed.complete(Closed.DISCONNECTED);
        assertEquals(Optional.empty(), all.known(closed));
        other.read(OLD, 0, 7, 7, 0);
        assertEquals(List.of(7L), refused(other));
    }
}
