package io.weirlog.server.network;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks the incoming requests of one connection. It sees each frame before gRPC does, on the connection's thread.
///
/// A call that exceeds a limit gets a gRPC error and then a reset, because the client may still be sending.
final class InboundRequests extends Http2FrameListenerDecorator {
    /// A connection that holds at most this much is not charged, so most requests avoid the shared counter.
    private static final int FREE_BYTES = 4 * 1024;
    /// Memory is taken in pieces of this size.
    private static final int PIECE_BYTES = 64 * 1024;
    /// The number of timeout checks per request timeout.
    private static final int LOOKS = 8;

    /// The response timeout as a multiple of the request timeout. Responses may be larger than requests.
    private static final int ANSWER_TIMES = 5;

    private static final Base64.Encoder BASE64 = Base64.getEncoder().withoutPadding();

    private final Http2ConnectionHandler handler;
    private final Http2Connection.PropertyKey key;
    /// The listener's name.
    private final String port;
    private final RequestMemory memory;
    private final long requestNanosMax;
    private Optional<ClientIdentity> client = Optional.empty();
    private @Nullable InboundRequest opened;
    /// The connection's handler context; null until the first call arrives.
    private volatile @Nullable ChannelHandlerContext own;

    private long heldBytes;
    private long takenBytes;
    private boolean closed;

    InboundRequests(
            Http2ConnectionHandler handler,
            Http2FrameListener next,
            String port,
            RequestMemory memory,
            Duration requestTimeMax) {
        super(next);
        this.handler = handler;
        this.key = handler.connection().newKey();
        this.port = port;
        this.memory = memory;
        this.requestNanosMax = requestTimeMax.toNanos();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context, int streamId, Http2Headers headers, int padding, boolean endOfStream)
            throws Http2Exception {
        opening(
                context,
                streamId,
                endOfStream,
                () -> super.onHeadersRead(context, streamId, headers, padding, endOfStream));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        opening(
                context,
                streamId,
                endOfStream,
                () -> super.onHeadersRead(
                        context, streamId, headers, dependency, weight, exclusive, padding, endOfStream));
    }

    @FunctionalInterface
    private interface Reading {
        void run() throws Http2Exception;
    }

    private void opening(ChannelHandlerContext context, int streamId, boolean endOfStream, Reading reading)
            throws Http2Exception {
        begin(context);
        InboundRequestLimiter.OPENING.set(this);
        try {
            reading.run();
        } finally {
            InboundRequestLimiter.OPENING.remove();
            var stream = handler.connection().stream(streamId);
            if (opened != null && stream != null) {
                opened.opened(streamId);
                stream.setProperty(key, opened);
            }
            opened = null;
        }
        if (endOfStream) {
            sentAll(streamId);
        }
    }

    private void begin(ChannelHandlerContext context) {
        if (own != null) {
            return;
        }
        own = context;
        client = Optional.of(
                ClientIdentity.at(port, Optional.ofNullable(context.channel().remoteAddress())));
        var looking = Scheduler.every(
                Duration.ofNanos(requestNanosMax / LOOKS),
                context.executor(),
                "grpc-timeouts",
                () -> endLateOnes(context));
        var _ = context.channel().closeFuture().addListener(_ -> {
            looking.cancel(false);
            closed = true;
            memory.release(client, takenBytes);
            takenBytes = 0;
        });
    }

    /// Returns the tracer for the call that gRPC is opening.
    ServerStreamTracer open(String method) {
        opened = new InboundRequest(this, method, System.nanoTime());
        var request = opened;
        ConnectionLogin.of(Objects.requireNonNull(own).channel()).ifPresent(request::awaitLogin);
        return request;
    }

    /// Resets the stream of a finished call whose client keeps its own side open. May be called from any thread.
    void reset(InboundRequest request) {
        execute(() -> {
            var context = Objects.requireNonNull(own);
            if (context.channel().isActive() && handler.connection().stream(request.streamId()) != null) {
                var _ = handler.resetStream(
                        context, request.streamId(), Http2Error.NO_ERROR.code(), context.newPromise());
                context.flush();
            }
        });
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        var request = request(handler.connection().stream(streamId));
        // A connection's only frame is not copied, because it is usually a whole message that is parsed at once.
        var mayWait = heldBytes > 0 || (request != null && request.bytes() > 0);
        if (request != null && !request.isEnded()) {
            var before = request.heldBytes();
            request.arrived(data.readableBytes());
            heldBytes += request.heldBytes() - before;
            var room = settle();
            var problem = room == RequestMemory.Room.TAKEN
                    ? request.settleOwn()
                    : Optional.of(ServerProblems.overloaded(limit(room)));
            if (problem.isPresent()) {
                throw refusal(context, streamId, problem.get(), Http2Error.REFUSED_STREAM);
            }
        }
        var kept = mayWait ? compact(data, context.alloc()) : data.retain();
        try {
            var processed = super.onDataRead(context, streamId, kept, padding, endOfStream);
            if (endOfStream) {
                sentAll(streamId);
            }
            return processed;
        } finally {
            kept.release();
        }
    }

    /// Returns a frame in memory of its counted size, which the caller must release.
    ///
    /// gRPC keeps each frame until its message is parsed, and a slice keeps the whole buffer that it was read into.
    /// That buffer may hold other calls' data, and the decoder rounds its size up to a power of two.
    static ByteBuf compact(ByteBuf frame, ByteBufAllocator allocator) {
        var whole = frame;
        while (whole.unwrap() != null) {
            whole = whole.unwrap();
        }
        var bytes = frame.readableBytes();
        return whole.capacity() == bytes
                ? frame.retain()
                : allocator.directBuffer(bytes, bytes).writeBytes(frame, frame.readerIndex(), bytes);
    }

