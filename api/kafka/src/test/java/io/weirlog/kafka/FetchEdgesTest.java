package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How much a fetch is answered with, when, and what it is refused for.
class FetchEdgesTest {
    private static final int VERSION = 12;
    private static final int BATCH_VALUE_CHARS = 30_000;
    private static final String TOPIC = "fetched";

    @AutoClose
    private static TestNode node;

    private static Path data;

    /// Two batches in each of two partitions.
    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException, IOException {
        data = folder;
        node = KafkaSetup.in(folder).start();
        node.create(TOPIC, 2);
        node.create("empty", 1);
        try (var client = Wire.to(node)) {
            for (var partition = 0; partition < 2; partition++) {
                for (var batch = 0; batch < 2; batch++) {
                    var request = Samples.produce(TOPIC, -1, Samples.records("v".repeat(BATCH_VALUE_CHARS)));
                    request.topicData()
                            .iterator()
                            .next()
                            .partitionData()
                            .getFirst()
                            .setIndex(partition);
                    client.ask(ApiKeys.PRODUCE, VERSION, request);
                }
            }
        }
    }

    private static FetchRequestData fetch(int maxBytes, int partitionMaxBytes) {
        var partitions = new ArrayList<FetchPartition>();
        for (var partition = 0; partition < 2; partition++) {
            partitions.add(new FetchPartition().setPartition(partition).setPartitionMaxBytes(partitionMaxBytes));
        }
        return new FetchRequestData()
                .setMaxBytes(maxBytes)
                .setTopics(List.of(new FetchTopic().setTopic(TOPIC).setPartitions(partitions)));
    }

    private static List<PartitionData> ask(FetchRequestData request) throws IOException {
        try (var client = Wire.to(node)) {
            var answer = (FetchResponse) client.ask(ApiKeys.FETCH, VERSION, request);
            assertEquals(Errors.NONE, answer.error());
            return answer.data().responses().getFirst().partitions();
        }
    }

    /// How many of the batches each partition was answered with.
    private static List<Integer> batches(FetchRequestData request) throws IOException {
        return ask(request).stream()
                .map(partition -> partition.records().sizeInBytes() / BATCH_VALUE_CHARS)
                .toList();
    }

    @Test
    void keepsToTheBoundsOfTheReader() throws IOException {
        assertEquals(List.of(2, 2), batches(fetch(1_000_000, 1_000_000)));
        assertEquals(List.of(1, 1), batches(fetch(1_000_000, 40_000)));
        assertEquals(List.of(2, 1), batches(fetch(100_000, 1_000_000)));
        assertEquals(List.of(2, 0), batches(fetch(70_000, 1_000_000)));
    }

