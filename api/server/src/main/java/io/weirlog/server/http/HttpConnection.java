package io.weirlog.server.http;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.server.Timers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles one connection to the HTTP port. It collects a request, answers it on a separate thread, and takes the next
/// request once the response is sent. Everything else runs on the network thread.
///
/// The service admits or refuses a request by its head, and reading pauses meanwhile. So the body of an unauthenticated
/// client takes no memory.
///
/// Most clients read the response only after sending the whole request. So an oversized or refused body is read and
/// discarded, up to `DISCARDED_BYTES_MAX`, unless the client waits for permission (`Expect: 100-continue`).
///
/// When the client's input ends, the requests that have arrived are served without their waits ([HttpCaller]), and the
/// connection closes. Only a POST whose client half-closes at once, as `nc` does, keeps its wait.
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final long DISCARDED_BYTES_MAX = 16L << 20;
    /// Reading goes on during a request until this many parts of later requests wait.
    private static final int PARTS_AHEAD_MAX = 8;
    /// TCP shows a half-close and a hang-up alike. But the former follows its request at once, and a timeout does not.
    private static final long HALF_CLOSE_MILLIS_MAX = 200;

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private final HttpService service;
    private final HttpConnections<Channel> connections;
    private final Executor executor;
    private final HttpAnswer turnedAway;
    private final HttpCaller caller = new HttpCaller();

    private @Nullable HttpRequest request;
    private ByteString.Output body = ByteString.newOutput();
    private long bodyBytes;
    /// The request's head and the service's admission decision. Null before the decision and after the response.
    private @Nullable Decided decided;
    /// Whether the service is deciding on the request.
    private boolean entering;

    private boolean served;
    private long servedMillis;
    /// The gRPC context of the current request. Cancelling it cancels the request's calls.
    private Context.CancellableContext work = Context.ROOT.withCancellation();
    /// Decoded parts that wait for processing. A client may pipeline its next request before it gets a response.
    private final ArrayDeque<Object> next = new ArrayDeque<>();

    private boolean taking;
    private boolean inputEnded;
    private boolean removed;

    private record Decided(HttpCall head, HttpService.Entry entry) {}

    /// @param turnedAway the answer for a connection that this one evicts
    HttpConnection(
            HttpService service, HttpConnections<Channel> connections, Executor executor, HttpAnswer turnedAway) {
        this.service = service;
        this.connections = connections;
        this.executor = executor;
        this.turnedAway = turnedAway;
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var channel = context.channel();
        var _ = channel.closeFuture().addListener(_ -> connections.leave(channel));
        connections
                .enter(channel, HttpPeer.address(channel.remoteAddress()), nowMillis())
                .ifPresent(this::evict);
    }

    /// Closes a connection that has had its answer, and refuses the request of any other.
    private void evict(Channel replaced) {
        var other = replaced.pipeline().get(HttpConnection.class);
        if (other == null || other.served || (other.request != null && !other.entering && other.decided == null)) {
            var _ = replaced.close();
            return;
        }
        TurnedAway.takeOver(replaced, other.request != null, turnedAway);
        connections.linger(replaced, nowMillis()).ifPresent(oldest -> {
            var _ = oldest.close();
        });
    }

    /// Runs when the connection is closed or turned away.
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        removed = true;
        caller.leave();
        next.forEach(ReferenceCountUtil::release);
        next.clear();
        if (!served) {
            leave();
        } else if (onlyAsks()) {
            work.cancel(new ClosedChannelException());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            return;
        }
        inputEnded = true;
        if (served && (onlyAsks() || nowMillis() - servedMillis > HALF_CLOSE_MILLIS_MAX)) {
            caller.leave();
        }
        // After TLS's alert the socket is still open, so the client may be reading.
        if (served && onlyAsks() && next.isEmpty() && ((DuplexChannel) context.channel()).isInputShutdown()) {
            var _ = context.close();
        } else {
            takeNext(context);
        }
    }

    /// Returns whether the request is a GET, which can safely be cancelled when the client disconnects.
    private boolean onlyAsks() {
        return request != null && request.method().equals(HttpMethod.GET);
    }

    private Optional<HttpService.Room> room() {
        return decided != null && decided.entry instanceof HttpService.Room room ? Optional.of(room) : Optional.empty();
    }

    private void leave() {
        room().map(HttpService.Room::leave).ifPresent(Runnable::run);
        decided = null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
        next.add(part);
        takeNext(context);
    }

    private void takeNext(ChannelHandlerContext context) {
        if (taking || removed) {
            return; // A synchronous response may re-enter this method.
        }
        taking = true;
        while (!served && !entering && !next.isEmpty()) {
            var part = next.removeFirst();
            try {
                take(context, (HttpObject) part);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        taking = false;
        // Keep reading during a request, because only a read detects that the client has disconnected.
        context.channel().config().setAutoRead(!entering && next.size() < PARTS_AHEAD_MAX);
        if (inputEnded && !served && !entering) {
            var _ = context.close();
        }
    }

    private void take(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            send(context, notUnderstood(part.decoderResult().cause()), false);
            return;
        }
        if (part instanceof HttpRequest head) {
            begin(context, head);
        }
        if (part instanceof HttpContent content && !served) {
            take(content);
            if (part instanceof LastHttpContent || bodyBytes > DISCARDED_BYTES_MAX) {
                serve(context, part instanceof LastHttpContent);
            }
        }
    }

    private static HttpAnswer notUnderstood(Throwable cause) {
        return switch (cause) {
            case TooLongHttpLineException _ -> HttpAnswer.text(414, "the address is too long");
            case TooLongHttpHeaderException _ -> HttpAnswer.text(431, "the headers are too long");
            default -> HttpAnswer.text(400, "this is not a valid HTTP/1.1 request");
        };
    }

    private void begin(ChannelHandlerContext context, HttpRequest head) {
        request = head;
        body = ByteString.newOutput();
        bodyBytes = 0;
        connections.becomes(context.channel(), HttpConnections.State.ASKING, nowMillis());
        var target = target(head);
        var call = new HttpCall(
                head.method().name(),
                target[0],
                target.length == 1 ? Optional.empty() : Optional.of(target[1]),
                head.headers(),
                Optional.empty(),
                HttpPeer.of(context.channel()));
        var entry = service.enter(call).exceptionally(failure -> new HttpService.Refusal(failed(failure)));
        if (entry.isDone()) {
            entered(context, head, new Decided(call, entry.join()));
            return;
        }
        entering = true;
        var _ = entry.thenAcceptAsync(
                outcome -> {
                    entering = false;
                    entered(context, head, new Decided(call, outcome));
                    takeNext(context);
                },
                context.executor());
    }

    private void entered(ChannelHandlerContext context, HttpRequest head, Decided outcome) {
        decided = outcome;
        if (removed) {
            leave();
            return;
        }
        room().flatMap(HttpService.Room::user)
                .flatMap(user -> connections.loggedIn(context.channel(), user))
                .ifPresent(this::evict);
        if (HttpUtil.is100ContinueExpected(head)) {
            bodyBytes = Math.max(0, HttpUtil.getContentLength(head, 0L));
            if (room().isEmpty() || isTooLarge()) {
                serve(context, false);
            } else {
                bodyBytes = 0;
                var _ = context.writeAndFlush(
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        }
    }

    private boolean isTooLarge() {
        return bodyBytes > RequestBody.BYTES_MAX;
    }

    private void take(HttpContent content) {
        var bytes = content.content();
        bodyBytes += bytes.readableBytes();
        if (isTooLarge() || !room().map(HttpService.Room::takesBody).orElse(false)) {
            body = ByteString.newOutput();
            return;
        }
        try {
            bytes.readBytes(body, bytes.readableBytes());
        } catch (IOException e) {
            throw new IllegalStateException("memory takes all bytes", e);
        }
    }

    /// Returns the path and any query. Strips the scheme and host of an absolute target (RFC 9112, section 3.2.2).
    private static String[] target(HttpRequest head) {
        var uri = head.uri();
        int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
        int path = scheme < 0 ? 0 : uri.indexOf('/', scheme + 3);
        return (path < 0 ? "/" : uri.substring(path)).split("\\?", 2);
    }

    /// @param whole whether the whole request has arrived; if not, the connection is closed after the response
    private void serve(ChannelHandlerContext context, boolean whole) {
        var outcome = decided;
        if (outcome == null) {
            return;
        }
        served = true;
        servedMillis = nowMillis();
        connections.becomes(context.channel(), HttpConnections.State.SERVED, servedMillis);
        if (outcome.entry instanceof HttpService.Refusal(var refusal)) {
            send(context, refusal, whole);
            return;
        }
        var call = outcome.head.withBody(isTooLarge() ? Optional.empty() : Optional.of(body.toByteString()));
        body = ByteString.newOutput(); // An idle connection holds no permit, so it must hold no body.
        if (inputEnded && onlyAsks()) {
            caller.leave();
        }
        work = caller.newRequestContext().withCancellation();
        var user = room().flatMap(HttpService.Room::user);
        executor.execute(work.wrap(() -> {
            var answer = answer(call, user);
            Timers.tryExecute(context.executor(), () -> send(context, answer, whole));
        }));
    }

    private HttpAnswer answer(HttpCall call, Optional<String> user) {
        try {
            return service.answer(call, user);
        } catch (RuntimeException | OutOfMemoryError e) {
            return failed(e);
        }
    }

    private static HttpAnswer failed(Throwable failure) {
        LOG.error("a request over HTTP failed", failure);
        return HttpAnswer.text(500, "the request failed: see the broker's log");
    }

    private void send(ChannelHandlerContext context, HttpAnswer answer, boolean goesOn) {
        served = true;
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                Unpooled.wrappedBuffer(
                        Integer.MAX_VALUE,
                        answer.body().asReadOnlyByteBufferList().toArray(ByteBuffer[]::new)));
        var headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, answer.type());
        headers.set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set(HttpHeaderNames.DATE, DATE.format(Instant.now()));
        answer.headers().forEach(headers::set);
        var head = request;
        var staysOpen = goesOn && head != null && HttpUtil.isKeepAlive(head);
        HttpUtil.setKeepAlive(headers, head == null ? HttpVersion.HTTP_1_1 : head.protocolVersion(), staysOpen);
        connections.becomes(context.channel(), HttpConnections.State.LISTENING, nowMillis());
        var release = answer.sent(); // The listener must not keep the body, which the transport copies.
        var _ = context.writeAndFlush(response).addListener((ChannelFutureListener) sent -> {
            release.run();
            leave();
            if (sent.isSuccess() && staysOpen) {
                served = false;
                connections.becomes(context.channel(), HttpConnections.State.RESTING, nowMillis());
                takeNext(context);
            } else {
                var _ = context.close();
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("a connection over HTTP ends", failure);
        var _ = context.close();
    }
}
