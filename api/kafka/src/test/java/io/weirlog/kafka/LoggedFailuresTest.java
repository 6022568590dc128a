package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.records.InvalidBatchLog;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestNode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log names the causes of invalid batches and failed reads, and no client can fill it with them.
class LoggedFailuresTest {
    private static final short VERSION = 12;
    private static final String TOPIC = "orders";
    private static final String SECRET = "confidential";
    private static final String REFUSED = "for orders-0 was refused";

    @TempDir
    private Path folder;

    private final LogLines log = LogLines.collect();
    private TestNode node;
    private Wire client;

    /// Each test has a node of its own, with unused budgets.
    @BeforeEach
    void start() throws NodeStartException, IOException {
        node = KafkaSetup.in(folder).start();
        node.create(TOPIC, 1);
        client = Wire.to(node);
    }

    @AfterEach
    void stop() throws IOException {
        try (log) {
            client.close();
            node.close();
        }
    }

    private Errors produce(String topic, MemoryRecords records) throws IOException {
        var header = new RequestHeader(ApiKeys.PRODUCE, VERSION, "two\nlines", 0);
        client.send(Wire.framed(header, Samples.produce(topic, -1, records)));
        var answer = (ProduceResponse) client.read(header);
        return answer.errorCounts().keySet().iterator().next();
    }

    @Test
    void namesAWrongCrcWithinABudget() throws IOException {
        var damaged = Samples.records(SECRET);
        damaged.buffer().put(damaged.sizeInBytes() - 1, (byte) 7);
        assertEquals(Errors.CORRUPT_MESSAGE, produce(TOPIC, damaged));
        var line = log.only(REFUSED);
        assertTrue(line.contains("CRC32C") && line.contains("('two?lines')"), line);
        assertFalse(line.contains(SECRET), line);

        for (var i = 0; i < 3 * InvalidBatchLog.LINES_PER_MINUTE_MAX; i++) {
            assertEquals(Errors.CORRUPT_MESSAGE, produce(TOPIC, damaged));
        }
        assertEquals(
                InvalidBatchLog.LINES_PER_MINUTE_MAX, log.containing(REFUSED).size());
        assertEquals(Errors.NONE, produce(TOPIC, Samples.records("value")));
    }

    @Test
    void namesOldMessageFormats() throws IOException {
        var sent = 0;
        for (byte magic = 0; magic <= 1; magic++) {
            for (var records : List.of(
                    old(magic, Compression.NONE, 1, SECRET), // Shorter than the header of a batch.
                    old(magic, Compression.NONE, 1, SECRET.repeat(10)),
                    old(magic, Compression.NONE, 3, SECRET),
                    old(magic, Compression.gzip().build(), 3, SECRET))) {
                assertEquals(Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT, produce(TOPIC, records));
                sent++;
            }
        }
        assertEquals(
                sent, log.containing(REFUSED + ": the message formats before").size());
        assertEquals(List.of(), log.containing(SECRET));
        assertEquals(0, Samples.fetched(client, TOPIC).highWatermark());
    }

    private static MemoryRecords old(byte magic, Compression compression, int count, String value) {
        var record = new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8));
        return MemoryRecords.withRecords(
                magic, compression, Collections.nCopies(count, record).toArray(SimpleRecord[]::new));
    }

    /// One partition fails while its batch is looked up. The other first fails while its batch is copied into the
    /// answer, and from then on at the lookup too.
    @Test
    void logsFailedReadsWithinABudget() throws IOException {
        node.create("emptied", 1);
        writeAndCut("emptied", 0);
        writeAndCut(TOPIC, 1_500);
        for (var i = 0; i < 20; i++) {
            for (var request : List.of(Samples.fetch("emptied", 1), Samples.fetch(TOPIC, 1))) {
                assertEquals(
                        Errors.KAFKA_STORAGE_ERROR.code(),
                        Samples.fetched(client, VERSION, request).errorCode());
            }
        }
        assertEquals(9, log.containing("PartitionReads.judge(").size());
        assertEquals(1, log.containing("SentBatches.copy(").size());
    }

    /// A large slice is read while it is sent, when the answer can no longer carry an error.
    @Test
    void losesOneConnectionToAReadErrorAndSaysWhy() throws IOException {
        assertEquals(Errors.NONE, produce(TOPIC, Samples.records("v".repeat(100_000))));
        cut(TOPIC, 50_000);
        client.send(ApiKeys.FETCH, VERSION, Samples.fetch(TOPIC, 0));
        assertThrows(EOFException.class, client::readFrame);
        await(() -> !log.containing("its answer could not be finished").isEmpty());
        assertTrue(log.only("its answer could not be finished").contains("orders-0"));
        try (var next = Wire.to(node)) {
            var waiting = Samples.fetch(TOPIC, 0).setMinBytes(1).setMaxWaitMs(100);
            var startNanos = System.nanoTime();
            assertEquals(
                    Errors.KAFKA_STORAGE_ERROR.code(),
                    Samples.fetched(next, VERSION, waiting).errorCode());
            assertTrue(System.nanoTime() - startNanos >= 100_000_000, "the error is held back");
        }
    }

    private void writeAndCut(String topic, int bytesLeft) throws IOException {
        for (var batch = 0; batch < 2; batch++) {
            assertEquals(Errors.NONE, produce(topic, Samples.records("v".repeat(1_000))));
        }
        cut(topic, bytesLeft);
    }

    private void cut(String topic, int bytesLeft) throws IOException {
        try (var files = Files.walk(folder)) {
            var segment = files.filter(file -> file.toString().endsWith(".log")
                            && folder.relativize(file).toString().contains(topic + "-0"))
                    .findFirst()
                    .orElseThrow();
            try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.truncate(bytesLeft);
            }
        }
    }
}
