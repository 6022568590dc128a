package io.weirlog.deploy.cluster;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Tool;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with default settings have one disk each. One disk after the other is frozen and thawed.
///
/// The test needs root and loop devices, and is skipped without them even with `WEIRLOG_REQUIRE_TOOLS`.
@Tag("long")
@Timeout(230)
@Needs(Tool.LOOP_DEVICES)
class FrozenDiskTest {
    private static final String TOPIC = "topic";
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final int HTTP_PORT = 7180;
    private static final int KAFKA_PORT = 9092;
    private static final long PAUSE_MILLIS_MAX = 10_000;

    @TempDir
    private Path folder;

    private ServerProcesses servers;
    private WeirlogClient client;
    private Producer producer;
    private final List<FreezableDisk> disks = new ArrayList<>();
    private long rounds;

    @BeforeEach
    void start() throws Exception {
        var network = Networks.claim();
        servers = new ServerProcesses(
                folder,
                NODES,
                id -> "127.91." + network + "." + id,
                id -> disks.get(id - 1).prefix(),
                List.of("http.port=" + HTTP_PORT, "kafka.port=" + KAFKA_PORT));
        client = servers.client();
        producer = client.producer();
        for (var id = 1; id <= NODES; id++) {
            disks.add(FreezableDisk.mount(servers.dataDir(id)));
        }
        servers.startAll();
        client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, NODES, Map.of()));
    }

    /// The disks first: a process cannot end while it waits for one.
    @AfterEach
    void stop() {
        disks.forEach(FreezableDisk::close);
        try {
            client.close();
        } finally {
            servers.close();
        }
    }

    @Test
    void appendsContinueAndTheNodeReturns() throws Exception {
        try {
            freezeEachRole();
        } catch (Exception | AssertionError e) {
            System.out.println(servers.output());
            throw e;
        }
    }

    /// Connections share the network threads, so a thread that wrote a batch would stall its other connections.
    @Test
    void everyKafkaConnectionGetsMetadata() throws Exception {
        awaitHealthy();
        var id = servers.activeController() % NODES + 1;
        assertTrue(leads(id));
        var connections = new ArrayList<Socket>();
        var config = Map.<String, Object>of("bootstrap.servers", servers.host(id) + ":" + KAFKA_PORT);
        var writer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            for (var i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
                connections.add(new Socket(servers.host(id), KAFKA_PORT));
            }
            sendToAll(writer);
            writer.flush();
            disks.get(id - 1).freeze();
            sendToAll(writer);
            await("node " + id + " is not ready", () -> readiness(id) == HttpURLConnection.HTTP_UNAVAILABLE);
            for (var connection : connections) {
                assertTrue(metadata(connection).topicsByError(Errors.NONE).contains(TOPIC));
            }
        } finally {
            writer.close(Duration.ZERO);
            for (var connection : connections) {
                connection.close();
            }
        }
    }

    private static void sendToAll(KafkaProducer<String, String> writer) {
        for (var partition = 0; partition < PARTITIONS; partition++) {
            var _ = writer.send(
                    new org.apache.kafka.clients.producer.ProducerRecord<>(TOPIC, partition, "key", "small"));
        }
    }

    private static MetadataResponse metadata(Socket connection) throws IOException {
        var request = MetadataRequest.Builder.allTopics().build();
        var header = new RequestHeader(request.apiKey(), request.version(), "reader", 1);
        var bytes = Utils.toArray(request.serializeWithHeader(header));
        var out = new DataOutputStream(connection.getOutputStream());
        out.writeInt(bytes.length);
        out.write(bytes);
        connection.setSoTimeout(20_000);
        var in = new DataInputStream(connection.getInputStream());
        return (MetadataResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    private void freezeEachRole() throws Exception {
        awaitHealthy();
        var other = servers.activeController() % NODES + 1;
        assertTrue(leads(other));
        freezeAndThaw("a leader", other);
        assertFalse(leads(other));
        freezeAndThaw("a follower", other);
        var active = servers.activeController();
        freezeAndThaw("the active controller", active);

        var ends = client.admin().listOffsets(TOPIC, StartAt.latest());
        assertEquals(PARTITIONS, ends.size());
        ends.forEach(end -> assertEquals(rounds, end.offset().orElseThrow(), "each record is stored once"));
    }

    private void freezeAndThaw(String role, int id) throws Exception {
        var broker = new BrokerId(id);
        appendToAll();
        disks.get(id - 1).freeze();
        var begunNanos = System.nanoTime();
        appendToAll();
        var pauseMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
        System.out.println("frozen at " + role + ": appends continued after " + pauseMillis + " ms");
        assertTrue(pauseMillis < PAUSE_MILLIS_MAX, () -> "frozen at " + role + ": " + pauseMillis + " ms");

        var named = "broker " + id + ": " + servers.dataDir(id);
        eventually(
                "health names the disk",
                () -> client.admin().checkHealth().stream()
                        .anyMatch(problem -> problem.kind().endsWith("LATE_DIRECTORIES")
                                && problem.message().contains(named)));
        eventually(
                "explain names the disk",
                () -> client.admin().explain().broker(broker).findings().stream()
                        .anyMatch(finding -> finding.kind().endsWith("DIRECTORY_LATE")));
        await("node " + id + " is not ready", () -> readiness(id) == HttpURLConnection.HTTP_UNAVAILABLE);
        client.admin().alterTopic(TOPIC, Map.of("retention.ms", Long.toString(1_000_000_000 + rounds)), Set.of());
        eventually(
                "the replicas are out",
                () -> partitions().stream()
                        .noneMatch(partition -> partition.inSyncReplicas().contains(broker)));
        appendToAll();

        disks.get(id - 1).thaw();
        awaitHealthy();
        await("node " + id + " is ready", () -> readiness(id) == HttpURLConnection.HTTP_OK);
    }

    /// With `acks=all`, which is the default.
    private void appendToAll() throws Exception {
        rounds++;
        var sent = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> producer.send(
                        ProducerRecord.of(TOPIC, "round " + rounds).toPartition(partition)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(sent).get(40, TimeUnit.SECONDS);
    }

    private void awaitHealthy() {
        eventually("no problems", () -> client.admin().checkHealth().isEmpty());
    }

    private int readiness(int id) throws Exception {
        var url = URI.create("http://" + servers.host(id) + ":" + HTTP_PORT + "/readyz")
                .toURL();
        var connection = (HttpURLConnection) url.openConnection();
        try {
            connection.setReadTimeout(20_000);
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private List<PartitionDescription> partitions() {
        return client.admin().describeTopic(TOPIC).partitions();
    }

    private boolean leads(int id) {
        return partitions().stream()
                .flatMap(partition -> partition.leader().stream())
                .anyMatch(leader -> leader.broker().value() == id);
    }
}
