package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.TrashedMarkers;
import io.weirlog.metadata.image.TrashedMarkers.Marker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TrashedMarkersTest {
    private static final Marker COMMIT = new Marker(0, 7, 3, 5, true);
    private static final Marker ABORT = new Marker(0, 7, 3, 6, false);

    private final Cluster cluster = new Cluster();

    @Test
    void onlyATopicThatWasDeletedAtLevelSixRecordsMarkers() throws Exception {
        cluster.raiseLevel(5);
        cluster.register(1);
        var old = deleted("old");
        assertTrue(FeatureGate.refusal(5, keep(old, COMMIT)).isPresent());
        cluster.raiseLevel(6);
        var recent = deleted("recent");

        cluster.accepted(keep(old, COMMIT));
        cluster.accepted(keep(recent, COMMIT));
        cluster.accepted(keep(recent, COMMIT, ABORT));
        cluster.accepted(keep(new TopicId(UUID.randomUUID()), COMMIT));
        cluster.accepted(new MetadataCommand.AlterTrash(request(), new TrashRequest.Sweep(1, 0)));

        var trash = cluster.state().trash();
        assertEquals(TrashedMarkers.UNRECORDED, trash.markers(old));
        assertEquals(TrashedMarkers.NONE_YET.with(List.of(COMMIT, ABORT), 2), trash.markers(recent));
        assertEquals(2, trash.entries().count());
        assertEquals(
                trash,
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).trash());
        var command = keep(recent, COMMIT, ABORT);
        assertEquals(command, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
    }

    @Test
    void aTopicStopsRecordingAtEitherLimitAndKeepsWhatItHas() {
        cluster.raiseLevel(6);
        cluster.register(1);
        var first = deleted("first");
        var second = deleted("second");
        var trash = cluster.state().trash().withMarkers(first, List.of(COMMIT), 1, 2);
        assertTrue(
                trash.withMarkers(first, List.of(COMMIT), 1, 2).markers(first).isComplete());
        assertFalse(trash.withMarkers(second, List.of(COMMIT, ABORT), 2, 2)
                .markers(second)
                .isComplete());

        var stopped = trash.withMarkers(first, List.of(ABORT), 1, 2);

        assertEquals(new TrashedMarkers(false, trash.markers(first).all()), stopped.markers(first));
        assertEquals(stopped, stopped.withMarkers(first, List.of(ABORT), 9, 9));
    }

    @Test
    void theFirstMarkerAfterTheLastOneInTheLogDecides() {
        var markers = TrashedMarkers.NONE_YET.with(List.of(ABORT, COMMIT), 2);
        assertEquals(Optional.of(COMMIT), markers.ending(0, 7, 3, 0));
        assertEquals(Optional.of(ABORT), markers.ending(0, 7, 3, 5), "the log has the commit");
        assertEquals(Optional.empty(), markers.ending(0, 7, 3, 6));
        assertEquals(Optional.empty(), markers.ending(0, 7, 2, 0));
        assertEquals(Optional.empty(), markers.ending(0, 6, 3, 0));
        assertEquals(Optional.empty(), markers.ending(1, 7, 3, 0));
    }

    private TopicId deleted(String name) {
        var id = new TopicId(UUID.randomUUID());
        cluster.accepted(new MetadataCommand.CreateTopic(request(), name, id, 1, 1, Map.of()));
        cluster.accepted(new MetadataCommand.DeleteTopic(request(), id));
        return id;
    }

    private static MetadataCommand keep(TopicId topic, Marker... markers) {
        return new MetadataCommand.AlterTrash(request(), new TrashRequest.KeepMarkers(topic, List.of(markers)));
    }

    private static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }
}
