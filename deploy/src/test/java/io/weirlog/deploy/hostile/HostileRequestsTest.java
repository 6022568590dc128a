package io.weirlog.deploy.hostile;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.ManagedChannel;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.ReplicationServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random and damaged requests at all ports of a node with a heap of 256 MB, and a client beside them that works.
/// Each of its requests is answered, and in the end the node holds nothing more than before.
///
/// A connection is played by its seed. The first one is that of the run: `-Dweirlog.hostile.seed=7` begins with it
/// again.
///
/// The test leaves out `raft.port` and `kafka.port`. The long run is `-Dweirlog.hostile.requests=1000000`.
@Tag("long")
class HostileRequestsTest {
    /// A million by hand.
    private static final int REQUESTS = Integer.getInteger("weirlog.hostile.requests", 20_000);

    private static final long SEED = Long.getLong("weirlog.hostile.seed", 1);
    private static final int THREADS = 8;
    private static final String HOST = "127.0.0.1";
    private static final String TOPIC = "good";
    /// More than a client takes that does not read.
    private static final int LARGE_RECORDS = 16;
    private static final String CLUSTER = "hostile";
    private static final int NODE = 71;
    private static final long HEAP_GROWTH_BYTES_MAX = 32 << 20;
    /// The log tells of what is wrong here, not of all that others do wrong.
    private static final int LOG_LINES_MAX = 500;

    private static final String CONNECTIONS = "weirlog_connections_open{";
    /// What goes down to nothing when nobody asks for anything; of connections one stays.
    private static final List<String> HELD = List.of(
            CONNECTIONS,
            "weirlog_calls_open{",
            "weirlog_streams_open{",
            "weirlog_request_memory_bytes{",
            "weirlog_relay_in_flight{");

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> free = FreePorts.next(4);
    private final InetSocketAddress client = new InetSocketAddress(InetAddress.getLoopbackAddress(), free.get(0));
    private final InetSocketAddress internal = new InetSocketAddress(InetAddress.getLoopbackAddress(), free.get(1));
    private final InetSocketAddress watchers = new InetSocketAddress(InetAddress.getLoopbackAddress(), free.get(2));

