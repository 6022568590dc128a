package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/// Histories whose compaction leaves batches that have no record for a reader. Any broker can be given them.
enum CompactedLog {
    /// The first segment ends with a replaced key, and is too large to merge with the second.
    SEGMENT_END {
        @Override
        void write(Writer log) throws IOException {
            log.beginSegment("a");
            log.append(Compression.NONE, List.of("twice"));
            log.beginSegment("b");
            log.append(Compression.NONE, List.of("twice"));
            log.beginSegment("c");
            log.append(Compression.NONE, List.of("last"));
        }
    },
    /// Each idempotent producer leaves the headers of its five batches.
    PRODUCERS {
        @Override
        void write(Writer log) throws IOException {
            for (var segment : List.of("a", "b")) {
                log.beginSegment(segment);
                for (int producer = 0; producer < 10; producer++) {
                    log.appendIdempotently("often", 5);
                    log.append(Compression.NONE, List.of(segment + "-after-" + producer));
                }
            }
            log.beginSegment("c");
        }
    },
    /// The first segment ends with a compressed batch that loses its last 50 records.
    SHORTENED_BATCH {
        @Override
        void write(Writer log) throws IOException {
            log.beginSegment("a");
            log.append(Compression.gzip().build(), keys("twice", 60));
            log.beginSegment("b");
            log.append(Compression.NONE, keys("twice", 60).subList(10, 60));
            log.beginSegment("c");
        }
    };

    abstract void write(Writer log) throws IOException;

    String topic() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Writes the topic, and returns the offsets of its records once the compaction has finished.
    List<Long> createAt(int port) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
                var client = new Wire(port)) {
            var configs = Map.of(
                    "cleanup.policy", "compact", "segment.bytes", "1048576", "min.cleanable.dirty.ratio", "0.001");
            Admins.create(admin, new NewTopic(topic(), 1, (short) 1).configs(configs));
            await("a leader", () -> Samples.fetched(client, topic()).errorCode() == 0);
            var log = new Writer(client, topic(), new HashMap<>());
            write(log);
            var left = log.latest().values().stream().sorted().toList();
            await(
                    "the compaction of " + topic(),
                    () -> recordCounts(client).stream()
                                    .flatMap(List::stream)
                                    .mapToInt(Integer::intValue)
                                    .sum()
                            == left.size());
            return left;
        }
    }

    /// Reads as Java's consumer does, and returns the record counts of each answer's batches.
    List<List<Integer>> recordCounts(Wire client) throws IOException {
        var answers = new ArrayList<List<Integer>>();
        for (long position = 0; ; ) {
            var batches = PlainReader.batches(client, 12, Samples.fetch(topic(), position));
            if (batches.isEmpty()) {
                return answers;
            }
            answers.add(batches.stream()
                    .map(batch -> Admins.known(batch.countOrNull()))
                    .toList());
            position = batches.getLast().nextOffset();
        }
    }

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(n -> prefix + n).toList();
    }

    /// @param latest the offset of each key's latest record
    record Writer(Wire client, String topic, Map<String, Long> latest) {
        /// Appends a batch that takes more than half a segment.
        void beginSegment(String prefix) throws IOException {
            var keys = keys(prefix, 100);
            send(keys, MemoryRecords.withRecords(Compression.NONE, records(keys, 6_000)));
        }

        void append(Compression compression, List<String> keys) throws IOException {
            send(keys, MemoryRecords.withRecords(compression, records(keys, 1)));
        }

        void appendIdempotently(String key, int batches) throws IOException {
            var request = Samples.request(ApiKeys.INIT_PRODUCER_ID, 4);
            var ids = new ArrayList<Long>();
            await("a producer id", () -> {
                var answer = (InitProducerIdResponse) client.ask(ApiKeys.INIT_PRODUCER_ID, 4, request);
                return answer.data().errorCode() == 0 && ids.add(answer.data().producerId());
            });
            var keys = List.of(key);
            for (int sequence = 0; sequence < batches; sequence++) {
                send(
                        keys,
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE, ids.getFirst(), (short) 0, sequence, records(keys, 1)));
            }
        }

        private static SimpleRecord[] records(List<String> keys, int valueBytes) {
            return keys.stream()
                    .map(key -> new SimpleRecord(System.currentTimeMillis(), key.getBytes(UTF_8), new byte[valueBytes]))
                    .toArray(SimpleRecord[]::new);
        }

        private void send(List<String> keys, MemoryRecords batch) throws IOException {
            var answer = Samples.produced(client.ask(ApiKeys.PRODUCE, 12, Samples.produce(topic, -1, batch)));
            assertEquals(0, answer.errorCode());
            for (int i = 0; i < keys.size(); i++) {
                latest.put(keys.get(i), answer.baseOffset() + i);
            }
        }
    }
}
