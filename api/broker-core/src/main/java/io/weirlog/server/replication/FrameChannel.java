package io.weirlog.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.server.Timers;
import io.weirlog.server.network.NetworkThread;
import io.weirlog.tls.TlsFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection between two brokers that carries one stream in frames, without HTTP/2 and gRPC: these cost more
/// than all that a follower does with a small batch.
///
/// ```
/// frame    length of the rest (4 bytes) | kind (1 byte) | content
/// kind 0   a message, as protobuf
/// kind 1   why the stream ends (UTF-8); nothing comes after it
/// ```
///
/// The follower's first frame is short, so the connection's first byte is zero. TLS and HTTP never start with zero,
/// which lets the port distinguish them. With TLS the handshake names the protocol.
final class FrameChannel extends ChannelInboundHandlerAdapter {
    /// The first byte of every framed connection.
    static final byte FIRST_BYTE = 0;

    private static final Logger LOG = LoggerFactory.getLogger(FrameChannel.class);
    private static final int LENGTH_BYTES = 4;
    private static final int HEAD_BYTES = LENGTH_BYTES + 1;
    private static final byte MESSAGE = 0;
    private static final byte FAREWELL = 1;
    /// Limits unsent bytes, so that a peer that stops reading cannot exhaust this broker's memory. The limit grows so
    /// that several frames always fit, however large they are.
    private static final int UNTAKEN_BYTES_MAX = 64 << 20;

    private static final int UNTAKEN_FRAMES = 4;

    private static final int UNTAKEN_MILLIS_MAX = 10_000;
    private static final int CLOSE_MILLIS_MAX = 1_000;

    private final Peer peer;
    /// Encoded frames in sending order. After adding frames, the caller must have the connection's thread write them.
    private final Queue<ByteBuf> outgoing = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile @Nullable Channel connection;
    private final AtomicBoolean toldOfEnd = new AtomicBoolean();
    private volatile boolean ended;
    private volatile boolean cancelled;
    private volatile boolean answered;
    private volatile int frameBytesMax;
    private int untakenBytesMax = UNTAKEN_BYTES_MAX;
    private boolean closesAfterwards;
    private String farewell = "the connection was closed";

    /// Receives the connection's events on the connection's thread.
    interface Peer {
        /// Handles a message and must release it. Calls [FrameChannel#understood] to report that it could be decoded.
        void received(ByteBuf message);

        /// Reports that bytes have arrived, before they are split into frames.
        default void arriving() {}

        /// Reports an invalid frame. The connection is about to close.
        void nonsense(String what);

        /// Reports the end of the connection. No callback follows.
        void ended(String why);
    }

    FrameChannel(Peer peer) {
        this.peer = peer;
    }

