package io.weirlog.server.grpc.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.wire.Framed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AppenderTest {
    private static final AppendRequest REQUEST = AppendRequest.newBuilder()
            .setTopic("not-heard-of-yet")
            .setRecords(RecordList.newBuilder().addRecords(Record.getDefaultInstance()))
            .build();

    /// That the topic is unknown would be final, and may be wrong.
    @Test
    void whoCannotWaitForATopicIsToldToTryAgain(@TempDir Path folder) throws Exception {
        var memory = new RequestMemory(100, 100);
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF))) {
            var appender = new Appender(led.topics, led.settings, led.appends(memory, 1 << 20), Optional::empty);
            var results = new ArrayList<AppendResult.Builder>();
            var waits = appender.onceKnown(ClientAppend.of(Framed.of(REQUEST)), results::add);
            assertFalse(waits.orElseThrow().isDone());
            assertEquals(List.of(), results);

            memory.take(Optional.empty(), 100);
            assertTrue(appender.onceKnown(ClientAppend.of(Framed.of(REQUEST)), results::add)
                    .isEmpty());
            var problem = results.getFirst().getFailure().getProblem();
            assertEquals(ErrorReason.ERROR_REASON_OVERLOADED, problem.getReason());
            assertTrue(problem.hasRetryDelay(), problem::toString);
        }
    }
}
