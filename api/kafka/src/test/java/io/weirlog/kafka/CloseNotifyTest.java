package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.weirlog.client.StartAt;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.tls.TlsContext;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that send TLS's `close_notify` and keep their socket open until the broker has answered it.
@Tag("slow")
class CloseNotifyTest {
    /// Shorter than any time after which a port closes an idle connection.
    private static final long WAIT_SECONDS = 8;

    @ParameterizedTest
    @ValueSource(strings = {"jdk", "boringssl"})
    void everyPortServesTheEarlierRequestsAndCloses(String engine, @TempDir Path folder) throws Exception {
        var valid = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(1));
        var ports = FreePorts.next(2);
        var network = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        System.setProperty(TlsContext.ENGINE_PROPERTY, engine);
        try (var node = KafkaSetup.mutualTls(folder, DevelopmentCa.create("Test CA", valid), "node", valid)
                .with(NodeKeys.INTERNAL_PORT, ports.get(0).toString())
                .with(NodeKeys.RAFT_PORT, ports.get(1).toString())
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_TLS, "true")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .with(SecurityKeys.TLS_MIN_VERSION, "1.2")
                .withSchemas()
                .start()) {
            var keys = TlsKeys.open(
                    TlsFiles.of(folder.resolve("node.crt"), folder.resolve("node.key"), folder.resolve("ca.crt")));
            int registry = URI.create(node.node.schemasAddress().orElseThrow()).getPort();
            assertAll(List.of("TLSv1.3", "TLSv1.2").stream().<Executable>map(version -> () -> {
                var client = new Client(network, keys, version);
                assertAll(
                        () -> client.finish("client", node.clientPort(), "h2", new byte[0]),
                        () -> client.finish("internal", ports.get(0), "h2", new byte[0]),
                        () -> client.finish("frames", ports.get(0), "weirlog-frames", new byte[0]),
                        () -> client.finish("raft", ports.get(1), "h2", new byte[0]),
                        () -> client.finish("registry", registry, "http/1.1", new byte[0]),
                        () -> overHttp(node, client),
                        () -> overKafka(node, client));
            }));
        } finally {
            System.clearProperty(TlsContext.ENGINE_PROPERTY);
            network.shutdownGracefully(0, WAIT_SECONDS, TimeUnit.SECONDS).await();
        }
    }

    private static void overHttp(TestNode node, Client client) throws Exception {
        var topic = "http-" + client.version();
        node.create(topic, 1);
        var body = "{\"records\": [{\"value\": \"last\"}]}";
        var requests = "POST /v1/topics/" + topic + "/records HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body
                + "GET /v1/topics/" + topic + "/records?partition=0&offset=latest&wait=30s HTTP/1.1\r\n"
                + "Host: localhost\r\n\r\n";
        var answers =
                client.finish("http", node.node.httpPort().orElseThrow(), "http/1.1", requests.getBytes(US_ASCII));
        awaitRecords(node, topic, 1);
        if (client.version().equals("TLSv1.3")) { // TLS 1.2 closes both directions at once.
            assertEquals(3, answers.split("HTTP/1.1 200", -1).length, answers);
        }
    }

    /// The appends wait behind two fetches, whose answers the client never gets with TLS 1.2.
    private static void overKafka(TestNode node, Client client) throws Exception {
        var topic = "kafka-" + client.version();
        node.create(topic, 1);
        var requests = new ByteArrayOutputStream();
        var fetch = Samples.fetch(topic, 0).setMinBytes(1).setMaxWaitMs(60_000);
        requests.writeBytes(framed(ApiKeys.FETCH, fetch));
        requests.writeBytes(framed(ApiKeys.FETCH, fetch));
        IntStream.range(0, 100)
                .mapToObj(i -> Samples.produce(topic, 0, Samples.records("value " + i)))
                .forEach(produce -> requests.writeBytes(framed(ApiKeys.PRODUCE, produce)));
        client.finish("kafka", KafkaSide.of(node).port(), "kafka", requests.toByteArray());
        awaitRecords(node, topic, 100);
    }

    private static byte[] framed(ApiKeys key, ApiMessage body) {
        return Wire.framed(new RequestHeader(key, (short) 12, "closing", 0), body);
    }

    private static void awaitRecords(TestNode node, String topic, int count) {
        var admin = node.client().admin();
        await(
                topic,
                () -> admin.listOffsets(topic, StartAt.latest())
                                .getFirst()
                                .offset()
                                .orElseThrow()
                        == count);
    }

    private record Client(EventLoopGroup network, TlsKeys keys, String version) {
        /// Sends the requests and the alert, and returns the answers once the broker has closed the connection.
        String finish(String name, int port, String protocol, byte[] requests) throws Exception {
            var tls = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .protocols(version)
                    .keyManager(keys.keyManager())
                    .trustManager(keys.trustManager())
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            protocol))
                    .build()
                    .newHandler(ByteBufAllocator.DEFAULT, "127.0.0.1", port);
            var answers = new StringBuilder();
            var channel = new Bootstrap()
                    .group(network)
                    .channel(NioSocketChannel.class)
                    .handler(new SimpleChannelInboundHandler<ByteBuf>() {
                        @Override
                        public void handlerAdded(ChannelHandlerContext context) {
                            context.pipeline().addFirst(tls);
                        }

                        @Override
                        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                            answers.append(bytes.toString(US_ASCII));
                        }
                    })
                    .connect(InetAddress.getLoopbackAddress(), port)
                    .sync()
                    .channel();
            tls.handshakeFuture().sync();
            channel.writeAndFlush(Unpooled.wrappedBuffer(requests)).sync();
            tls.closeOutbound().sync();
            var what = name + " with " + version;
            assertTrue(channel.closeFuture().await(WAIT_SECONDS, TimeUnit.SECONDS), what + " stays open");
            assertTrue(tls.sslCloseFuture().isSuccess(), what + " has closed without close_notify");
            return answers.toString();
        }
    }
}
