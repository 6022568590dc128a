package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.config.IdentityPattern;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.server.tls.RawStreams;
import io.weirlog.tls.TlsContext;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Followers with TLS at a port that serves no replication yet. Its answer shows that a frame has reached it.
@ParameterizedClass
@CsvSource({"auto, ON", "auto, ALLOW", "jdk, ON"})
class SecuredFramesTest {
    private static final String IN_FRAMES = "the broker is starting or stopping";
    private static final String HOST = "127.0.0.1";
    private static final String NODES = "uri:" + IdentityPattern.NODE_URI;

    private final StreamThreads threads = new StreamThreads();
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(threads));
    private final TestAuthority authority;
    private final TlsMode mode;
    private final String engine;
    private final RawStreams streams = ReplicationApi.streams();

    SecuredFramesTest(String engine, TlsMode mode, @TempDir Path folder) throws Exception {
        System.setProperty(TlsContext.ENGINE_PROPERTY, engine);
        this.authority = TestAuthority.in(folder);
        this.mode = mode;
        this.engine = engine;
    }

    @AfterEach
    void close() throws Exception {
        System.clearProperty(TlsContext.ENGINE_PROPERTY);
        for (var one : opened.reversed()) {
            one.close();
        }
    }

    @Test
    void aFollowerReachesThePortInFrames() throws Exception {
        assertEquals(IN_FRAMES, follow(leader(authority.node()), authority.node()));
    }

    @Test
    void aClientsCertificateDoesNotReachTheStreams() throws Exception {
        var why = follow(leader(authority.node()), authority.client("alice"));
        // The follower's first frame may meet the closed connection before the alert is read.
        assertTrue(why.matches("(?s).*(refuses the certificate|reset|Broken pipe|closed).*"), why);
    }

    @Test
    void theLeadersCertificateMustNameItsHost() throws Exception {
        var files = authority.node();
        var validity = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));
        var other = authority.authority().node("other", List.of("broker.example.org"), validity);
        Files.writeString(files.own().orElseThrow().certificate(), other.certificatePem());
        Files.writeString(files.own().orElseThrow().key(), other.keyPem());
        assertEquals(
                "the certificate of CN=other is for the hosts [broker.example.org] and not for " + HOST,
                follow(leader(files), authority.node()));
    }

    @Test
    @EnabledIf("io.netty.handler.ssl.OpenSsl#isAvailable")
    @Tag("slow")
    void nodesWithAnyTypeOfKeyReachEachOther() throws Exception {
        var rare = authority.node("EC", 521);
        var common = authority.node();
        for (var ends : List.of(List.of(rare, common), List.of(common, rare))) {
            var leader = leader(ends.getFirst());
            var second = follow(leader, ends.getLast(), 2);
            assertEquals(IN_FRAMES, second);
        }
    }

    @Test
    @EnabledIf("io.netty.handler.ssl.OpenSsl#isAvailable")
    @Tag("slow")
    void theLeaderEncryptsFramesWithTheChosenEngine() throws Exception {
        var used = new CompletableFuture<SSLEngine>();
        streams.serve((connection, _) -> {
            used.complete(connection.pipeline().get(SslHandler.class).engine());
            var _ = connection.close();
        });
        follow(leader(authority.node()), authority.node());
        assertEquals(engine.equals("auto"), used.resultNow() instanceof OpenSslEngine);
    }

    private NodeTls tls(TlsMode own, TlsFiles files, String nodes) throws Exception {
        var config = new NodeConfig.Tls(
                own,
                files,
                NodeConfig.ClientAuth.NONE,
                TlsVersion.TLS_1_3,
                IdentityPattern.parseAll(nodes),
                Duration.ofHours(1));
        var tls = NodeTls.open(Optional.of(config), new NodeTls.Own(HOST, HOST), new SimpleMeterRegistry());
        opened.add(tls);
        return tls;
    }

    private Server leader(TlsFiles files) throws Exception {
        var limiter = new InboundRequestLimiter(new RequestMemory(64 << 20, 64 << 20), Optional.empty());
        var port = tls(mode, files, NODES).internalPort(limiter, streams);
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), port)
                .addStreamTracerFactory(limiter)
                .build();
        opened.add(server::shutdownNow);
        return server.start();
    }

    /// Returns why the stream has ended.
    private String follow(Server leader, TlsFiles files) throws Exception {
        return follow(leader, files, 1);
    }

    private String follow(Server leader, TlsFiles files, int attempts) throws Exception {
        try (var transport = new BrokerTransport(
                new NodeIdentity("test-cluster", new BrokerId(1)),
                tls(TlsMode.PREFER, files, "cn:*"),
                _ -> Optional.of(new Endpoint(HOST, leader.getPort())),
                threads,
                1 << 20)) {
            var why = "";
            for (int i = 0; i < attempts; i++) {
                var ended = new CompletableFuture<String>();
                transport.connect(new BrokerId(2), new VanishedLeaderTest.Deaf(ended));
                why = ended.get(30, TimeUnit.SECONDS);
            }
            return why;
        }
    }
}
