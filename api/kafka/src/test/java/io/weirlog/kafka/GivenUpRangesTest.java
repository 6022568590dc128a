package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.StartAt;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ArchiveRange;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.RepairArchiveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Every kind of reader passes the ranges that were given up. A partition has 24 objects of one record, and loses the
/// first, twenty in the middle, and the last. Each value is its offset.
@Tag("slow")
@Timeout(120)
class GivenUpRangesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int END = 24;
    private static final List<String> LEFT = List.of("1", "22");

    private final Path store;

    @AutoClose
    private final TestNode node;

    @AutoClose
    private final Admin admin;

    GivenUpRangesTest(@TempDir Path folder) throws Exception {
        store = Files.createDirectory(folder.resolve("store"));
        node = KafkaSetup.in(folder.resolve("node"))
                .with(ArchiveKeys.ARCHIVE_URL, store.toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "100")
                .start();
        admin = Admins.of(node);
    }

    @BeforeEach
    void loseObjects() throws Exception {
        node.create(
                TOPIC, 1, Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.bytes", "0"));
        var objects = new LinkedHashMap<Path, String>();
        for (int offset = 0; offset < END; offset++) {
            var value = KafkaClients.write(node, TOPIC, 1, offset, offset + 1).getFirst();
            new Backups(node.client()).flush(Optional.of(TOPIC), TIMEOUT);
            try (var files = Files.walk(store)) {
                files.filter(file -> file.toString().endsWith(".records"))
                        .forEach(file -> objects.putIfAbsent(file, value));
            }
        }
        await("only the archive has the records", () -> offset(OffsetSpec.earliestLocal()) == END);
        objects.values().removeAll(LEFT);
        for (var object : objects.keySet()) {
            Files.delete(object);
        }
    }

    @Test
    void aRepairReleasesWaitingReaders() throws Exception {
        try (var waiting = KafkaClients.consumer(node, Map.of())) {
            waiting.assign(List.of(PARTITION));
            await(() -> {
                assertEquals(0, waiting.poll(POLL).count());
                return node.client()
                                .admin()
                                .describeArchive(Optional.of(TOPIC))
                                .getTopics(0)
                                .getLossesCount()
                        > 0;
            });
            var request = RepairArchiveRequest.newBuilder()
                    .setTopic(TOPIC)
                    .setPartition(0)
                    .setGiveUp(ArchiveRange.newBuilder().setEndOffset(END));
            await(() -> {
                var progress = node.client().calls().call(ClusterServiceGrpc.getRepairArchiveMethod(), request.build());
                request.setRequestId(progress.getRequestId());
                return progress.getDone();
            });
            assertEquals(
                    LEFT,
                    KafkaClients.poll(waiting, 2).stream()
                            .map(ConsumerRecord::value)
                            .toList());
        }
        assertReadersPass("repaired");
        var fetch = fetchOf(TOPIC, 0, 2);
        assertEquals(3, node.consumer().fetch(fetch.build()).getPartitions(0).getNextOffset(), "a read passes one gap");
    }

    @Test
    void aRestoredTopicIsReadFromTheArchiveAndAfterItsDownload() throws Exception {
        var client = node.client();
        client.admin().deleteTopic(TOPIC);
        var options = new RestoreOptions(Optional.empty(), Optional.of(TOPIC), Optional.empty(), true);
        new Backups(client).restore(options, RestoreSettings.DEFAULT.acceptingLoss(), TIMEOUT, _ -> {});
        assertReadersPass("restored");
        client.admin().alterTopic(TOPIC, Map.of("local.retention.bytes", "-2"), Set.of());
        await("the download", () -> offset(OffsetSpec.earliestLocal()) <= 1);
        assertReadersPass("downloaded");
    }

    private void assertReadersPass(String group) throws Exception {
        assertQueuesDrain(group);
        assertEquals(0, offset(OffsetSpec.earliest()));
        assertEquals(1, offset(OffsetSpec.forTimestamp(0)));
        assertEquals(22, offset(OffsetSpec.maxTimestamp()));
        assertEquals(END, offset(OffsetSpec.latest()));
        for (int from : List.of(0, 2, 21, 23)) {
            var rest = LEFT.stream()
                    .filter(value -> Integer.parseInt(value) >= from)
                    .toList();
            assertEquals(rest, fetched(from));
            assertEquals(rest, streamed(from));
            assertEquals(rest, polled(from, "read_uncommitted"));
            assertEquals(rest, polled(from, "read_committed"));
            assertEquals(rest, readPlainly(from));
        }
    }

    private void assertQueuesDrain(String group) throws Exception {
        ShareClients.configure(node, group, "share.auto.offset.reset=earliest");
        var done = ConcurrentHashMap.<String>newKeySet();
        try (var consumer = ShareClients.consumer(node, group, TOPIC, Map.of())) {
            await("a share group without lag", () -> {
                consumer.poll(POLL).forEach(one -> done.add(one.value()));
                return done.equals(Set.copyOf(LEFT)) && ShareClients.lag(admin, group) == 0;
            });
        }
        done.clear();
        node.client().queues().create(TOPIC);
        try (var _ = node.client().worker(TOPIC, job -> {
            done.add(job.text());
            return JobResult.done();
        })) {
            await("a queue without lag", () -> done.equals(Set.copyOf(LEFT)) && ShareClients.lag(admin, TOPIC) == 0);
        }
        node.client().queues().delete(TOPIC);
    }

    private long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(PARTITION, spec))
                .partitionResult(PARTITION)
                .get()
                .offset();
    }

    private List<String> fetched(long from) {
        var values = new ArrayList<String>();
        var wanted = FetchPartition.newBuilder().setTopic(TOPIC).setOffset(from);
        await("a fetch at the end", () -> {
            var fetched = node.consumer()
                    .fetch(FetchRequest.newBuilder().addPartitions(wanted).build())
                    .getPartitions(0);
            assertFalse(fetched.hasProblem(), fetched::toString);
            fetched.getRecords()
                    .getRecordsList()
                    .forEach(one -> values.add(one.getValue().toStringUtf8()));
            return wanted.setOffset(fetched.getNextOffset()).getOffset() == END;
        });
        return values;
    }

    private List<String> readPlainly(long from) throws IOException {
        try (var client = Wire.to(node)) {
            return PlainReader.read(client, TOPIC, from).stream()
                    .flatMap(List::stream)
                    .map(String::valueOf)
                    .toList();
        }
    }

    private List<String> streamed(long from) {
        var values = new ArrayList<String>();
        var options = ConsumerOptions.builder().topic(TOPIC).start(new StartAt.AtOffset(from));
        try (var consumer = node.client().consumer(options.build())) {
            await("a stream at the end", () -> {
                consumer.poll(POLL).forEach(one -> values.add(one.valueText().orElseThrow()));
                return consumer.caughtUp();
            });
        }
        return values;
    }

    private List<String> polled(long from, String isolation) {
        var values = new ArrayList<String>();
        try (var consumer =
                KafkaClients.consumer(node, Map.of("isolation.level", isolation, "auto.offset.reset", "none"))) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, from);
            await("a consumer at the end", () -> {
                consumer.poll(POLL).forEach(one -> values.add(one.value()));
                return consumer.position(PARTITION) == END;
            });
        }
        return values;
    }
}