    /// Makes this the only user of a connection. To be called on its thread, or before it is registered.
    ///
    /// @param frameBytesMax the largest frame that the other broker may send
    void use(Channel channel, int frameBytesMax) {
        limit(frameBytesMax);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(UNTAKEN_BYTES_MAX / 2, UNTAKEN_BYTES_MAX));
        // A crashed host does not close its connections. Only the epoll transport supports this option.
        channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, UNTAKEN_MILLIS_MAX);
        var decoder = new FrameDecoder(() -> 1 + this.frameBytesMax);
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            channel.config()
                    .setRecvByteBufAllocator(decoder.memory(channel.config().getRecvByteBufAllocator()));
        } else {
            // A close must not wait for a broker that has stopped reading. Zero would mean no limit.
            tls.setCloseNotifyFlushTimeoutMillis(1);
        }
        // Flush the replies to frames of one read together, because each write wakes the other broker.
        channel.pipeline().addLast(new Turns(), new FlushConsolidationHandler(), decoder, this);
    }

    /// @param newFrameBytesMax the largest frame that the other broker may send from now on
    void limit(int newFrameBytesMax) {
        frameBytesMax = newFrameBytesMax;
    }

    /// Hands the work of all frames of one read to other threads together.
    private final class Turns extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            peer.arriving();
            CallerRunsExecutor.within(() -> context.fireChannelRead(message));
        }
    }

    // The sending methods below may be called from any thread.

    /// Allocates a frame for a message of that size and writes its header. The caller appends the content.
    static ByteBuf frame(int messageBytes) {
        return frame(PooledByteBufAllocator.DEFAULT, MESSAGE, messageBytes);
    }

    private static ByteBuf frame(ByteBufAllocator memory, byte kind, int contentBytes) {
        return memory.directBuffer(HEAD_BYTES + contentBytes)
                .writeInt(1 + contentBytes)
                .writeByte(kind);
    }

    /// Queues a frame for the next flush, which drops it if the connection has ended.
    void send(ByteBuf frame) {
        outgoing.add(frame);
    }

    /// Makes the connection's thread write the frames queued by [#send].
    void flush() {
        var open = connection;
        if (ended) {
            dropAll();
        } else if (open != null && open.eventLoop().inEventLoop()) {
            writeAll(open);
        } else if (open != null && writing.compareAndSet(false, true)) {
            try {
                new NetworkThread(open.eventLoop()).executeForAnyDisk(() -> {
                    writing.set(false);
                    writeAll(open);
                });
            } catch (RejectedExecutionException e) {
                LOG.debug("not sent: the broker is shutting down", e);
                dropAll();
            }
        }
    }

    /// Writes the frames queued by [#send] and a last frame with the reason, then closes the connection.
    void close(String why) {
        var text = ByteBufUtil.writeUtf8(PooledByteBufAllocator.DEFAULT, why);
        outgoing.add(frame(PooledByteBufAllocator.DEFAULT, FAREWELL, text.readableBytes())
                .writeBytes(text));
        text.release();
        var open = connection;
        if (open != null) {
            runOn(open, () -> {
                closesAfterwards = true;
                writeAll(open);
            });
        }
    }

    /// Whether the other end has closed the connection without a single frame.
    boolean isUnanswered() {
        return connection != null && !answered && !cancelled;
    }

    /// Records that the peer has sent a valid message.
    void understood() {
        answered = true;
    }

    /// Closes the connection without sending a reason, and drops queued frames.
    void cancel() {
        cancelled = true;
        ended = true;
        var open = connection;
        if (open != null) {
            var _ = open.close();
        }
        dropAll();
    }

    private static void runOn(Channel open, Runnable task) {
        if (open.eventLoop().inEventLoop()) {
            task.run();
            return;
        }
        Timers.tryExecute(open.eventLoop(), task);
    }

    // The following methods run on the connection's thread.

    private void writeAll(Channel open) {
        var wrote = false;
        for (var frame = outgoing.poll(); frame != null; frame = outgoing.poll()) {
            makeRoomFor(frame, open);
            var _ = open.write(frame);
            wrote = true;
        }
        if (wrote) {
            open.flush();
        }
        if (closesAfterwards) {
            // The peer closes after reading the reason. Closing here first, with unread input, would reset the
            // connection and lose the reason.
            Runnable close = () -> {
                var _ = open.close();
            };
            var _ = open.eventLoop().schedule(close, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } else if (open.isActive() && !open.isWritable()) {
            LOG.warn("{} has stopped reading: its connection is closed", open.remoteAddress());
            farewell = "the other broker stopped reading";
            var _ = open.close();
        }
    }

    private void makeRoomFor(ByteBuf frame, Channel open) {
        var wanted = Math.min((long) UNTAKEN_FRAMES * frame.readableBytes(), Integer.MAX_VALUE);
        if (wanted > untakenBytesMax) {
            untakenBytesMax = (int) wanted;
            open.config().setWriteBufferWaterMark(new WriteBufferWaterMark(untakenBytesMax / 2, untakenBytesMax));
        }
    }

    private void dropAll() {
        for (var frame = outgoing.poll(); frame != null; frame = outgoing.poll()) {
            frame.release();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            begin(context.channel());
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        begin(context.channel());
        context.fireChannelActive();
    }

    private void begin(Channel open) {
        connection = open;
        if (ended) {
            var _ = open.close();
            return;
        }
        writeAll(open);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var frame = (ByteBuf) read;
        if (!frame.isReadable()) {
            ReferenceCountUtil.release(frame);
            fail(context, "a frame without a kind");
            return;
        }
        switch (frame.readByte()) {
            case MESSAGE -> peer.received(frame);
            case FAREWELL -> {
                answered = true;
                farewell = frame.toString(StandardCharsets.UTF_8);
                frame.release();
                var _ = context.close();
            }
            default -> {
                frame.release();
                fail(context, "a frame of an unknown kind");
            }
        }
    }

    private void fail(ChannelHandlerContext context, String what) {
        farewell = what;
        peer.nonsense(what);
        if (!closesAfterwards) {
            var _ = context.close();
        }
    }

    /// Handles I/O errors and malformed input.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable caught) {
        var failure = caught.getCause() instanceof SSLException refused ? refused : caught;
        if (failure instanceof DecoderException malformed) {
            fail(context, String.valueOf(malformed.getMessage()));
            return;
        }
        switch (failure) {
            case IOException broken ->
                farewell = TlsFailure.of(broken).map(TlsFailure::message).orElse(String.valueOf(broken.getMessage()));
            default -> {
                LOG.error("the stream of {} failed", context.channel().remoteAddress(), failure);
                farewell = failure.toString();
            }
        }
        var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(farewell);
        context.fireChannelInactive();
    }

    /// Reports once that the connection has closed or could not be established.
    void end(String why) {
        ended = true;
        dropAll();
        if (toldOfEnd.compareAndSet(false, true)) {
            CallerRunsExecutor.within(() -> peer.ended(why));
        }
    }
}