    private static String limit(RequestMemory.Room room) {
        return switch (room) {
            case ADDRESS_FULL ->
                "memory for requests that are arriving from one address (request.memory.percent.per.address)";
            case USER_FULL -> "memory for requests that are arriving from one user (request.memory.bytes)";
            case NODE_FULL, TAKEN -> "memory for requests that are arriving (request.memory.bytes)";
        };
    }

    private void sentAll(int streamId) {
        var request = request(handler.connection().stream(streamId));
        if (request != null) {
            request.sentAll();
        }
    }

    private @Nullable InboundRequest request(@Nullable Http2Stream stream) {
        return stream == null ? null : stream.getProperty(key);
    }

    /// Runs the task on the connection's thread. May be called from any thread.
    void execute(Runnable task) {
        loop().execute(task);
    }

    EventExecutor loop() {
        return Objects.requireNonNull(own, "no call has come").executor();
    }

    boolean isOwnThread() {
        return loop().inEventLoop();
    }

    /// Ends the call if it is still open. Thread-safe.
    void refuse(InboundRequest request, Problem problem, Http2Error error) {
        execute(() -> {
            if (!request.isEnded()) {
                end(Objects.requireNonNull(own), request.streamId(), problem, error);
            }
        });
    }

    /// Ends the call unless the connection has closed. In that case gRPC ends only the calls whose streams are still
    /// open, and a failed write here would close the stream first.
    private void end(ChannelHandlerContext context, int streamId, Problem problem, Http2Error error) {
        if (!context.channel().isActive()) {
            return;
        }
        handler.onError(context, true, refusal(context, streamId, problem, error));
        context.flush();
    }

    /// Charges the connection's memory to the user who has logged in on it.
    void chargeTo(ClientIdentity user) {
        memory.release(client, takenBytes);
        client = Optional.of(user);
        memory.take(client, takenBytes);
    }

    /// Records a positive or negative change in the bytes that a request holds.
    void changed(long bytes) {
        heldBytes += bytes;
        if (bytes < 0) {
            var _ = settle();
        }
    }

    /// Adjusts the reserved memory to the bytes that the connection holds.
    private RequestMemory.Room settle() {
        if (closed) {
            return RequestMemory.Room.TAKEN;
        }
        var wanted = heldBytes <= FREE_BYTES ? 0 : (heldBytes + PIECE_BYTES - 1) / PIECE_BYTES * PIECE_BYTES;
        if (wanted > takenBytes) {
            var room = memory.tryAcquire(client, wanted - takenBytes);
            if (room != RequestMemory.Room.TAKEN) {
                return room;
            }
        } else if (wanted < takenBytes) {
            memory.release(client, takenBytes - wanted);
        }
        takenBytes = wanted;
        return RequestMemory.Room.TAKEN;
    }

    private void endLateOnes(ChannelHandlerContext context) {
        var nowNanos = System.nanoTime();
        var late = new ArrayList<Http2Stream>();
        try {
            handler.connection().forEachActiveStream(stream -> {
                var request = request(stream);
                if (request != null) {
                    request.answer(handler.encoder().flowController().hasFlowControlled(stream), nowNanos);
                    if (request.isLate(nowNanos, requestNanosMax)
                            || request.readsTooSlowly(nowNanos, ANSWER_TIMES * requestNanosMax)) {
                        late.add(stream);
                    }
                }
                return true;
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException("looking at streams fails for no reason", e);
        }
        for (var stream : late) {
            if (Objects.requireNonNull(request(stream)).isEnded()) {
                // The stream's response was sent long ago, and the client keeps its own side open.
                var _ = handler.resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
            } else {
                end(
                        context,
                        stream.id(),
                        ServerProblems.tooSlow(TimeUnit.NANOSECONDS.toSeconds(requestNanosMax), ANSWER_TIMES),
                        Http2Error.CANCEL);
            }
        }
        context.flush();
    }

    /// Sends the problem to the client as trailers, and returns the exception that resets the stream.
    ///
    /// @param error the reset code, which the client sees if the trailers do not arrive
    private Http2Exception refusal(ChannelHandlerContext context, int streamId, Problem problem, Http2Error error) {
        var stream = handler.connection().stream(streamId);
        var request = request(stream);
        var status = Problems.toStatus(
                request == null ? problem : RepeatRule.decide(request.method(), problem, stream.isHeadersSent()));
        var trailers = Status.trailersFromThrowable(status);
        var metadata = trailers == null ? new Metadata() : trailers;
        metadata.put(InternalStatus.CODE_KEY, status.getStatus());
        metadata.put(InternalStatus.MESSAGE_KEY, problem.getMessage());
        var headers = new DefaultHttp2Headers();
        if (stream != null && !stream.isHeadersSent()) {
            headers.status("200").set("content-type", "application/grpc");
        }
        var serialized = InternalMetadata.serialize(metadata);
        for (int i = 0; i < serialized.length; i += 2) {
            var name = new AsciiString(serialized[i]);
            boolean binary = name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
            headers.add(name, new AsciiString(binary ? BASE64.encode(serialized[i + 1]) : serialized[i + 1]));
        }
        // Writing headers to a stream that this side has already closed would be a connection error.
        if (stream != null
                && stream.state().localSideOpen()
                && context.channel().isActive()) {
            var _ = handler.encoder().writeHeaders(context, streamId, headers, 0, true, context.newPromise());
        }
        return Http2Exception.streamError(streamId, error, problem.getMessage());
    }
}
