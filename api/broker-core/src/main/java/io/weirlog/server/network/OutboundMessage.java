package io.weirlog.server.network;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.weirlog.log.LogSlice;
import io.weirlog.wire.Framed;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The response that this thread is handing to gRPC, as a list of buffers to which log slices can be added.
///
/// gRPC gives a marshaller only an `OutputStream`, which copies arrays into a buffer from the connection's allocator.
/// While a response with large slices is framed, [ClientSocket] supplies this list as that buffer. Order, flow control
/// and cancellation stay gRPC's work. If gRPC takes no such buffer, or compresses, the slices are copied as usual.
public final class OutboundMessage {
    /// Smaller slices are cheaper to copy than to keep apart.
    private static final int SLICE_BYTES_MIN = 16 << 10;

    private static final int PREFIX_BYTES = 5;
    private static final byte UNCOMPRESSED = 0;
    private static final ScopedValue<OutboundMessage> CURRENT = ScopedValue.newInstance();

    private @Nullable Parts parts;

    private OutboundMessage() {}

    /// Returns the interceptor that must be closest to the transport.
    public static ServerInterceptor interceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return next.startCall(new Call<>(call), headers);
            }
        };
    }

    /// Returns the buffer for the current response, once.
    static Optional<ByteBuf> claim(ClientSocket socket) {
        if (!CURRENT.isBound() || CURRENT.get().parts != null) {
            return Optional.empty();
        }
        var parts = new Parts(socket);
        CURRENT.get().parts = parts;
        return Optional.of(parts);
    }

    /// Adds a slice to the current response. The caller still closes the slice.
    ///
    /// @return false if the caller must write the bytes itself
    static boolean add(LogSlice slice) throws IOException {
        var parts = CURRENT.isBound() ? CURRENT.get().parts : null;
        if (parts == null || parts.readableBytes() < PREFIX_BYTES || parts.getByte(0) != UNCOMPRESSED) {
            return false;
        }
        try {
            parts.addComponent(true, parts.socket.bufferOf(slice));
        } catch (IOException | RuntimeException | Error e) {
            // gRPC cancels the call, but does not release a buffer that it has begun.
            parts.clear().removeComponents(0, parts.numComponents());
            throw e;
        }
        return true;
    }

    private static final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
        Call(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(R message) {
            if (message instanceof Framed<?> framed && hasLargeSlice(framed)) {
                ScopedValue.where(CURRENT, new OutboundMessage()).run(() -> super.sendMessage(message));
            } else {
                super.sendMessage(message);
            }
        }

        private static boolean hasLargeSlice(Framed<?> framed) {
            for (var payload : framed.payloads()) {
                if (payload instanceof SlicePayload && payload.length() >= SLICE_BYTES_MIN) {
                    return true;
                }
            }
            return false;
        }
    }

    /// A buffer that is never full, so that gRPC keeps it until the message ends.
    private static final class Parts extends CompositeByteBuf {
        private final ClientSocket socket;

        Parts(ClientSocket socket) {
            super(socket.alloc(), true, Integer.MAX_VALUE);
            this.socket = socket;
        }

        @Override
        public int writableBytes() {
            return maxWritableBytes();
        }

        @Override
        public CompositeByteBuf writeBytes(byte[] source, int from, int count) {
            return addComponent(true, alloc().directBuffer(count, count).writeBytes(source, from, count));
        }
    }
}
