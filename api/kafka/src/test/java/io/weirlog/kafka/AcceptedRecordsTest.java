package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Unusual batches and fetches that Kafka accepts.
class AcceptedRecordsTest {
    private static final int VERSION = 12;
    private static final long DAY_MILLIS = 86_400_000;
    private static final long YEAR_ONE_MILLIS = -62_135_596_800_000L;

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    private String topic(String name, Map<String, String> configs) {
        node.create(SHARED.name(name), 1, configs);
        return SHARED.name(name);
    }

    /// Returns the offset, or the error.
    private String produce(String topic, MemoryRecords records) throws IOException {
        try (var client = Wire.to(node)) {
            var answer = client.ask(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records));
            var partition = Samples.produced(answer);
            var error = Errors.forCode(partition.errorCode());
            return error == Errors.NONE ? Long.toString(partition.baseOffset()) : error.name();
        }
    }

    private List<org.apache.kafka.common.record.internal.Record> fetch(String topic) throws IOException {
        try (var client = Wire.to(node)) {
            var records = new ArrayList<org.apache.kafka.common.record.internal.Record>();
            FetchResponse.recordsOrFail(Samples.fetched(client, topic))
                    .records()
                    .forEach(records::add);
            return records;
        }
    }

    private static MemoryRecords sequence(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(new byte[] {1}));
    }

    @Test
    void aForgottenProducerGoesOnWithItsSequence() throws IOException {
        var topic = topic("forgotten", Map.of());

        assertEquals("0", produce(topic, sequence(3)));
        assertEquals("0", produce(topic, sequence(3)));
        assertEquals("1", produce(topic, sequence(4)));
        assertEquals("OUT_OF_ORDER_SEQUENCE_NUMBER", produce(topic, sequence(6)));
        // It was never appended, so it must not be answered like a duplicate.
        assertEquals("OUT_OF_ORDER_SEQUENCE_NUMBER", produce(topic, sequence(2)));
    }

    /// A producer may learn of a new topic before its leader does.
    @Test
    void aFirstBatchThatCameBeforeItsTopicIsNotOvertaken() throws IOException {
        assertEquals("UNKNOWN_TOPIC_OR_PARTITION", produce(SHARED.name("early"), sequence(0)));
        var topic = topic("early", Map.of());
        assertEquals("UNKNOWN_PRODUCER_ID", produce(topic, sequence(1)));
        assertEquals("0", produce(topic, sequence(0)));
        assertEquals("1", produce(topic, sequence(1)));
    }

    @Test
    void theSizeOfARecordCountsAfterCompression() throws IOException {
        var topic = topic("packed", Map.of());
        var record = new SimpleRecord(new byte[2 << 20]);

        assertEquals(
                "0", produce(topic, MemoryRecords.withRecords(Compression.gzip().build(), record)));
        assertEquals(
                "1", produce(topic, MemoryRecords.withRecords(Compression.zstd().build(), record)));
        assertEquals("MESSAGE_TOO_LARGE", produce(topic, MemoryRecords.withRecords(Compression.NONE, record)));
    }

    @Test
    void onlyTheTopicLimitsABatch() throws IOException {
        var large = topic("large", Map.of("max.message.bytes", "20971520"));
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[9 << 20]));

        assertEquals("0", produce(large, batch));
        assertEquals(9 << 20, fetch(large).getFirst().valueSize());
        assertEquals("MESSAGE_TOO_LARGE", produce(topic("small", Map.of()), batch));
    }

    /// Kafka's own builder refuses such times. Clients in other languages send them.
    private static MemoryRecords at(long... timestamps) {
        var builder = new RecordBatchBuilder(io.weirlog.record.Compression.NONE, 0);
        for (var timestamp : timestamps) {
            builder.append(timestamp, null, new byte[] {1}, List.of());
        }
        return MemoryRecords.readableRecords(builder.build());
    }

    @Test
    void keepsTimesBefore1970() throws IOException {
        var topic = topic("ancient", Map.of("retention.ms", "-1"));

        assertEquals("0", produce(topic, at(-DAY_MILLIS, YEAR_ONE_MILLIS, DAY_MILLIS)));

        assertEquals(
                List.of(-DAY_MILLIS, YEAR_ONE_MILLIS, DAY_MILLIS),
                fetch(topic).stream().map(record -> record.timestamp()).toList());
        assertEquals(2, Samples.listed(node, topic, 0).offset());
        var stamped = topic("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
        assertEquals("0", produce(stamped, at(-DAY_MILLIS)));
        var bounded = topic("bounded", Map.of("message.timestamp.before.max.ms", "1000"));
        assertEquals("INVALID_TIMESTAMP", produce(bounded, at(-DAY_MILLIS)));
    }

    /// kafka-go always sends the session id -1.
    @Test
    void theEpochOfASessionMakesAFetchAFullOne() throws IOException {
        var topic = topic("sessions", Map.of());
        produce(topic, Samples.records("value"));

        try (var client = Wire.to(node)) {
            for (var epoch : List.of(-1, 0)) {
                var request = Samples.fetch(topic, 0).setSessionId(-1).setSessionEpoch(epoch);
                var answer = (FetchResponse) client.ask(ApiKeys.FETCH, 11, request);
                assertEquals(Errors.NONE, answer.error());
                var partition =
                        answer.data().responses().getFirst().partitions().getFirst();
                assertEquals(List.of("value"), Samples.values(FetchResponse.recordsOrFail(partition)));
            }
            var incremental = Samples.fetch(topic, 0).setSessionEpoch(1);
            assertEquals(
                    Errors.FETCH_SESSION_ID_NOT_FOUND,
                    ((FetchResponse) client.ask(ApiKeys.FETCH, 11, incremental)).error());
        }
    }
}
