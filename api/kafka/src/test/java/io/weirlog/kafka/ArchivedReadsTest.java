package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.stub.BlockingClientCall;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.StartAt;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Routing;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A6 and A7 for every kind of reader. Brokers 2 and 3 have the replicas, and broker 1 forwards. The topics `tiered`
/// and `local` get the same transactions in the same leader epochs, but only `local` keeps them on disk.
@Tag("slow")
@Timeout(90)
class ArchivedReadsTest {
    private static final List<String> TWINS = List.of("tiered", "local");
    private static final long FIRST_MILLIS = System.currentTimeMillis() - 100_000;
    private static final List<String> COMMITTED = new ArrayList<>();

    @AutoClose
    private static TestCluster cluster;

    @AutoClose
    private static Admin admin;

    private static Path store;
    private static long localStart;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        store = Files.createDirectory(folder.resolve("store"));
        cluster = KafkaSetup.cluster(folder, 3)
                .with(ArchiveKeys.ARCHIVE_URL, store.toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "100")
                .with(1, NodeKeys.HTTP_PORT, "0")
                .with(1, NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .startAll();
        admin = Admins.of(cluster.node(1));
        create("tiered", true);
        create("local", false);
        transact(0);
        cluster.restart(2);
        transact(1);
        await(() -> offset("tiered", OffsetSpec.latest()) == 66);
        localStart = awaitArchived("tiered");
        // This is room for the third round, but too little to bring the first two back.
        long room = cluster.node(1)
                        .client()
                        .admin()
                        .describeArchive(Optional.of("tiered"))
                        .getTopics(0)
                        .getSizeBytes()
                - 1;
        var keep = new AlterConfigOp(
                new ConfigEntry("local.retention.bytes", Long.toString(room)), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "tiered"), List.of(keep)))
                .all()
                .get();
        transact(2);
        for (var topic : TWINS) {
            await(() -> fetch(1, request(topic, 99)).getLastStableOffset() == 99);
        }
    }

    private static void create(String topic, boolean tiered) throws Exception {
        var configs = new HashMap<>(Map.of("min.insync.replicas", "1"));
        configs.putAll(tiered ? Map.of("local.retention.bytes", "0") : Map.of("remote.storage.enable", "false"));
        Admins.create(admin, new NewTopic(topic, Map.of(0, List.of(2, 3))).configs(configs));
        cluster.awaitServing();
    }

    /// Writes three transactions of ten records, and aborts the second. Record 35 has the latest time.
    private static void transact(int round) {
        try (var producer = KafkaClients.producer(cluster.node(1), Map.of("transactional.id", "writer-" + round))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 3; transaction++) {
                producer.beginTransaction();
                var values = new ArrayList<String>();
                for (int n = 30 * round + 10 * transaction; values.size() < 10; n++) {
                    values.add("v" + n);
                    for (var topic : TWINS) {
                        var _ = producer.send(
                                new ProducerRecord<>(topic, 0, FIRST_MILLIS + (n == 35 ? 500 : n), null, "v" + n));
                    }
                }
                producer.flush();
                if (transaction == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    COMMITTED.addAll(values);
                }
            }
        }
        // This waits for the last markers, which a new coordinator would otherwise write a second time.
        try (var successor = KafkaClients.producer(cluster.node(1), Map.of("transactional.id", "writer-" + round))) {
            successor.initTransactions();
        }
    }

    private static long offset(String topic, OffsetSpec spec) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static long awaitArchived(String topic) throws Exception {
        long end = offset(topic, OffsetSpec.latest());
        await("only the archive has " + topic, () -> offset(topic, OffsetSpec.earliestLocal()) == end);
        return end;
    }

    /// Creates a topic whose records only the store has, and no cache.
    private static List<String> cold(String topic, int count) throws Exception {
        create(topic, true);
        var values = KafkaClients.write(cluster.node(1), topic, 1, 0, count);
        assertEquals(count, awaitArchived(topic));
        // The follower would upload a lost object again.
        var copy = store.resolveSibling("node-3/partitions/" + topic + "-0");
        await(() -> Files.exists(copy) && Files.notExists(copy.resolve("00000000000000000000.log")));
        return values;
    }

    private static Path onlyObjectOf(String topic) throws Exception {
        var id = admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .topicId();
        var name = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
        try (var clusters = Files.list(store).filter(path -> Files.exists(path.resolve("topics")));
                var files = Files.list(clusters.findFirst().orElseThrow().resolve("topics/" + name + "/0"))) {
            return files.filter(path -> path.toString().endsWith(".records"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static FetchRequest.Builder request(String topic, long offset) {
        return fetchOf(topic, 0, offset);
    }

    private static FetchedPartition fetch(int node, FetchRequest.Builder request) {
        return cluster.node(node).consumer().fetch(request.build()).getPartitions(0);
    }

    private static int leader(String topic) {
        return fetch(1, request(topic, -1)).getLeader().getBrokerId();
    }

    @Test
    void aGroupOfKafkasReadsCommittedRecordsAcrossBothTiers() {
        try (var consumer =
                KafkaClients.consumer(cluster.node(1), Map.of("group.id", "g", "isolation.level", "read_committed"))) {
            consumer.subscribe(List.of("tiered"));
            assertEquals(
                    COMMITTED,
                    KafkaClients.poll(consumer, 60).stream()
                            .map(ConsumerRecord::value)
                            .toList());
        }
    }

    @Test
    void leaderFollowerAndForwarderFetchTheSameRecords() {
        for (int node = 1; node <= 3; node++) {
            int asked = node;
            var request = request("tiered", 0).setIsolation(Isolation.ISOLATION_READ_COMMITTED);
            if (node > 1) {
                request.setRack("near").setRouting(Routing.ROUTING_LEADER_ONLY);
            }
            var found = new ArrayList<String>();
            await(() -> {
                var fetched = fetch(asked, request);
                if (!fetched.hasProblem()) {
                    assertEquals(0, fetched.getLogStartOffset());
                    found.addAll(NodeCalls.values(fetched));
                    request.getPartitionsBuilder(0).setOffset(fetched.getNextOffset());
                }
                return fetched.getNextOffset() == 99;
            });
            assertEquals(COMMITTED, found);
        }
    }

    @Test
    void offsetsAreListedAsWithoutAnArchive() throws Exception {
        var specs = new ArrayList<>(List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.maxTimestamp()));
        List.of(-5, 7, 31, 80, 501).forEach(n -> specs.add(OffsetSpec.forTimestamp(FIRST_MILLIS + n)));
        for (var spec : specs) {
            assertEquals(offset("local", spec), offset("tiered", spec));
        }
        assertEquals(localStart, offset("tiered", OffsetSpec.earliestLocal()));
        await(() -> offset("tiered", OffsetSpec.latestTiered()) == 98);
        assertEquals(99, offset("tiered", OffsetSpec.earliestPendingUpload()));
        assertEquals(-1, offset("local", OffsetSpec.latestTiered()));
        assertEquals(-1, offset("local", OffsetSpec.earliestPendingUpload()));
    }

    /// A wrong answer sends consumers back to the beginning (Redpanda 31074), or hides a truncation.
    @Test
    void anEpochThatOnlyTheArchiveHasEndsWhereItDid() throws Exception {
        var records = KafkaClients.read(cluster.node(1), "tiered", 90);
        int first = records.getFirst().leaderEpoch().orElseThrow();
        assertNotEquals(first, records.get(30).leaderEpoch().orElseThrow());
        var asked = new OffsetForLeaderEpochRequestData();
        asked.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic("tiered")
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(first))));
        try (var wire = Wire.to(cluster.node(leader("tiered")))) {
            var answer = wire.ask(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, asked).toString();
            assertTrue(answer.contains("leaderEpoch=" + first + ", endOffset=33)"), answer);
        }
        for (long offset : List.of(33L, 34L, localStart)) {
            var request = request("tiered", offset);
            request.getPartitionsBuilder(0).setLastLeaderEpoch(first);
            assertEquals(
                    offset == 33 ? ErrorReason.ERROR_REASON_UNSPECIFIED : ErrorReason.ERROR_REASON_TRUNCATED,
                    fetch(1, request).getProblem().getReason());
        }
    }

    @Test
    void aStreamBeginsAtADeletionInsideAnArchivedBatch() throws Exception {
        var values = cold("streamed", 50);
        admin.deleteRecords(Map.of(new TopicPartition("streamed", 0), RecordsToDelete.beforeOffset(7)))
                .all()
                .get();
        var options = ConsumerOptions.builder()
                .topic("streamed")
                .start(StartAt.earliest())
                .build();
        try (var consumer = cluster.node(1).client().consumer(options)) {
            var found = new ArrayList<String>();
            await(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(one -> found.add(one.valueText().orElseThrow()));
                return found.size() >= 43;
            });
            assertEquals(values.subList(7, 50), found);
        }
        assertEquals(7, offset("streamed", OffsetSpec.forTimestamp(0)));
        assertEquals("7", fetch(1, request("streamed", 6)).getProblem().getMetadataOrThrow("log_start_offset"));
    }

    @Test
    void queuesAndShareGroupsDeliverArchivedJobs() throws Exception {
        var jobs = Set.copyOf(cold("jobs", 20));
        var client = cluster.node(1).client();
        client.queues().create("jobs");
        var done = ConcurrentHashMap.<String>newKeySet();
        try (var _ = client.worker("jobs", job -> {
            done.add(job.text());
            return JobResult.done();
        })) {
            await(() -> done.equals(jobs));
        }
        done.clear();
        cold("shared", 20);
        ShareClients.configure(cluster.node(1), "sharers", "share.auto.offset.reset=earliest");
        try (var consumer = ShareClients.consumer(cluster.node(1), "sharers", "shared", Map.of())) {
            while (!done.equals(jobs)) {
                ShareClients.poll(consumer).forEach(one -> done.add(one.value()));
            }
        }
    }

    @Test
    void readersThatDoNotWaitGetArchivedRecords() throws Exception {
        assertEquals(cold("fetched", 1), NodeCalls.values(fetch(leader("fetched"), request("fetched", 0))));
        cold("paged", 1);
        assertTrue(get("paged/records?partition=0").contains("\"value\":\"0\""));
        cold("searched", 20);
        await(() -> get("searched/search?value=17").contains("\"value\":\"17\""));
    }

    private static String get(String path) throws IOException {
        var url = "http://127.0.0.1:" + cluster.node(1).node.httpPort().orElseThrow() + "/v1/topics/" + path;
        try (var in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace(" ", "");
        }
    }

    @Test
    void aMissingObjectIsRetriedWithoutAResetOfTheOffset() throws Exception {
        cold("lost", 1);
        var object = onlyObjectOf("lost");
        var away = Files.move(object, store.resolveSibling("lost"));
        try (var consumer = KafkaClients.consumer(cluster.node(1), Map.of("auto.offset.reset", "none"))) {
            consumer.assign(List.of(new TopicPartition("lost", 0)));
            consumer.seekToBeginning(List.of());
            assertEquals(0, consumer.position(new TopicPartition("lost", 0)));
            await(() -> {
                assertTrue(consumer.poll(Duration.ofMillis(500)).isEmpty());
                var problem = fetch(1, request("lost", 0)).getProblem();
                return problem.getReason() == ErrorReason.ERROR_REASON_STORAGE_FAILED
                        && problem.getMessage().contains("an object in the archive is missing");
            });
            KafkaClients.write(cluster.node(1), "lost", 1, 1, 2);
            Files.move(away, object);
            assertEquals(
                    List.of("0", "1"),
                    KafkaClients.poll(consumer, 2).stream()
                            .map(ConsumerRecord::value)
                            .toList());
        }
    }

    /// The second seek fails at once, because the broker remembers the failure of the first.
    @Test
    void aResumeRepeatsAFailedSearchByTime() throws Exception {
        cold("sought", 1);
        var object = onlyObjectOf("sought");
        var away = Files.move(object, store.resolveSibling("sought"));
        var stream = ConsumerServiceGrpc.newBlockingV2Stub(cluster.node(leader("sought")).channel)
                .consume();
        try {
            send(
                    stream,
                    "initial { partitions { partitions { topic: 'sought' } } start { offset: 1 } credit { records: 9 bytes: 9999 } }");
            next(stream, ConsumeResponse::hasEndOfPartition);
            for (int seeks = 0; seeks < 2; seeks++) {
                send(stream, "seek { assignment: 1 position { offset: 1 } }");
                send(stream, "seek { assignment: 1 position { timestamp { seconds: 1 } } }");
                next(stream, ConsumeResponse::hasProblem);
            }
            Files.move(away, object);
            assertEquals(0, offset("sought", OffsetSpec.forTimestamp(1_000)));
            send(stream, "resume { assignments: 1 }");
            assertEquals(1, next(stream, ConsumeResponse::hasBatch).getBatch().getRecordCount());
        } finally {
            stream.cancel("done", null);
        }
    }

    private static void send(BlockingClientCall<ConsumeRequest, ConsumeResponse> stream, String text) throws Exception {
        stream.write(TextFormat.parse(text, ConsumeRequest.class));
    }

    private static ConsumeResponse next(
            BlockingClientCall<ConsumeRequest, ConsumeResponse> stream, Predicate<ConsumeResponse> wanted)
            throws Exception {
        var response = stream.read();
        return wanted.test(response) ? response : next(stream, wanted);
    }

    /// KAFKA-15776. The store hangs while it opens a named pipe in the object's place. A fetch that waited for the
    /// download would report its deadline as a problem.
    @Test
    void aStoreThatHangsDelaysNoOtherPartitionOfAFetch() throws Exception {
        cold("hung", 1);
        var object = onlyObjectOf("hung");
        var away = Files.move(object, store.resolveSibling("hung"));
        assertEquals(0, new ProcessBuilder("mkfifo", object.toString()).start().waitFor());
        create("warm", false);
        KafkaClients.write(cluster.node(1), "warm", 1, 0, 1);
        try (var consumer = KafkaClients.consumer(cluster.node(1), Map.of())) {
            consumer.assign(List.of(new TopicPartition("hung", 0), new TopicPartition("warm", 0)));
            assertEquals("warm", KafkaClients.poll(consumer, 1).getFirst().topic());
            var both = request("hung", 0).mergeFrom(request("warm", 0).build()).build();
            for (int node = 1; node <= 3; node++) {
                var answer = cluster.node(node).consumer().fetch(both);
                assertFalse(answer.getPartitions(0).hasProblem(), answer.toString());
                assertEquals(0, answer.getPartitions(0).getNextOffset());
                assertEquals(List.of("0"), NodeCalls.values(answer.getPartitions(1)));
            }
            try (var _ = new RandomAccessFile(object.toFile(), "rw")) {
                Files.move(away, object, StandardCopyOption.ATOMIC_MOVE);
            }
            assertEquals("hung", KafkaClients.poll(consumer, 1).getFirst().topic());
        }
    }
}
