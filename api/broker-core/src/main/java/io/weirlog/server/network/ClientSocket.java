package io.weirlog.server.network;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.weirlog.log.LogSlice;
import io.weirlog.memory.FixedPool;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/// A gRPC client's connection, which chooses how log slices reach the socket.
///
/// Large slices go by `sendfile` if the client accepts large frames and there is no TLS. All others are read once, into
/// the memory that the socket or the TLS engine reads.
final class ClientSocket extends NioSocketChannel {
    /// Smaller slices are copied, because `sendfile` costs two system calls for each frame, and one to load the slice.
    private static final int REGION_BYTES_MIN = 64 << 10;

    private static final int KEPT_BYTES = 2 << 20;

    /// The buffers take a small part of the network's memory for good.
    private static final KeptBuffers KEPT =
            new KeptBuffers(KEPT_BYTES, Math.clamp(FixedPool.HEAP_BYTES / 64 / KEPT_BYTES, 0, 4));

    private final ByteBufAllocator allocator = new Allocator();
    private final Duration fileHeldMax;

    private ClientSocket(Channel parent, SocketChannel socket, Duration fileHeldMax) {
        super(parent, socket);
        this.fileHeldMax = fileHeldMax;
        pipeline().addLast(new WriteBufferSizer(System::nanoTime), new RegionWriter());
    }

    /// Returns a listening channel that accepts such connections.
    ///
    /// @param fileHeldMax how long an unsent response may keep its segment open
    static NioServerSocketChannel listener(Duration fileHeldMax) {
        return new ListeningSocket((parent, socket) -> new ClientSocket(parent, socket, fileHeldMax));
    }

    @Override
    public ByteBufAllocator alloc() {
        return allocator;
    }

    /// Returns a buffer with the slice's bytes. Any wait for the disk, and any read error, happens on this thread.
    /// The network thread must bring only slices that it has found in the page cache.
    ByteBuf bufferOf(LogSlice slice) throws IOException {
        if (slice.length() >= REGION_BYTES_MIN && acceptsRegions()) {
            if (!eventLoop().inEventLoop()) {
                slice.load();
            }
            return new SliceBuffer(slice, this, fileHeldMax);
        }
        var kept = KEPT.take(slice.length());
        return kept.isPresent() ? fill(kept.get().slice(0, slice.length()), slice) : copyOf(slice);
    }

    /// Reads a slice into network memory.
    ByteBuf copyOf(LogSlice slice) throws IOException {
        return fill(allocator.directBuffer(slice.length(), slice.length()), slice);
    }

    private static ByteBuf fill(ByteBuf copy, LogSlice slice) throws IOException {
        int length = slice.length();
        try {
            slice.copyTo(copy.nioBuffer(0, length));
        } catch (IOException | RuntimeException | Error e) {
            copy.release();
            throw e;
        }
        return copy.writerIndex(length);
    }

    /// Reads the frame size without synchronization with the network thread. A stale value costs only speed.
    private boolean acceptsRegions() {
        var http = pipeline().get(Http2ConnectionHandler.class);
        return http != null
                && pipeline().get(SslHandler.class) == null
                && http.encoder().configuration().frameSizePolicy().maxFrameSize() >= REGION_BYTES_MIN;
    }

    /// Delegates to the configured allocator, except for the buffer of an [OutboundMessage].
    private final class Allocator extends AbstractByteBufAllocator {
        Allocator() {
            super(true);
        }

        @Override
        public ByteBuf buffer(int bytes, int bytesMax) {
            return OutboundMessage.claim(ClientSocket.this).orElseGet(() -> super.buffer(bytes, bytesMax));
        }

        @Override
        protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
            return config().getAllocator().heapBuffer(bytes, bytesMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
            return config().getAllocator().directBuffer(bytes, bytesMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return config().getAllocator().isDirectBufferPooled();
        }
    }
}
