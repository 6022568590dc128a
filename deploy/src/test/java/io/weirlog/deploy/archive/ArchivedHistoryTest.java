package io.weirlog.deploy.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.metadata.codec.SnapshotCodec;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three processes keep an eighth of a topic on their disks and all of it in SeaweedFS. Brokers and the store are
/// killed, then all disks are lost, then the topic is deleted. `-Dweirlog.history.mib=2048` sets the topic's size.
@Tag("long")
@Needs(Tool.SEAWEEDFS)
@Timeout(1800)
class ArchivedHistoryTest {
    private static final String TOPIC = "history";
    private static final int PARTITIONS = 4;
    private static final int RECORD_BYTES = 4096;
    private static final long HISTORY_BYTES = Long.getLong("weirlog.history.mib", 32) << 20;
    private static final long LOCAL_BYTES = HISTORY_BYTES / 8;

    /// The records in each partition. Each value follows from its partition and offset.
    private static final long RECORDS = HISTORY_BYTES / RECORD_BYTES / PARTITIONS;

    /// The lines of a compacted topic, which a restore copies to the leaders on all three nodes.
    private static final List<String> PRICES = IntStream.range(100, 200)
            .mapToObj(number -> "item " + number + "\t" + number)
            .toList();

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private final String network = "127.76." + Networks.claim() + ".";
    private final long startNanos = System.nanoTime();

    @Test
    void survivesKillsTheLossOfAllDisksAndADeletion() throws Exception {
        try (var store = SeaweedFs.start(folder.resolve("store"))) {
            try (var nodes = nodes(store);
                    var client = start(nodes)) {
                writeUnderKills(nodes, store, client);
                readUnderKills(nodes, store, client);
                loseAllDisks(nodes, store, client);
            }
            try (var nodes = nodes(store);
                    var client = start(nodes)) {
                say(String.join(
                        "\n",
                        Command.run("archive", "restore", "--from", "processes", "--yes", "-b", nodes.address(1))
                                .success()));
                var prices = Command.run(
                        "consume",
                        "prices",
                        "--from",
                        "earliest",
                        "-n",
                        "100",
                        "--timeout",
                        "60s",
                        "--print",
                        "key,value",
                        "-b",
                        nodes.address(3));
                assertEquals(
                        PRICES,
                        prices.success().stream()
                                .filter(line -> line.startsWith("item "))
                                .sorted()
                                .toList());
                write(client, RECORDS, RECORDS + 10);
                try (var group = client.groupConsumer(GroupOptions.builder("readers")
                        .topic(TOPIC)
                        .startNowhere()
                        .build())) {
                    new Sequence(RECORDS / 2).readTo(RECORDS + 10, next -> next.poll(group));
                }
                say("the group has continued in the new cluster");

                awaitArchived(client, RECORDS + 10);
                client.admin().deleteTopic(TOPIC);
                say(String.join(
                        "\n",
                        Command.run("archive", "restore", TOPIC, "--yes", "-b", nodes.address(2))
                                .success()));
                try (var kafka = kafkaConsumer()) {
                    new Sequence(0).readTo(RECORDS + 10, next -> next.poll(kafka));
                }
                say("the deleted topic is back");
            }
        }
    }

    private ServerProcesses nodes(SeaweedFs store) {
        var settings = new ArrayList<>(List.of(
                "http.port=off",
                "kafka.port=9092",
                "archive.interval.ms=500",
                "archive.checkpoint.interval.ms=500",
                "archive.round.bytes=" + HISTORY_BYTES / 64,
                "archive.cache.bytes=" + LOCAL_BYTES));
        store.settings().forEach((key, value) -> settings.add(key + "=" + value));
        return new ServerProcesses(folder.resolve("nodes"), 3, id -> network + id, _ -> List.of(), settings);
    }

    private static WeirlogClient start(ServerProcesses nodes) throws InterruptedException {
        nodes.startAll();
        await(
                "the archive",
                () -> Command.run("archive", "list", "-b", nodes.address(1)).exitCode() == 0);
        // The reader must outlast the store's outage, which includes the start of a node.
        return nodes.client(PATIENCE);
    }

