package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.FinalizeFeatureLevel;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class InitialFeatureLevelTest {
    /// Otherwise a controller with a new disk would take away the way back to that release.
    @Test
    void aClusterThatAnOlderReleaseFoundedIsNotNewEvenWithoutTopics() {
        assertTrue(InitialFeatureLevel.isNew(MetadataImage.EMPTY));
        var founded = MetadataMachine.apply(
                MetadataState.EMPTY, 1, new FinalizeFeatureLevel(new RequestId(UUID.randomUUID()), 2));
        assertFalse(InitialFeatureLevel.isNew(MetadataImage.of(founded.state())));
    }
}
