package io.weirlog.server.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.weirlog.common.BrokerId;
import io.weirlog.memory.HeapAccount;
import io.weirlog.server.config.IdentityPattern;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.grpc.MonitoringInterceptor;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import io.weirlog.tls.TlsVersion;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RequestOriginTest {
    private static final int MAX_SECONDS = 20;
    private static final ClientIdentity OTHER = ClientIdentity.at(
                    "kafka", Optional.of(new InetSocketAddress("10.1.2.3", 4711)))
            .named("shop")
            .withSubject("CN=mallory");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RequestMonitor monitor = new RequestMonitor(
            new BrokerId(1), NodeConfig.embedded(Path.of("unused")).limits(), registry, InstantSource.system());
    private final MonitoringInterceptor interceptor = new MonitoringInterceptor(
            monitor, NodeConfig.embedded(Path.of("unused")).limits());
    private final List<AutoCloseable> open = new ArrayList<>(List.of(monitor));

    /// For whom calls were served.
    private final BlockingQueue<ClientIdentity> served = new LinkedBlockingQueue<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) {
            each.close();
        }
    }

    private final class Noting extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> response) {
            served.add(RequestOrigin.current().client());
            answer(response);
        }
    }

    private static void answer(StreamObserver<DescribeTopicResponse> response) {
        response.onNext(DescribeTopicResponse.getDefaultInstance());
        response.onCompleted();
    }

    private Server started(
            ServerBuilder<?> server, AdminServiceGrpc.AdminServiceImplBase service, ServerInterceptor interceptor)
            throws Exception {
        var started = server.addService(service).intercept(interceptor).build().start();
        open.add(started::shutdownNow);
        return started;
    }

    private Server forNodes() throws Exception {
        return started(NettyServerBuilder.forAddress(loopback()), new Noting(), RequestOrigin.reading());
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private ManagedChannel channel(Server server) {
        return opened(Loopback.channel(server.getPort()));
    }

    private ManagedChannel opened(ManagedChannel channel) {
        open.add(channel::shutdownNow);
        return channel;
    }

    /// For whom the other side makes a call that comes in this way.
    private ClientIdentity ask(Channel channel, ClientInterceptor... interceptors) throws InterruptedException {
        var _ = AdminServiceGrpc.newBlockingStub(ClientInterceptors.intercept(channel, interceptors))
                .withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS)
                .describeTopic(DescribeTopicRequest.getDefaultInstance());
        return served.take();
    }

    @Test
    void aClientIsWhoItsConnectionProvesWhateverItSays(@TempDir Path folder) throws Exception {
        var authority = TestAuthority.in(folder);
        var config = new NodeConfig.Tls(
                TlsMode.ON,
                authority.node(),
                NodeConfig.ClientAuth.OPTIONAL,
                TlsVersion.TLS_1_3,
                IdentityPattern.parseAll("uri:" + IdentityPattern.NODE_URI),
                Duration.ofDays(1));
        var tls = NodeTls.open(Optional.of(config), new NodeTls.Own("127.0.0.1", "127.0.0.1"), registry);
        open.add(tls);
        var limits = NodeConfig.embedded(folder).limits();
        var connections =
                new ClientConnections(HeapAccount.unlimited(), limits.clients(), registry, InstantSource.system());
        open.add(connections);
        var server = started(
                NettyServerBuilder.forAddress(
                                loopback(),
                                tls.clientPort(
                                        connections,
                                        new InboundRequestLimiter(
                                                new RequestMemory(64 << 20, 64 << 20), Optional.empty())))
                        .addTransportFilter(
                                RequestOrigin.recognizing("client", new ConnectedClients(InstantSource.system()))),
                new Noting(),
                interceptor);

        var alice = ask(channel(server, authority.client("alice")), RequestOrigin.onBehalfOf(OTHER));
        assertEquals(new Principal.Certificate("CN=alice"), alice.principal());
        assertEquals("client", alice.listener());
        assertEquals("", alice.clientId());
        assertNotEquals(OTHER.address(), alice.address());
        var anonymous = ask(channel(server, authority.trusting()), RequestOrigin.onBehalfOf(OTHER));
        assertEquals(new Principal.Anonymous(), anonymous.principal());
    }

    private ManagedChannel channel(Server server, TlsFiles files) throws Exception {
        var keys = TlsKeys.open(files);
        var context = GrpcSslContexts.configure(
                SslContextBuilder.forClient().trustManager(keys.trustManager()), SslProvider.JDK);
        if (files.own().isPresent()) {
            context.keyManager(keys.keyManager());
        }
        return opened(NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .sslContext(context.build())
                .build());
    }

    /// Also once the client has its answer: what is done for it may take longer.
    @Test
    void aBrokerPassesOnForWhomItAsks() throws Exception {
        var leader = channel(forNodes());
        var answered = new CompletableFuture<Void>();
        var first = started(
                NettyServerBuilder.forAddress(loopback())
                        .addTransportFilter(
                                RequestOrigin.recognizing("client", new ConnectedClients(InstantSource.system()))),
                new AdminServiceGrpc.AdminServiceImplBase() {
                    @Override
                    public void describeTopic(
                            DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> response) {
                        RequestOrigin.current().named("shop\n" + "x".repeat(1_000));
                        served.add(RequestOrigin.current().client());
                        var executor = RequestOrigin.keptBy(Runnable::run);
                        var _ = answered.thenRunAsync(
                                () -> {
                                    var _ = AdminServiceGrpc.newFutureStub(
                                                    ClientInterceptors.intercept(leader, RequestOrigin.passingOn()))
                                            .describeTopic(request);
                                },
                                executor);
                        answer(response);
                    }
                },
                interceptor);
        var asker = ask(channel(first));
        answered.complete(null);
        assertEquals(asker, served.poll(MAX_SECONDS, TimeUnit.SECONDS));
        assertEquals("shop?" + "x".repeat(245), asker.clientId());
    }

    @Test
    void aCallWithinTheProcessIsMadeForAClientOfAnotherListener() throws Exception {
        var name = InProcessServerBuilder.generateName();
        var _ = started(InProcessServerBuilder.forName(name), new Noting(), interceptor);
        var channel = opened(InProcessChannelBuilder.forName(name).build());
        assertEquals(OTHER, ask(channel, RequestOrigin.onBehalfOf(OTHER)));
        assertEquals(new Principal.Anonymous(), ask(channel).principal());
    }

    /// As nodes of version 0.1.0 do, or one that is broken.
    @Test
    void aNodeThatDoesNotSayForWhomAsksForItself() throws Exception {
        var channel = channel(forNodes());
        var garbage = new Metadata();
        garbage.put(Metadata.Key.of("weirlog-client-bin", Metadata.BINARY_BYTE_MARSHALLER), new byte[] {1, 2, 3});
        var own = ask(channel);
        assertEquals("127.0.0.1", ((InetSocketAddress) own.address().orElseThrow()).getHostString());
        assertEquals(own, ask(channel, MetadataUtils.newAttachHeadersInterceptor(garbage)));
        assertEquals(OTHER, ask(channel, RequestOrigin.onBehalfOf(OTHER)));
    }
}