    /// These are read on different threads, and one connection asks for both.
    @Test
    void readsOlderSegmentsAndTheActiveOne() throws IOException {
        node.create("rolled", 1, Map.of("segment.bytes", "1048576"));
        try (var client = Wire.to(node)) {
            for (var batch = 0; batch < 3; batch++) {
                client.ask(
                        ApiKeys.PRODUCE, VERSION, Samples.produce("rolled", -1, Samples.records("v".repeat(600_000))));
            }
            for (var offset : List.of(0L, 2L, 1L)) {
                var wanted = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1);
                var request = new FetchRequestData()
                        .setTopics(List.of(new FetchTopic().setTopic("rolled").setPartitions(List.of(wanted))));
                var answer = (FetchResponse) client.ask(ApiKeys.FETCH, VERSION, request);
                var records = FetchResponse.recordsOrFail(
                        answer.data().responses().getFirst().partitions().getFirst());
                assertEquals(offset, records.batches().iterator().next().baseOffset());
            }
        }
    }

    /// Its reader would never get beyond it otherwise.
    @Test
    void sendsTheFirstBatchHoweverLargeItIs() throws IOException {
        assertEquals(List.of(1, 0), batches(fetch(1, 1)));
        assertEquals(List.of(1, 0), batches(fetch(1_000_000, 1)));
    }

    /// The first of them are copied into the answer, and the others sent from their files.
    @Test
    void sendsSmallBatchesOfManyPartitions() throws IOException {
        node.create("many", 10);
        var partitions = new ArrayList<FetchPartition>();
        var values = new ArrayList<List<String>>();
        try (var client = Wire.to(node)) {
            for (var partition = 0; partition < 10; partition++) {
                var value = Integer.toString(partition).repeat(10_000);
                var request = Samples.produce("many", -1, Samples.records(value));
                request.topicData().iterator().next().partitionData().getFirst().setIndex(partition);
                client.ask(ApiKeys.PRODUCE, VERSION, request);
                partitions.add(new FetchPartition().setPartition(partition).setPartitionMaxBytes(1_000_000));
                values.add(List.of(value));
            }
        }
        var request = Samples.fetch("many", 0);
        request.topics().getFirst().setPartitions(partitions);
        assertEquals(
                values,
                ask(request).stream()
                        .map(partition -> Samples.values((Records) partition.records()))
                        .toList());
    }

    @Test
    void waitsForAsMuchAsIsWanted() throws IOException {
        var request = Samples.fetch("empty", 0).setMinBytes(1).setMaxWaitMs(300);
        var begunNanos = System.nanoTime();
        assertEquals(0, ask(request).getFirst().records().sizeInBytes());
        assertTrue(System.nanoTime() - begunNanos >= TimeUnit.MILLISECONDS.toNanos(300));
        // There is enough at once.
        var enough =
                fetch(1_000_000, 1_000_000).setMinBytes(3 * BATCH_VALUE_CHARS).setMaxWaitMs(60_000);
        assertEquals(List.of(2, 2), batches(enough));
        // Whoever waits gets no more than the bounds allow.
        var bounded =
                fetch(1_000_000, 40_000).setMinBytes(3 * BATCH_VALUE_CHARS).setMaxWaitMs(60_000);
        assertEquals(List.of(1, 1), batches(bounded));
    }

    @Test
    void tellsWhoIsOutOfTheLogOrOfDate() throws IOException {
        var beyond = Samples.fetch(TOPIC, 7).setMinBytes(1).setMaxWaitMs(60_000);
        assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), ask(beyond).getFirst().errorCode());
        var early = Samples.fetch(TOPIC, 0);
        early.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(1_000);
        assertEquals(Errors.UNKNOWN_LEADER_EPOCH.code(), ask(early).getFirst().errorCode());
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
                ask(Samples.fetch("none", 0)).getFirst().errorCode());
    }

    /// The network's thread would try to send the rest for ever.
    @Test
    void endsTheConnectionIfAFileIsCutShort() throws IOException {
        var others = segments();
        node.create("cut", 1);
        try (var client = Wire.to(node)) {
            client.ask(
                    ApiKeys.PRODUCE,
                    VERSION,
                    Samples.produce("cut", -1, Samples.records("v".repeat(BATCH_VALUE_CHARS))));
            var written = segments();
            written.removeAll(others);
            assertEquals(1, written.size());
            try (var file = FileChannel.open(written.iterator().next(), StandardOpenOption.WRITE)) {
                file.truncate(1_000);
            }
            client.send(ApiKeys.FETCH, VERSION, Samples.fetch("cut", 0));
            assertThrows(EOFException.class, client::readFrame);
        }
    }

    private static Set<Path> segments() throws IOException {
        try (var files = Files.walk(data)) {
            return files.filter(file -> file.toString().endsWith(".log")).collect(Collectors.toSet());
        }
    }

    @Test
    void refusesUnknownSessionsAndOpensNoneUnasked() throws IOException {
        try (var client = Wire.to(node)) {
            var request = Samples.fetch(TOPIC, 0).setSessionId(5).setSessionEpoch(1);
            var answer = (FetchResponse) client.ask(ApiKeys.FETCH, VERSION, request);
            assertEquals(Errors.FETCH_SESSION_ID_NOT_FOUND, answer.error());
            assertEquals(0, ((FetchResponse) client.ask(ApiKeys.FETCH, VERSION, Samples.fetch(TOPIC, 0))).sessionId());
        }
    }
}
