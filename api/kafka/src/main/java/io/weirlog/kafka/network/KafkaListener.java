package io.weirlog.kafka.network;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.weirlog.common.SafeText;
import io.weirlog.kafka.api.FetchPacing;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.LoginPolicy;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.NetworkThread;
import io.weirlog.server.quota.ConnectionQuotas;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ConnectedClients;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.tls.ListenerTls;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The open port for clients that speak Kafka's protocol. Connections wait for [#serve].
public final class KafkaListener implements ClientListener {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaListener.class);
    private static final Duration QUIET = Duration.ofMinutes(1);
    private static final int BACKLOG = 1024;
    private static final long CLOSE_MILLIS_MAX = 2_000;

    private final Dependencies dependencies;
    private final Limits limits;
    private final ListenerTls tls;
    private final LogRateLimiter budget = new LogRateLimiter(1, QUIET);
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Channel listening;
    private volatile boolean serves;
    private volatile boolean drains;

    /// The request handlers and their dependencies.
    ///
    /// @param listener the port's name in the list of clients and in the audit trail
    /// @param executor for requests whose handlers may block
    /// @param login the dependencies for authenticating clients
    public record Dependencies(
            String listener,
            HandlerRegistry apis,
            Executor executor,
            PortMeters meters,
            LoginSession.Dependencies login) {
        /// @param mode the node's mode, which the listener may override
        public static Dependencies of(ServedBroker broker, HandlerRegistry apis, AuthMode mode) throws IOException {
            var policy = LoginPolicy.of(broker.listenerConfig(), broker.authenticator());
            var node = broker.dependencies();
            var login = new LoginSession.Dependencies(
                    broker.authenticator(),
                    policy,
                    policy.mode(mode),
                    () -> broker.topics().image().access(),
                    node.clock());
            var meters = new PortMeters(apis, node.requests(), node.meters(), broker.listener());
            return new Dependencies(broker.listener(), apis, node.executor(), meters, login);
        }
    }

    /// The limits of clients.
    ///
    /// @param connections counts the connections of all client ports
    /// @param users counts the connections of each user
    /// @param memory the memory that requests hold from their first byte until their response
    /// @param appends the memory of batches that await their append, shared with other ports
    /// @param throttle charged for each request
    /// @param timing for the time limits of connections
    public record Limits(
            ClientConnections connections,
            ConnectionQuotas users,
            RequestMemory memory,
            RequestMemory appends,
            RequestSizes sizes,
            Throttle throttle,
            Timing timing) {
        public static Limits of(ServedBroker broker) {
            return new Limits(
                    broker.bounds().connections(),
                    broker.bounds().users(),
                    broker.bounds().requests(),
                    broker.bounds().appends(),
                    RequestSizes.of(broker.config().limits()),
                    broker.bounds().throttle(),
                    new Timing(broker.dependencies().clock(), Timing.CHECK_INTERVAL));
        }
    }

    /// @param checkInterval how often each connection checks its time limits; real time, whatever the clock says
    public record Timing(ReplicationClock clock, Duration checkInterval) {
        public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    }

    /// @throws IOException if the address cannot be listened on
    public KafkaListener(
            ServerBootstrap bootstrap,
            InetSocketAddress address,
            Dependencies dependencies,
            Limits limits,
            ListenerTls tls)
            throws IOException {
        this.dependencies = dependencies;
        this.limits = limits;
        this.tls = tls;
        var bound = bootstrap
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new Connections())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listening = bound.channel();
        // Connections wait in the backlog during a quick start. A long one closes them, so that clients try another
        // broker before their requests time out.
        var _ = listening
                .eventLoop()
                .schedule(this::accept, limits.timing().checkInterval().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void accept() {
        if (listening.isOpen()) {
            listening.config().setAutoRead(true);
        }
    }

    private final class Connections extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (!serves) {
                var _ = channel.close();
                return;
            }
            var client = ClientIdentity.at(dependencies.listener(), Optional.ofNullable(channel.remoteAddress()));
            switch (limits.connections().tryEnter(client)) {
                case ClientConnections.Entry.Open(var leave) -> {
                    var _ = channel.closeFuture().addListener(_ -> leave.run());
                    open(channel, client);
                }
                case ClientConnections.Entry.Refused(var leave, var _, var _) -> {
                    // Kafka's protocol has no error for a refused connection.
                    leave.run();
                    var _ = channel.close();
                }
                case ClientConnections.Entry.Closed() -> {
                    var _ = channel.close();
                }
            }
        }

        private void open(Channel channel, ClientIdentity client) {
            connections.add(channel);
            meters().connected();
            var _ = channel.closeFuture().addListener(_ -> meters().disconnected());
            if (drains) {
                var _ = channel.close(); // The client connected during the drain.
            }
            // Register before the first byte arrives, or silent connections could occupy the slots that users need.
            Runnable keepPlace = dependencies.login().mode() == AuthMode.ON
                    ? limits.connections().awaitLogin(client, channel)
                    : () -> {};
            tls.accept(
                    channel,
                    encrypted -> begin(channel, dependencies.login().policy().identify(client), encrypted, keepPlace));
        }

        private void begin(Channel channel, ClientIdentity client, boolean encrypted, Runnable keepPlace) {
            var connected = limits.connections().clients().enter(client, encrypted);
            var _ = channel.closeFuture().addListener(_ -> connected.leave());
            var closed = new CompletableFuture<RequestContext.Closed>();
            var _ = channel.closeFuture()
                    .addListener(_ -> closed.complete(
                            drains ? RequestContext.Closed.DRAINED : RequestContext.Closed.DISCONNECTED));
            var frames = new FrameReader(limits.sizes(), limits.memory(), Optional.of(client), channel.alloc());
            if (encrypted) {
                channel.pipeline().addLast(new ChunkedWriteHandler());
            } else {
                var config = channel.config();
                config.setRecvByteBufAllocator(frames.memory(config.getRecvByteBufAllocator()));
            }
            var session = new LoginSession(dependencies.login(), encrypted, client);
            if (client.principal() instanceof ClientIdentity.Principal.User) {
                apis().authorizer().loggedIn(client);
            }
            if (session.needsLogin()) {
                session.onLogin(keepPlace);
                frames.countLoginsIn(limits.connections().loginMemory().enter(client, () -> {
                    var _ = channel.close();
                }));
            }
            channel.pipeline()
                    .addLast(new KafkaConnection(
                            KafkaListener.this,
                            session,
                            connected,
                            frames,
                            new Exchange.Encoding(
                                    channel.alloc(),
                                    encrypted,
                                    new NetworkThread(channel.eventLoop())::executeForAnyDisk,
                                    limits.throttle(),
                                    closed,
                                    new FetchPacing())));
        }
    }

    public HandlerRegistry apis() {
        return dependencies.apis();
    }

    Executor executor() {
        return dependencies.executor();
    }

    PortMeters meters() {
        return dependencies.meters();
    }

    Timing timing() {
        return limits.timing();
    }

    /// Counts the connection for its user until it ends, or returns why the user's quota refuses it.
    Optional<Problem> admit(ConnectedClients.Connection connection, ClientIdentity client) {
        if (connection.countsFor(client.principalName())) {
            return Optional.empty();
        }
        return switch (limits.users().admit(client, connection)) {
            case ConnectionQuotas.Admission.Admitted(var leave) -> {
                if (!connection.keep(client.principalName(), leave)) {
                    leave.run();
                }
                yield Optional.empty();
            }
            case ConnectionQuotas.Admission.Refused(var problem) -> {
                meters().refused(client);
                yield Optional.of(problem);
            }
        };
    }

    /// The protocol has no error for an overloaded broker, so the port stops reading appends instead.
    boolean hasNoRoomForAppends(ClientIdentity client) {
        return limits.appends().isFull(Optional.of(client));
    }

    /// Logs why a client was disconnected, at most once a minute.
    void logDisconnect(ClientIdentity client, String why) {
        var leftOut = budget.take(timing().clock().nanoTime());
        if (leftOut.isPresent()) {
            LOG.warn(
                    "{} was disconnected from the Kafka port: {}; {} earlier disconnects were not logged, and none are for"
                            + " the next {} s",
                    client,
                    SafeText.of(why),
                    leftOut.getAsLong(),
                    QUIET.toSeconds());
        }
    }

    @Override
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @Override
    public void serve() {
        serves = true;
        accept();
    }

    /// Each connection closes once its requests are answered. The protocol has no other way to notify clients.
    @Override
    public void drain(Duration grace) {
        drains = true;
        var _ = listening.close();
        for (var connection : connections) {
            if (connection.pipeline().get(KafkaConnection.class) == null) {
                var _ = connection.close(); // This client has sent nothing yet.
            } else {
                connection.pipeline().fireUserEventTriggered(new KafkaConnection.Drain());
            }
        }
    }

    /// A closed connection makes a client refresh its metadata, and it prefers a broker that is still connected.
    @Override
    public void interrupt(LongPredicate stalled) {
        connections.forEach(
                connection -> connection.pipeline().fireUserEventTriggered(new KafkaConnection.Interrupt(stalled)));
    }

    @Override
    public void close(Duration grace) {
        drain(grace);
        if (!connections.newCloseFuture().awaitUninterruptibly(grace.toMillis(), TimeUnit.MILLISECONDS)) {
            connections.close().awaitUninterruptibly(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        }
        meters().close();
    }
}
