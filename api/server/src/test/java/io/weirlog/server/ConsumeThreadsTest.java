package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The threads that read a consumer's batches. With TLS each batch is copied, so the flight recorder sees its read.
@Tag("slow")
@Timeout(100)
class ConsumeThreadsTest {
    private static final int RECORDS = 100;
    private static final int VALUE_BYTES = 200_000;

    @TempDir
    private Path folder;

    @Test
    void theNetworkThreadReadsCachedBatchesAlsoWithTlsLoginsAndAnArchive() throws Exception {
        var store = Files.createDirectory(folder.resolve("store"));
        var reads = readsOfBatches(secured().with(ArchiveKeys.ARCHIVE_URL, store.toString()));
        assertTrue(reads.stream().anyMatch(ConsumeThreadsTest::isOnNetwork));
    }

    @Test
    void withTwoDisksTheNetworkThreadReadsNoFile() throws Exception {
        var reads = readsOfBatches(secured().with(NodeKeys.DATA_DIRS, folder.resolve("a") + "," + folder.resolve("b")));
        assertFalse(reads.isEmpty());
        assertFalse(reads.stream().anyMatch(ConsumeThreadsTest::isOnNetwork));
    }

    private NodeSetup secured() throws Exception {
        var files = TestAuthority.in(folder).node();
        var own = files.own().orElseThrow();
        return NodeSetup.secured(folder, "on")
                .with(SecurityKeys.TLS_MODE, "on")
                .with(SecurityKeys.TLS_CERTIFICATE, own.certificate().toString())
                .with(SecurityKeys.TLS_KEY, own.key().toString())
                .with(SecurityKeys.TLS_CA, files.authorities().toString())
                .withClient(
                        builder -> builder.token(NodeSetup.ADMIN_TOKEN).tls(TlsOptions.trusting(files.authorities())));
    }

    private static boolean isOnNetwork(RecordedEvent read) {
        return read.getThread().getJavaName().startsWith("weirlog-client");
    }

    private static String value(long offset) {
        return String.valueOf((char) ('a' + offset % 26)).repeat(VALUE_BYTES);
    }

    /// The log has several segments, and the small buffer needs many credits.
    private List<RecordedEvent> readsOfBatches(NodeSetup setup) throws Exception {
        var events = folder.resolve("reads.jfr");
        try (var node = setup.start();
                var recording = new Recording()) {
            node.client().admin().createTopic(new NewTopic("t", 1, 1, Map.of("segment.bytes", "12000000")));
            try (var producer = node.client().producer()) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send("t", value(i)).join();
                }
            }
            recording
                    .enable("jdk.FileRead")
                    .withoutThreshold()
                    .with("throttle", "off")
                    .withStackTrace();
            recording.start();
            var options = ConsumerOptions.builder()
                    .topic("t")
                    .start(StartAt.earliest())
                    .bufferBytes(5 * VALUE_BYTES);
            try (var consumer = node.client().consumer(options.build())) {
                for (long next = 0; next < RECORDS; ) {
                    for (var record : consumer.poll(Duration.ofSeconds(1))) {
                        assertEquals(next, record.offset());
                        assertTrue(value(next++).equals(record.valueText().orElseThrow()));
                    }
                }
            }
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .filter(read -> String.valueOf(read.getString("path")).endsWith(".log"))
                .filter(read -> read.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getType().getName().endsWith(".OutboundMessage")))
                .toList();
    }
}
