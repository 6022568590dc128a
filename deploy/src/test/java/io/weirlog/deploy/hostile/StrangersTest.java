package io.weirlog.deploy.hostile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.weirlog.client.NewTopic;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SettingsServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TrashServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `auth.mode=on`, requests without credentials at all ports for clients: none is served but the status that
/// probes ask for, and the exchange that logs in.
@Tag("side-by-side")
@Tag("long")
class StrangersTest {
    /// A million by hand: `-Dweirlog.strangers.requests=1000000`.
    private static final int REQUESTS = Integer.getInteger("weirlog.strangers.requests", 4_000);

    private static final long SEED = Long.getLong("weirlog.strangers.seed", 1);
    private static final int THREADS = 8;
    private static final String HOST = "127.0.0.1";
    private static final String ADMIN_TOKEN = "0123456789abcdef0123456789abcdef";
    private static final List<MethodDescriptor> METHODS = HostileRequestsTest.methods(
            AccessServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            BackupServiceGrpc.getServiceDescriptor(),
            TrashServiceGrpc.getServiceDescriptor(),
            PlanServiceGrpc.getServiceDescriptor(),
            BalanceServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            ConsumerServiceGrpc.getServiceDescriptor(),
            ExplainServiceGrpc.getServiceDescriptor(),
            GroupsServiceGrpc.getServiceDescriptor(),
            HealthGrpc.getServiceDescriptor(),
            ProducerServiceGrpc.getServiceDescriptor(),
            QueueServiceGrpc.getServiceDescriptor(),
            QuorumServiceGrpc.getServiceDescriptor(),
            RecoveryServiceGrpc.getServiceDescriptor(),
            MirrorServiceGrpc.getServiceDescriptor(),
            SchemaServiceGrpc.getServiceDescriptor(),
            SettingsServiceGrpc.getServiceDescriptor(),
            ServerReflectionGrpc.getServiceDescriptor(),
            TransactionServiceGrpc.getServiceDescriptor());

    private final List<Integer> free = FreePorts.next(5);
    private final InetSocketAddress client = port(0);
    private final InetSocketAddress kafka = port(1);
    private final InetSocketAddress http = port(2);

    private InetSocketAddress port(int number) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), free.get(number));
    }

    private Run start(Path folder, String... more) throws Exception {
        var token = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        var settings = new ArrayList<>(List.of(
                "data.dir=" + folder.resolve("data"),
                "client.host=" + HOST,
                "client.port=" + client.getPort(),
                "kafka.port=" + kafka.getPort(),
                "http.port=" + http.getPort(),
                "internal.port=" + free.get(3),
                "raft.port=" + free.get(4),
                "http.records.enable=true",
                "auth.mode=on",
                "auth.admin.token.file=" + token));
        settings.addAll(List.of(more));
        var node = Run.of(Run.serverBuilder(settings));
        node.awaitReady();
        return node;
    }

    @Test
    void nobodyIsServedWithoutALogin(@TempDir Path folder) throws Exception {
        System.out.println("the first seed is " + SEED);
        try (var _ = start(folder);
                var admin = WeirlogClient.builder()
                        .bootstrap(HOST + ":" + client.getPort())
                        .token(ADMIN_TOKEN)
                        .build()) {
            // So that there is something to be had.
            admin.admin().createTopic(NewTopic.named("bad-1"));
            var tally = new Tally();
            var players = new ArrayList<CompletableFuture<Void>>();
            for (int i = 0; i < THREADS; i++) {
                long seed = SEED + i;
                players.add(CompletableFuture.runAsync(() -> play(seed, tally), Thread.ofPlatform()::start));
            }
            players.forEach(CompletableFuture::join);
            System.out.println(tally);
            assertEquals(List.of(), tally.served().stream().sorted().toList());
            assertTrue(tally.refusals("UNAUTHENTICATED") > tally.count() / 2, tally::toString);
            assertTrue(tally.refusals("HTTP 401") > 0 && tally.refusals("Kafka: closed") > 0, tally::toString);
            assertEquals(List.of("bad-1"), topics(admin));
        }
    }

    /// The HTTP port with `http.tls`, for clients with TLS and without.
    @Test
    void nobodyIsServedOverHttpsWithoutALogin(@TempDir Path folder) throws Exception {
        var files = folder.resolve("tls");
        Command.run("tls", "init", files.toString(), "--node", "localhost").success();
        var authority = files.resolve("ca.crt");
        var context = SSLContext.getInstance("TLS");
        context.init(
                null,
                new TrustManager[] {TlsKeys.open(TlsFiles.trusting(authority)).trustManager()},
                null);
        try (var _ = start(
                        folder,
                        "tls.mode=on",
                        "http.tls=true",
                        "tls.ca=" + authority,
                        "tls.certificate=" + files.resolve("localhost.crt"),
                        "tls.key=" + files.resolve("localhost.key"));
                var admin = WeirlogClient.builder()
                        .bootstrap(HOST + ":" + client.getPort())
                        .tls(TlsOptions.trusting(authority))
                        .token(ADMIN_TOKEN)
                        .build()) {
            admin.admin().createTopic(NewTopic.named("bad-1"));
            var secured = new Tally();
            var plain = new Tally();
            var sockets = new StrangerSockets(new Random(SEED));
            while (secured.count() < REQUESTS / 10) {
                sockets.playHttp(http, context.getSocketFactory(), secured);
                sockets.playHttp(http, SocketFactory.getDefault(), plain);
            }
            System.out.println("with TLS: " + secured + "\nwithout: " + plain);
            assertEquals(Set.of(), secured.served());
            assertEquals(Set.of(), plain.served());
            assertTrue(secured.refusals("HTTP 401") > secured.count() / 2, secured::toString);
            assertTrue(plain.refusals("HTTP 400") > plain.count() / 2, plain::toString);
            assertEquals(0, plain.refusals("HTTP 401"), "no login is asked for without TLS");
            assertEquals(List.of("bad-1"), topics(admin));
        }
    }

    private static List<String> topics(WeirlogClient admin) {
        return admin.admin().listTopics().stream()
                .map(topic -> topic.name())
                .filter(name -> !name.startsWith("__"))
                .toList();
    }

    private void play(long seed, Tally tally) {
        var random = new Random(seed);
        var sockets = new StrangerSockets(random);
        try (var calls = new StrangerCalls(client, METHODS, random)) {
            while (tally.count() < REQUESTS) {
                switch (random.nextInt(10)) {
                    case 0 -> sockets.playHttp(http, SocketFactory.getDefault(), tally);
                    case 1 -> sockets.playKafka(kafka, tally);
                    default -> calls.play(tally);
                }
            }
        } catch (Exception e) {
            throw new AssertionError("the player of seed " + seed, e);
        }
    }
}