    private Run start(Path folder) throws InterruptedException {
        var builder = Run.serverBuilder(List.of(
                "node.id=" + NODE,
                "cluster.id=" + CLUSTER,
                "data.dir=" + folder,
                "client.host=" + HOST,
                "client.port=" + client.getPort(),
                "internal.port=" + internal.getPort(),
                "raft.port=" + free.get(3),
                "http.port=" + watchers.getPort(),
                "http.records.enable=true",
                // A busy machine is no fault of the node's.
                "broker.session.timeout.ms=60000",
                "controller.broken.stream.grace.ms=60000"));
        builder.environment().put("WEIRLOG_JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        var node = Run.of(builder);
        node.awaitReady();
        return node;
    }

    static List<MethodDescriptor> methods(ServiceDescriptor... services) {
        return Stream.of(services)
                .map(service -> (ProtoServiceDescriptorSupplier) Objects.requireNonNull(service.getSchemaDescriptor()))
                .flatMap(schema -> schema.getServiceDescriptor().getMethods().stream())
                .toList();
    }

    private BadConnection.Ports ports() {
        return new BadConnection.Ports(
                client,
                methods(
                        AdminServiceGrpc.getServiceDescriptor(),
                        ClusterServiceGrpc.getServiceDescriptor(),
                        ConsumerServiceGrpc.getServiceDescriptor(),
                        GroupsServiceGrpc.getServiceDescriptor(),
                        HealthGrpc.getServiceDescriptor(),
                        ProducerServiceGrpc.getServiceDescriptor(),
                        QuorumServiceGrpc.getServiceDescriptor(),
                        ServerReflectionGrpc.getServiceDescriptor()),
                internal,
                methods(
                        BrokerServiceGrpc.getServiceDescriptor(),
                        ConsumerServiceGrpc.getServiceDescriptor(),
                        ControllerServiceGrpc.getServiceDescriptor(),
                        ProducerServiceGrpc.getServiceDescriptor(),
                        ReplicationServiceGrpc.getServiceDescriptor()),
                watchers,
                Caller.newBuilder()
                        .setClusterId(CLUSTER)
                        .setFromNodeId(NODE + 1)
                        .setToNodeId(NODE)
                        .build());
    }

    @Test
    void goodRequestsAreAnsweredBesideThemAndNothingIsLeftOver(@TempDir Path folder) throws Exception {
        System.out.println("the first seed is " + SEED);
        try (var node = start(folder)) {
            var channel = NettyChannelBuilder.forAddress(client).usePlaintext().build();
            try {
                create(channel, TOPIC);
                create(channel, HeavyCalls.TOPIC);
                for (int i = 0; i < LARGE_RECORDS; i++) {
                    append(channel, HeavyCalls.TOPIC, ByteString.copyFrom(new byte[1_000_000]));
                }
                work(channel, 0);
                var heapBefore = heapBytes(node);
                assertTrue(heapBefore > 0, "the heap is not measured");
                var done = new AtomicBoolean();
                var good = CompletableFuture.supplyAsync(() -> workUntil(channel, done), Thread.ofPlatform()::start);
                var heavy = CompletableFuture.runAsync(() -> playHeavy(done), Thread.ofPlatform()::start);
                int bad;
                try {
                    bad = playAll();
                } finally {
                    done.set(true);
                }
                heavy.get(60, TimeUnit.SECONDS);
                System.out.println(bad + " bad requests, " + good.get(60, TimeUnit.SECONDS) + " good ones beside them");
                var metrics = get("/metrics");
                HELD.forEach(name -> assertTrue(metrics.contains("\n" + name), name));
                await(() -> held().toString(), () -> held().isEmpty());
                var grown = heapBytes(node) - heapBefore;
                System.out.println("the heap has grown by " + grown + " bytes, the log has "
                        + node.lines().size() + " lines");
                assertTrue(grown < HEAP_GROWTH_BYTES_MAX, () -> "the heap has grown by " + grown + " bytes");
                assertFalse(node.output().contains("OutOfMemory"), node::output);
                assertTrue(
                        node.lines().size() < LOG_LINES_MAX, () -> node.lines().size() + " lines:\n" + node.output());
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void create(ManagedChannel channel, String topic) {
        var _ = AdminServiceGrpc.newBlockingStub(channel)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(2)
                        .putConfigs("durability", "page-cache")
                        .build());
    }

    private static AppendResult append(ManagedChannel channel, String topic, ByteString value) {
        return ProducerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .append(AppendRequest.newBuilder()
                        .setTopic(topic)
                        .setPartition(0)
                        .setRecords(RecordList.newBuilder()
                                .addRecords(Record.newBuilder().setValue(value)))
                        .build())
                .getResults(0);
    }

    private int playAll() {
        var ports = ports();
        var seed = new AtomicLong(SEED);
        var requests = new AtomicInteger();
        var players = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < THREADS; i++) {
            players.add(CompletableFuture.runAsync(
                    () -> {
                        while (requests.get() < REQUESTS) {
                            long own = seed.getAndIncrement();
                            try {
                                requests.addAndGet(BadConnection.play(own, ports));
                            } catch (Exception e) {
                                throw new AssertionError("the connection of seed " + own, e);
                            }
                        }
                    },
                    Thread.ofPlatform()::start));
        }
        CompletableFuture.allOf(players.toArray(CompletableFuture<?>[]::new)).join();
        return requests.get();
    }

    /// Beside the others, until these have played.
    private void playHeavy(AtomicBoolean done) {
        var random = new Random(SEED);
        try (var heavy = new HeavyCalls(BadConnection.ADDRESS, client)) {
            while (!done.get()) {
                heavy.play(random);
            }
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }

    private int workUntil(ManagedChannel channel, AtomicBoolean done) {
        int count = 1;
        while (!done.get()) {
            work(channel, count++);
        }
        return count;
    }

    /// Writes a record, reads it back, and asks whether the node is ready. Whatever is refused fails.
    private void work(ManagedChannel channel, int number) {
        var value = ByteString.copyFromUtf8("record " + number);
        assertEquals(number, append(channel, TOPIC, value).getAppended().getBaseOffset());
        var fetched = ConsumerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .fetch(FetchRequest.newBuilder()
                        .addPartitions(
                                FetchPartition.newBuilder().setTopic(TOPIC).setOffset(number))
                        .build());
        assertEquals(value, fetched.getPartitions(0).getRecords().getRecords(0).getValue());
        assertEquals("ready\n", get("/readyz"));
    }

    private String get(String path) {
        var request = HttpRequest.newBuilder(URI.create("http://" + HOST + ":" + watchers.getPort() + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /// What the node still holds of requests: nothing but the connection of the good client, which asks for nothing
    /// now.
    private List<String> held() {
        return get("/metrics")
                .lines()
                .filter(line -> HELD.stream().anyMatch(line::startsWith))
                .filter(line -> value(line) != (line.startsWith(CONNECTIONS) ? 1 : 0))
                .toList();
    }

    private static double value(String line) {
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private long heapBytes(Run node) throws InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var collection = Run.of(new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.run"))) {
            collection.success();
        }
        return get("/metrics")
                .lines()
                .filter(line -> line.startsWith("jvm_memory_used_bytes{") && line.contains("area=\"heap\""))
                .mapToLong(line -> (long) value(line))
                .sum();
    }
}
