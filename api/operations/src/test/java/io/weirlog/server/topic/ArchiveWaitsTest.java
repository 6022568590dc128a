package io.weirlog.server.topic;

import static io.weirlog.server.SomeBrokers.registration;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.request.ProblemException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ArchiveWaitsTest {
    private MetadataState state = MetadataState.EMPTY;

    private static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }

    private MetadataImage apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
        return MetadataImage.of(state);
    }

    private MetadataImage create() {
        return apply(new MetadataCommand.CreateTopic(request(), "t", new TopicId(UUID.randomUUID()), 1, 1, Map.of()));
    }

    @Test
    void anOvertakenDeletionSparesANewTopicOfTheSameName() {
        apply(registration(new BrokerId(1), false, OptionalLong.empty()));
        var flushed = create().topic("t").orElseThrow();
        var slow = new MetadataCommand.DeleteTopic(request(), "t");
        var fast = new MetadataCommand.DeleteTopic(request(), "t");
        apply(fast);
        var recreated = create();

        assertThrows(ProblemException.class, () -> ArchiveWaits.refuseSuccessor(recreated, slow, flushed));
        assertDoesNotThrow(() -> ArchiveWaits.refuseSuccessor(recreated, fast, flushed), "a retry gets its answer");
    }
}
