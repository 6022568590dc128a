package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Records;
import io.weirlog.record.Compression;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Appended;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A bit of everything that a cluster stores, and what a client sees of it.
final class KeptData {
    static final String GROUP = "readers";

    static final String ORDERS = "orders";

    static final Duration POLL = Duration.ofMillis(20);

    /// Has `durability=page-cache`.
    static final String UNSYNCED = "fast";

    /// Keeps the latest record of each key; the others may be gone at any time.
    private static final String COMPACTED = "latest";

    private static final String NUMBERED = "numbered";
    private static final int PARTITIONS = 3;
    private static final int ORDERS_PER_PARTITION = 100;
    private static final int DELETED = 10;
    private static final int KEYS = 10;

    /// No record gets too old. The smallest segments make many of few records.
    private static final Map<String, String> CONFIGS = Map.of("retention.ms", "-1", "segment.bytes", "4096");

    private KeptData() {}

    static void write(AdminSession session, int replicas) {
        var client = session.client();
        create(client, ORDERS, PARTITIONS, replicas, Map.of());
        create(client, "packed", Compression.values().length, replicas, Map.of());
        create(
                client,
                COMPACTED,
                1,
                replicas,
                Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01"));
        create(client, UNSYNCED, 1, replicas, Map.of("durability", "page-cache"));
        create(client, NUMBERED, 1, replicas, Map.of());
        var codecs = Compression.values();
        for (int codec = 0; codec < codecs.length; codec++) {
            var options = ProducerOptions.builder().compression(codecs[codec]).build();
            try (var producer = client.producer(options)) {
                for (int i = 0; i < 20; i++) {
                    var _ = producer.send(record("packed", codec, i));
                }
            }
        }
        try (var producer = client.producer()) {
            for (int i = 0; i < ORDERS_PER_PARTITION; i++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ = producer.send(record(ORDERS, partition, i));
                }
                var _ = producer.send(record(COMPACTED, 0, i));
                var _ = producer.send(record(UNSYNCED, 0, i));
                producer.flush(Duration.ofSeconds(30)); // A batch each.
            }
            producer.send(ProducerRecord.of(COMPACTED, bytes("key-3"), null)).join();
        }
        client.admin().deleteRecords(Map.of(new PartitionRef(ORDERS, 1), (long) DELETED));
        commit(client);
        appendNumbered(session);
    }

    /// Records that are acknowledged by those who are there.
    static void writeMore(WeirlogClient client) {
        try (var producer = client.producer()) {
            for (int i = 0; i < 20; i++) {
                producer.send(record(ORDERS, 0, i)).join();
                producer.send(record(UNSYNCED, 0, i)).join();
            }
        }
    }

    static void create(WeirlogClient client, String topic, int partitions, int replicas, Map<String, String> configs) {
        var all = new HashMap<>(CONFIGS);
        all.putAll(configs);
        client.admin().createTopic(new NewTopic(topic, partitions, replicas, all));
    }

    private static ProducerRecord record(String topic, int partition, int number) {
        return ProducerRecord.of(topic, "key-" + number % KEYS, number + " of " + topic + ", as ever".repeat(10))
                .toPartition(partition)
                .withHeader("number", bytes(Integer.toString(number)))
                .at(Instant.parse("2026-01-31T12:00:00Z").plusSeconds(number));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void commit(WeirlogClient client) {
        var options = GroupOptions.builder(GROUP).topic(ORDERS).manualCommits().build();
        try (var consumer = client.groupConsumer(options)) {
            while (consumer.assignment().size() < PARTITIONS) {
                consumer.poll(Duration.ofSeconds(1));
            }
            consumer.commit(Map.of(
                    new PartitionRef(ORDERS, 0), GroupPosition.of(40).withNote("billed"),
                    new PartitionRef(ORDERS, 1), GroupPosition.of(41),
                    new PartitionRef(ORDERS, 2), GroupPosition.of(ORDERS_PER_PARTITION)));
        }
    }

    /// The same records under the same numbers each time: only the first append writes them.
    static Appended appendNumbered(AdminSession session) {
        var records = RecordList.newBuilder();
        for (int i = 0; i < 3; i++) {
            records.addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("reading " + i)));
        }
        var request = AppendRequest.newBuilder()
                .setTopic(NUMBERED)
                .setPartition(0)
                .setAcks(Acks.ACKS_ALL)
                .setProducer(ProducerSequence.newBuilder().setClientId("meter-1"))
                .setRecords(records);
        return session.call(
                        channel -> ProducerServiceGrpc.newBlockingStub(channel).append(request.build()))
                .getResults(0)
                .getAppended();
    }

    /// A line for each thing that a client can read. It is the same as long as nothing is written.
    static List<String> read(WeirlogClient client) {
        var lines = new ArrayList<String>();
        for (var topic : List.of(UNSYNCED, COMPACTED, NUMBERED, ORDERS, "packed")) {
            var described = client.admin().describeTopic(topic);
            described.configs().stream()
                    .filter(config -> config.overridden())
                    .forEach(config -> lines.add(topic + " has " + config.key() + "=" + config.value()));
            var options = ConsumerOptions.builder().topic(topic).start(StartAt.earliest());
            lines.addAll(records(client, options.build(), topic.equals(COMPACTED)));
            for (var end : List.of(StartAt.earliest(), StartAt.latest())) {
                client.admin().listOffsets(topic, end).stream()
                        .filter(offset -> !topic.equals(COMPACTED) || end.equals(StartAt.latest()))
                        .forEach(offset -> lines.add(end + " of " + offset.partition() + ": " + offset.offset()));
            }
        }
        new TreeMap<>(client.groups().committed(GROUP))
                .forEach((partition, position) -> lines.add(GROUP + " committed " + partition + ": " + position));
        return lines;
    }

    /// A line for each record, or for the latest one of each key.
    static List<String> records(WeirlogClient client, ConsumerOptions options, boolean latestOnly) {
        var found = new TreeMap<String, String>();
        for (var record : Records.readToEnd(client, options)) {
            var place = String.format("%s@%04d", record.partitionRef(), record.offset());
            found.put(latestOnly ? record.keyText().orElseThrow() : place, place + " " + content(record));
        }
        return List.copyOf(found.values());
    }

    static Path firstSegment(Path node, String topic) {
        return node.resolve("partitions/" + topic + "-0/00000000000000000000.log");
    }

    /// A start then takes the indexes and the producers of a segment's first part from that file.
    static void assertHasRecoveryPoints(Path node, String fileName) {
        var points = firstSegment(node, ORDERS).resolveSibling(fileName);
        assertTrue(points.toFile().length() > 0, points::toString);
    }

    /// Returns the values in the order of partitions and offsets.
    static List<String> committedValues(WeirlogClient client, String topic) {
        return Records.committed(client, topic).stream()
                .map(record -> record.valueText().orElseThrow())
                .toList();
    }

    private static String content(ConsumerRecord record) {
        var headers = record.headers().stream()
                .map(header -> header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8))
                .toList();
        var time = record.topic().equals(NUMBERED) ? "" : record.timestampMillis() + " ";
        return time + record.keyText() + " " + record.valueText() + " " + headers;
    }
}
