package io.weirlog.cli;

import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.Job;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.StartAt;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.RecordForm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Batches of about 1 MB at a broker that has memory for only two of them.
@Timeout(120)
class LargeBatchesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SMALL_BYTES_MAX = 200_000;
    private static final int LARGE_BYTES_MIN = 900_000;

    private static TestNode node;

    private volatile long linkNanosPerByte;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = NodeSetup.in(folder)
                .with(RequestKeys.MAX_REQUEST_BYTES, "2MiB")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "2MiB")
                .start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// Only full batches leave before a flush, so their sizes do not depend on the machine's speed.
    private static ProducerOptions.Builder filling() {
        return ProducerOptions.builder().linger(PATIENCE);
    }

    @Test
    void keyedBatchesGrowAndLoseNothingWhenTheTopicsLimitIsLowered() {
        create("lowered", 1);
        try (var producer = node.client().producer(filling().build())) {
            var first = grow(producer, "lowered");
            node.client().admin().alterTopic("lowered", Map.of("max.message.bytes", "20000"), Set.of());
            write(producer, "lowered", 60_000);

            assertWritten("lowered", first, 60_000);
            assertTrue(batchBytesAt("lowered", first + 50_000) <= 20_000);
        }
    }

    @Test
    void aThousandPartitionsGetTheirRecordsAfterTheBatchesHaveGrown() {
        create("narrow", 1);
        create("wide", 1_000);
        var sentBefore = node.client().metrics().recordsSent();
        try (var producer = node.client().producer(filling().build())) {
            sentBefore += grow(producer, "narrow");
            write(producer, "wide", 2_000);
        }
        assertEquals(sentBefore + 2_000, node.client().metrics().recordsSent());
    }

    @Test
    void compressedTransactionsReachConsumersAndQueuesThatTakeFewRecords() {
        create("packed", 1);
        node.client().queues().create("packed");
        var records =
                filling().batchBytes(1_000_000).compression(Compression.LZ4).build();
        try (var producer = node.client()
                .transactions(
                        TransactionOptions.builder("packed").records(records).build())) {
            producer.run(transaction -> values(20_000).forEach(value -> transaction.send("packed", value)));
        }

        assertWritten("packed", 0, 20_000);
        var jobs = node.client().queues().take("packed", 3, PATIENCE);
        assertEquals(values(3), jobs.stream().map(Job::text).toList());
    }

    @Test
    @Tag("slow")
    void aQuotaBelowTheSizeOfABatchOnlyDelaysIt() {
        create("limited", 1);
        var subject = new QuotaSubject(Optional.empty(), Optional.of(QuotaSubject.Part.named("limited")));
        node.client()
                .admin()
                .access()
                .alterQuota(subject, Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 700_000.0), Set.of());
        try (var client = WeirlogClient.builder()
                        .bootstrap(node.clientAddress())
                        .clientId("limited")
                        .build();
                var producer = client.producer(filling().batchBytes(1_000_000).build())) {
            write(producer, "limited", 20_000);
        }
        assertWritten("limited", 0, 20_000);
    }

    /// The last records are already in large batches when the producer learns that the link is slow.
    @Test
    @Tag("slow")
    void waitingBatchesShrinkWhenTheLinkNarrows() throws IOException {
        create("far", 1);
        try (var link = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                var client = WeirlogClient.builder()
                        .bootstrap("127.0.0.1:" + link.getLocalPort())
                        .bootstrapOnly(true)
                        .build();
                var producer = client.producer(
                        filling().requestTimeout(Duration.ofSeconds(3)).build())) {
            Thread.ofPlatform().daemon().start(() -> accept(link));
            var first = grow(producer, "far");
            linkNanosPerByte = 700;
            write(producer, "far", 75_000);

            assertWritten("far", first, 75_000);
            assertTrue(batchBytesAt("far", first + 66_000) <= SMALL_BYTES_MAX);
        }
    }

    private static void create(String topic, int partitions) {
        node.createTopic(topic, partitions, Map.of("durability", "page-cache"));
    }

    private static List<String> values(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "v".repeat(94) + (100_000 + i))
                .toList();
    }

    /// The flush throws if a record has failed.
    private static void write(Producer producer, String topic, int count) {
        for (var value : values(count)) {
            var _ = producer.send(topic, value.substring(94), value);
        }
        producer.flush(PATIENCE);
    }

    /// Writes until the batches are large, and returns the topic's end.
    private static long grow(Producer producer, String topic) {
        for (var end = 0L; ; end += 45_000) {
            write(producer, topic, 45_000);
            if (batchBytesAt(topic, end) >= LARGE_BYTES_MIN) {
                return end + 45_000;
            }
        }
    }

    private static int batchBytesAt(String topic, long offset) {
        var request = fetchOf(topic, 0, offset)
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                .setMaxBytes(1);
        var batches = node.consumer().fetch(request.build()).getPartitions(0).getBatches();
        return RecordBatch.of(batches.asReadOnlyByteBuffer()).sizeBytes();
    }

    /// Reads with a buffer that is much smaller than a batch.
    private static void assertWritten(String topic, long first, int count) {
        var options = ConsumerOptions.builder()
                .partition(topic, 0, StartAt.offset(first))
                .bufferBytes(100_000);
        var read = new ArrayList<String>();
        try (var consumer = node.client().consumer(options.build())) {
            while (read.size() < count) {
                consumer.poll(PATIENCE)
                        .forEach(record -> read.add(record.valueText().orElseThrow()));
            }
        }
        assertTrue(values(count).equals(read), "the records differ");
    }

    private void accept(ServerSocket link) {
        try {
            while (true) {
                var client = link.accept();
                var broker = new Socket(InetAddress.getLoopbackAddress(), node.clientPort());
                Thread.ofPlatform().daemon().start(() -> carry(client, broker));
                Thread.ofPlatform().daemon().start(() -> carry(broker, client));
            }
        } catch (IOException e) {
            // The test has closed the link.
        }
    }

    private void carry(Socket from, Socket to) {
        var buffer = new byte[64 << 10];
        try (to;
                var in = from.getInputStream()) {
            to.setTcpNoDelay(true);
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                LockSupport.parkNanos(count * linkNanosPerByte);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            // The other direction has closed the connection.
        }
    }
}
