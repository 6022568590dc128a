package io.weirlog.server.replication;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.Framed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Streams to leaders' brokers in frames ([FrameChannel]), each over a connection of its own.
///
/// Records on their way to followers thus hold up no heartbeats. And the next stream connects anew, to the address that
/// the leader has by then: TCP keeps the connection to a vanished machine for up to a quarter of an hour.
final class FrameStreams {
    private static final int CONNECT_MILLIS_MAX = 5_000;

    private final NodeTls tls;
    private final int messageBytesMax;
    private final StreamThreads threads;

    /// @param messageBytesMax the largest message from a leader: a batch of the largest size and its envelope
    FrameStreams(NodeTls tls, StreamThreads threads, int messageBytesMax) {
        this.tls = tls;
        this.threads = threads;
        this.messageBytesMax = messageBytesMax;
    }

    /// Opens a stream to the broker at that address.
    ///
    /// @param needsJdk see [NodeTls#secure]
    /// @param initial the first message to send
    /// @param unanswered runs if the peer accepts the connection, and ends it without a frame
    Outbound<ToLeader> connect(
            Endpoint address,
            boolean needsJdk,
            FollowRequest initial,
            ReplicaTransport.Listener listener,
            Runnable unanswered) {
        var stream = new Stream(listener, unanswered);
        stream.send(List.of(initial));
        // A DNS lookup may block.
        Thread.startVirtualThread(() -> connect(address, needsJdk, stream));
        return stream.session;
    }

    private void connect(Endpoint address, boolean needsJdk, Stream stream) {
        try {
            var bootstrap = new Bootstrap()
                    .group(threads.following())
                    .channel(threads.channelType())
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            tls.secure(channel, address, needsJdk);
                            stream.frames.use(channel, messageBytesMax);
                        }
                    });
            var _ = bootstrap
                    .connect(new InetSocketAddress(InetAddress.getByName(address.host()), address.port()))
                    .addListener(done -> {
                        if (!done.isSuccess()) {
                            stream.frames.end(String.valueOf(done.cause().getMessage()));
                        }
                    });
        } catch (UnknownHostException | RuntimeException e) {
            stream.frames.end(e.toString());
        }
    }

    private static final class Stream implements FrameChannel.Peer, LeaderSession.Line {
        private final FrameChannel frames = new FrameChannel(this);
        private final LeaderSession session;
        private final Runnable unanswered;

        Stream(ReplicaTransport.Listener listener, Runnable unanswered) {
            this.session = new LeaderSession(listener, this);
            this.unanswered = unanswered;
        }

        @Override
        public void received(ByteBuf message) {
            Framed<FollowResponse> response;
            try {
                response = FollowMethod.RESPONSES.decode(new BufferSource.Lease(message.nioBuffer(), message::release));
            } catch (IOException e) {
                nonsense("the message is not valid protobuf: " + e.getMessage());
                return;
            }
            frames.understood();
            session.received(response);
        }

        @Override
        public void arriving() {
            session.arriving();
        }

        @Override
        public void nonsense(String what) {
            session.nonsense(what);
        }

        @Override
        public void ended(String why) {
            if (frames.isUnanswered()) {
                unanswered.run();
            }
            session.ended(why);
        }

        @Override
        public void send(List<FollowRequest> messages) {
            for (var message : messages) {
                frames.send(FrameChannel.frame(message.getSerializedSize()).writeBytes(message.toByteArray()));
            }
            frames.flush();
        }

        @Override
        public void cancel(String why) {
            frames.cancel();
        }
    }
}
