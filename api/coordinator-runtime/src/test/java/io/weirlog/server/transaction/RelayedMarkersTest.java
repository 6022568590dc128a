package io.weirlog.server.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.Recovery;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RelayedMarkersTest {
    private static final TopicPartition UNKNOWN = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    /// Otherwise the transaction would stay open in the adopted log.
    @Test
    void aMarkerWaitsForAPartitionThatARecoveryMayFind() {
        var open = new Recovery(true, Recovery.NONE.cause(), List.of(), List.of(), Recovery.Adopted.NONE);
        var state = MetadataState.EMPTY.evolve(new MetadataEvent.HistoryChanged(MetadataLineage.NONE.with(open)));
        assertEquals(new MarkerLeaders.Place.Nowhere(), RelayedMarkers.place(UNKNOWN, MetadataImage.of(state)));
        assertEquals(new MarkerLeaders.Place.Gone(), RelayedMarkers.place(UNKNOWN, MetadataImage.EMPTY));
    }
}
