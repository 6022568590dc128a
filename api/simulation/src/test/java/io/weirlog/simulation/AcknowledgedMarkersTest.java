package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The oracle excuses an open transaction only if an unclean election has lost its marker.
class AcknowledgedMarkersTest {
    private static final long PRODUCER = 1_000;
    private static final OptionalInt UNCLEAN_EPOCH = OptionalInt.of(11);

    private final AcknowledgedMarkers markers = new AcknowledgedMarkers();

    @BeforeEach
    void theThirdTransactionEndsInEpochEight() {
        markers.add(PRODUCER, 3, 8);
    }

    @Test
    void anUncleanElectionLosesAMarker() {
        assertTrue(markers.isLost(PRODUCER, OptionalInt.of(2), UNCLEAN_EPOCH));
        assertTrue(markers.isLost(PRODUCER, OptionalInt.empty(), UNCLEAN_EPOCH));
    }

    @Test
    void aLateCopyOfAnOlderMarkerChangesNothing() {
        markers.add(PRODUCER, 2, 11);
        assertTrue(markers.isLost(PRODUCER, OptionalInt.of(2), UNCLEAN_EPOCH));
    }

    @Test
    void cleanElectionsAreNoExcuse() {
        assertFalse(markers.isLost(PRODUCER, OptionalInt.of(2), OptionalInt.empty()));
    }

    @Test
    void aMarkerThatWasNeverAcknowledgedIsStillOwed() {
        assertFalse(markers.isLost(PRODUCER, OptionalInt.of(3), UNCLEAN_EPOCH));
        assertFalse(markers.isLost(PRODUCER + 1, OptionalInt.empty(), UNCLEAN_EPOCH));
    }

    @Test
    void aMarkerThatWasAcknowledgedAfterTheElectionMustBeInTheLog() {
        markers.add(PRODUCER, 3, 11);
        assertFalse(markers.isLost(PRODUCER, OptionalInt.of(2), UNCLEAN_EPOCH));
    }
}
