package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A consumer of partitions that two real nodes lead between them: it opens a stream to the second one only when
/// the first one has named it.
@Timeout(120)
@Tag("slow")
class LedElsewhereTest {
    private static final int PARTITIONS = 8;
    private static final int RECORDS = 5;
    private static final int TRIES = 10;

    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(folder, 2, 1).startAll();
    }

    @Test
    void aSeekBackReadsEverythingFromWhereItWent() {
        try (var client = WeirlogClient.connect(cluster.node(1).clientAddress());
                var producer = client.producer()) {
            client.admin().createTopic(new NewTopic("t", PARTITIONS, 1, Map.of()));
            for (int i = 0; i < PARTITIONS * RECORDS; i++) {
                producer.send(ProducerRecord.of("t", "" + i).toPartition(i % PARTITIONS))
                        .join();
            }
            for (int attempt = 0; attempt < TRIES; attempt++) {
                assertEquals(PARTITIONS * RECORDS, recordsAfterSeek(client), "try " + attempt);
            }
        }
    }

    /// The only replicas of some partitions are gone: what is printed is not all that there is.
    @Test
    void readingOnlyAPartOfATopicIsAFailure() {
        var address = cluster.node(1).clientAddress();
        try (var client = WeirlogClient.connect(address)) {
            client.admin().createTopic(new NewTopic("t", PARTITIONS, 1, Map.of()));
        }
        cluster.stop(2);
        var console = Console.run("consume", "t", "--timeout", "100ms", "--bootstrap-server", address);
        assertEquals(1, console.code(), console.err());
        assertTrue(console.err().contains("4 partitions may have more"), console.err());
    }

    private static int recordsAfterSeek(WeirlogClient client) {
        var options =
                ConsumerOptions.builder().topic("t").start(StartAt.latest()).build();
        try (var consumer = client.consumer(options)) {
            await(() -> {
                consumer.poll(Duration.ofMillis(1));
                return consumer.assignment().size() == PARTITIONS;
            });
            consumer.assignment().forEach(partition -> consumer.seek(partition, StartAt.offset(0)));
            var read = new ArrayList<String>();
            await(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> read.add(record.toString()));
                return consumer.caughtUp();
            });
            return read.size();
        }
    }
}
