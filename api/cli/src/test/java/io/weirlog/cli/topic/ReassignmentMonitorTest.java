package io.weirlog.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReassignmentMonitorTest {
    @Test
    void aDeletedTopicEndsTheWait(@TempDir Path folder) throws Exception {
        try (var node = TestNode.start(folder)) {
            var nowhere = OutputStream.nullOutputStream();
            var streams = Streams.of(InputStream.nullInputStream(), nowhere, nowhere, false);
            var monitor = new ReassignmentMonitor(streams, new OutputOption(), node.client(), Duration.ofSeconds(3));
            var targets = Map.of(new PartitionRef("deleted", 0), List.of(new BrokerId(1)));
            var failure = assertThrows(WeirlogException.class, () -> monitor.watch(targets));
            assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, failure.reason());
        }
    }
}
