package io.weirlog.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.string.StringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.tls.ListenerTls;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.TopicSummary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A port for clients that speak lines of text: each is answered with the names of the topics, or "who" with what the
/// client has proved to be. The line "last" is answered only once the node stops.
public final class LinePort implements ClientPort {
    /// What has become of the listener, in order.
    public final List<String> life = new CopyOnWriteArrayList<>();

    public final CompletableFuture<ServedBroker> broker = new CompletableFuture<>();
    /// Requests for the end that have come.
    public final CompletableFuture<Void> lastCame = new CompletableFuture<>();

    private final CompletableFuture<Void> draining = new CompletableFuture<>();

    @Override
    public String name() {
        return ListenerNames.KAFKA;
    }

    @Override
    public ClientListener open(InetSocketAddress address, ServedBroker served) throws IOException {
        life.add("open, " + standing(served));
        broker.complete(served);
        var tls = served.tls();
        var connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        var bound = served.dependencies()
                .network()
                .bootstrap()
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        connected(channel, served, tls);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause());
        }
        return new Listener(served, bound.channel(), connections);
    }

    /// How the metadata see the broker.
    private static String standing(ServedBroker served) {
        return served.topics()
                .image()
                .broker(served.topics().self())
                .map(broker -> broker.fenced() ? "fenced" : "in service")
                .orElse("unknown");
    }

    private void connected(Channel channel, ServedBroker served, ListenerTls tls) {
        var client = ClientIdentity.at(name(), Optional.of(channel.remoteAddress()));
        if (!(served.bounds().connections().tryEnter(client) instanceof ClientConnections.Entry.Open(var leave))) {
            throw new AssertionError("there is room for all connections of a test");
        }
        var _ = channel.closeFuture().addListener(_ -> leave.run());
        tls.accept(channel, _ -> begin(channel, served, client));
    }

    private void begin(Channel channel, ServedBroker served, ClientIdentity client) {
        channel.pipeline()
                .addLast(
                        new LineBasedFrameDecoder(100), new StringDecoder(), new SimpleChannelInboundHandler<String>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext context, String line) {
                                var secured = channel.pipeline().get(SslHandler.class);
                                var asker = secured == null
                                        ? client
                                        : client.provedBy(secured.engine().getSession());
                                var begin =
                                        line.equals("last") ? draining : CompletableFuture.<Void>completedFuture(null);
                                var _ = begin.thenRunAsync(
                                        () -> write(
                                                context,
                                                line.equals("who")
                                                        ? asker.principal().toString()
                                                        : topics(served, asker)),
                                        served.dependencies().executor());
                                if (line.equals("last")) {
                                    lastCame.complete(null);
                                }
                            }
                        });
    }

    private static String topics(ServedBroker served, ClientIdentity asker) {
        return AdminServiceGrpc.newBlockingStub(served.entries().servicesFor(asker))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .listTopics(ListTopicsRequest.getDefaultInstance())
                .getTopicsList()
                .stream()
                .map(TopicSummary::getName)
                .collect(Collectors.joining(" "));
    }

    private static void write(ChannelHandlerContext context, String line) {
        var _ = context.writeAndFlush(Unpooled.copiedBuffer(line + "\n", StandardCharsets.UTF_8));
    }

    private final class Listener implements ClientListener {
        private final ServedBroker served;
        private final Channel bound;
        private final ChannelGroup connections;

        Listener(ServedBroker served, Channel bound, ChannelGroup connections) {
            this.served = served;
            this.bound = bound;
            this.connections = connections;
        }

        @Override
        public int port() {
            return ((InetSocketAddress) bound.localAddress()).getPort();
        }

        @Override
        public void serve() {
            life.add("serve, " + standing(served));
        }

        @Override
        public void drain(Duration grace) {
            life.add("drain");
            var _ = bound.close();
            draining.complete(null);
        }

        /// Clients leave when they have their answer.
        @Override
        public void close(Duration grace) {
            var left = connections.newCloseFuture().awaitUninterruptibly(grace.toMillis());
            life.add(left ? "close, all have left" : "close, some were left");
            var _ = connections.close();
        }
    }
}