    private void writeUnderKills(ServerProcesses nodes, SeaweedFs store, WeirlogClient client) throws Exception {
        var configs = Map.of(
                "remote.storage.enable",
                "true",
                "min.insync.replicas",
                "2",
                "local.retention.bytes",
                Long.toString(LOCAL_BYTES / PARTITIONS),
                "segment.bytes",
                Long.toString(LOCAL_BYTES / PARTITIONS / 4),
                "file.delete.delay.ms",
                "0");
        client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 3, configs));
        client.admin()
                .createTopic(new NewTopic(
                        "prices", 3, 3, Map.of("remote.storage.enable", "true", "cleanup.policy", "compact")));
        Command.runWithInput(
                        String.join("\n", PRICES), "produce", "prices", "--key-separator", "\t", "-b", nodes.address(1))
                .success();
        write(client, 0, RECORDS / 4);
        nodes.run(1).kill();
        write(client, RECORDS / 4, RECORDS / 2);
        store.kill();
        nodes.start(1);
        write(client, RECORDS / 2, RECORDS * 5 / 8);
        store.restart();
        write(client, RECORDS * 5 / 8, RECORDS);
        awaitArchived(client, RECORDS);
        await("all replicas in sync", () -> nodes.areInSync(client, TOPIC));
        for (int id = 1; id <= 3; id++) {
            var data = nodes.dataDir(id);
            await(
                    () -> data + " still has " + localBytes(data) + " bytes",
                    () -> localBytes(data) <= LOCAL_BYTES * 3 / 2);
            say("node " + id + " keeps " + (localBytes(data) >> 20) + " of " + (HISTORY_BYTES >> 20) + " MiB");
        }
    }

    private void readUnderKills(ServerProcesses nodes, SeaweedFs store, WeirlogClient client) throws Exception {
        var byKafka = new Sequence(0);
        var byGrpc = new Sequence(0);
        try (var kafka = kafkaConsumer();
                var grpc = client.consumer(ConsumerOptions.builder()
                        .topic(TOPIC)
                        .start(StartAt.earliest())
                        .bufferBytes(1 << 20)
                        .build())) {
            byKafka.readTo(RECORDS / 8, next -> next.poll(kafka));
            byGrpc.readTo(RECORDS / 8, next -> next.poll(grpc));
            store.kill();
            nodes.run(2).kill();
            try (var restarts = Executors.newSingleThreadExecutor()) {
                var back = restarts.submit(() -> {
                    nodes.start(2);
                    store.restart();
                    return true;
                });
                while (!back.isDone()) {
                    byKafka.poll(kafka);
                    byGrpc.poll(grpc);
                }
                back.get();
            }
            byKafka.readTo(RECORDS, next -> next.poll(kafka));
            byGrpc.readTo(RECORDS, next -> next.poll(grpc));
        }
        say("Kafka's consumer and the gRPC client have each read " + PARTITIONS * RECORDS + " records");
    }

    /// The last records are written while the store hangs, so the restore must end before them.
    private void loseAllDisks(ServerProcesses nodes, SeaweedFs store, WeirlogClient client) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertEquals(
                    Map.of(),
                    client.groups()
                            .commit(
                                    "readers",
                                    Map.of(new PartitionRef(TOPIC, partition), GroupPosition.of(RECORDS / 2))));
        }
        await("all coordinators", () -> client.groups().list().missing().isEmpty());
        Checkpoints.awaitCurrent(client);
        store.pause();
        write(client, RECORDS, RECORDS + 3);
        nodes.killAll();
        try (var removal = Run.shell("rm -r nodes", folder)) {
            removal.success();
        }
        store.resume();
    }

    private static void write(WeirlogClient client, long from, long to) {
        var acknowledgements = new ArrayList<CompletableFuture<?>>();
        try (var producer = client.producer(ProducerOptions.builder()
                .batchBytes(64 << 10)
                .deliveryTimeout(PATIENCE)
                .maxBlock(PATIENCE)
                .build())) {
            for (long offset = from; offset < to; offset++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    acknowledgements.add(producer.send(
                            ProducerRecord.of(TOPIC, value(partition, offset)).toPartition(partition)));
                }
            }
            acknowledgements.forEach(CompletableFuture::join);
        }
    }

    private static byte[] value(int partition, long offset) {
        var value = new byte[RECORD_BYTES];
        new SplittableRandom(offset * PARTITIONS + partition).nextBytes(value);
        return value;
    }

    /// The deadline begins anew with each upload.
    private static void awaitArchived(WeirlogClient client, long end) {
        for (long sum = archivedOffsets(client); sum < PARTITIONS * end; sum = archivedOffsets(client)) {
            long before = sum;
            await("an upload after " + before + " offsets", () -> archivedOffsets(client) > before);
        }
    }

    private static long archivedOffsets(WeirlogClient client) {
        var state = assertDoesNotThrow(
                () -> SnapshotCodec.decode(client.controllers().export()));
        return state.topics().byName(TOPIC).orElseThrow().archive().heads().values().stream()
                .mapToLong(head -> head.end().value())
                .sum();
    }

    private static long localBytes(Path data) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition ->
                        data.resolve("partitions/" + TOPIC + "-" + partition).toFile())
                .flatMap(log -> Stream.of(Objects.requireNonNull(log.listFiles((_, name) -> name.endsWith(".log")))))
                .mapToLong(File::length)
                .sum();
    }

    private KafkaConsumer<byte[], byte[]> kafkaConsumer() {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", network + "1:9092," + network + "3:9092", "auto.offset.reset", "none"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList());
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private void say(String text) {
        System.out.println(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + text);
    }

    /// Checks that a reader gets each record once, in order.
    private static final class Sequence {
        private final long[] next = new long[PARTITIONS];

        Sequence(long first) {
            Arrays.fill(next, first);
        }

        void readTo(long end, Predicate<Sequence> poll) {
            while (Arrays.stream(next).anyMatch(offset -> offset < end)) {
                await(() -> "records at " + Arrays.toString(next), () -> poll.test(this));
            }
        }

        boolean poll(Consumer consumer) {
            var records = consumer.poll(POLL);
            records.forEach(
                    record -> check(record.partition(), record.offset(), Objects.requireNonNull(record.value())));
            return !records.isEmpty();
        }

        boolean poll(KafkaConsumer<byte[], byte[]> consumer) {
            var records = consumer.poll(POLL);
            records.forEach(record -> check(record.partition(), record.offset(), record.value()));
            return !records.isEmpty();
        }

        private void check(int partition, long offset, byte[] value) {
            assertEquals(next[partition]++, offset);
            assertTrue(Arrays.equals(value(partition, offset), value), () -> partition + "@" + offset);
        }
    }
}
