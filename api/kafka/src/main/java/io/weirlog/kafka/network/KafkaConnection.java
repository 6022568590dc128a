package io.weirlog.kafka.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.FetchPacing;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.kafka.network.Exchange.Result;
import io.weirlog.log.DamagedLogException;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.network.NetworkThread;
import io.weirlog.server.request.ConnectedClients;
import io.weirlog.tls.TlsFailure;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of a client, whose requests are answered in their order. All here happens on the connection's
/// thread.
///
/// ```
/// arriving --whole--> next --may start--> in flight --it and all before it are answered--> unsent --> gone
/// ```
///
/// [RequestIntake] has the first two states, and [InFlightRequests] the others.
///
/// When the client's input ends, all waits end. The requests that have arrived still start, because a producer with
/// `acks=0` does not wait for them. Then the connection closes.
final class KafkaConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /// The idle timeout of Kafka's brokers. Kafka's clients close idle connections a minute earlier.
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
    /// How long a client may leave its responses unread. Clients time out their requests much earlier.
    private static final long UNREAD_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private final KafkaListener port;
    private final ReplicationClock clock;
    private final LoginSession session;
    private final ConnectedClients.Connection connected;
    private final RequestIntake intake;
    private final FetchPacing pacing;

    private final InFlightRequests inFlight = new InFlightRequests();
    private boolean proceeding;
    private boolean awaitsFlush;
    private boolean drains;
    private boolean left;
    private boolean ended;
    private boolean lostAnswer;
    private boolean secured;
    private long changedNanos;

    /// The node is about to stop: no more requests are taken.
    record Drain() {}

    /// The broker cannot reach other nodes. Only connections that deliver stored records stay open. Appends are no
    /// progress, because those with `acks=1` are lost if this leader has been replaced. The first event drains the
    /// connection, so that its client repeats no request that has succeeded, and the next one closes it.
    record Interrupt(LongPredicate stalled) {}

    /// @param connected gets the client's id and principal
    KafkaConnection(
            KafkaListener port,
            LoginSession session,
            ConnectedClients.Connection connected,
            FrameReader frames,
            Exchange.Encoding encoding) {
        this.port = port;
        this.clock = port.timing().clock();
        this.session = session;
        this.connected = connected;
        this.pacing = encoding.pacing();
        this.intake = new RequestIntake(port, session, connected, frames, encoding, new RequestIntake.Connection() {
            @Override
            public void proceed(ChannelHandlerContext context) {
                KafkaConnection.this.proceed(context);
            }

            @Override
            public void end(ChannelHandlerContext context, String why) {
                KafkaConnection.this.end(context, why);
            }
        });
        this.changedNanos = clock.nanoTime();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        var checks = Scheduler.every(
                port.timing().checkInterval(), context.executor(), "kafka-timeouts", () -> checkTimeouts(context));
        var _ = context.channel().closeFuture().addListener(_ -> checks.cancel(false));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        if (ended) {
            ReferenceCountUtil.release(read);
            return;
        }
        changedNanos = clock.nanoTime();
        intake.add((ByteBuf) read);
        // Queue all received batches first, so that one wake-up serves them all.
        CallerRunsExecutor.within(() -> proceed(context));
    }

    /// Starts every request that may start now.
    private void proceed(ChannelHandlerContext context) {
        if (proceeding) {
            return; // This is a reentrant call from a request that was answered immediately.
        }
        proceeding = true;
        try {
            for (var exchange = takeNext(context);
                    exchange != null && mayBegin(context, exchange);
                    exchange = takeNext(context)) {
                intake.remove();
                begin(context, exchange);
            }
        } finally {
            proceeding = false;
        }
        var queued = intake.peek();
        if (queued != null && pacing.hurries(queued.key())) {
            inFlight.hurry();
        }
        // Only a read reveals that the client of a waiting request has left, so a queued request does not stop reading.
        var reads = intake.wantsBytes() || (inFlight.mayWait() && intake.mayReadAhead());
        context.channel().config().setAutoRead(reads && !left && !takesNothing());
        if ((drains && intake.peek() == null && inFlight.isFree()) || (left && hasServedAll())) {
            var _ = context.close();
        }
    }

    /// Closing releases the records of the share sessions as failed, so their last requests must finish first.
    private boolean hasServedAll() {
        return !inFlight.isSettling() && (intake.isEmpty() || (intake.wantsBytes() && !takesNothing()));
    }

    /// Returns the next request, if it is there.
    private @Nullable Exchange takeNext(ChannelHandlerContext context) {
        return takesNothing() ? intake.peek() : intake.read(context);
    }

    /// Returns whether reading is suspended. A SASL request suspends it until the response, which determines the
    /// client's identity and the format of its next message.
    private boolean takesNothing() {
        return ended || drains || inFlight.isLoggingIn();
    }

    private boolean mayBegin(ChannelHandlerContext context, Exchange exchange) {
        if ((exchange.pipelining() == Pipelining.PIPELINED && port.hasNoRoomForAppends(session.client()))
                || (inFlight.isFree() && !pacing.mayBegin(exchange.key(), clock.nanoTime()))) {
            intake.retrySoon(context);
            return false;
        }
        return inFlight.mayBegin(exchange);
    }

    private void begin(ChannelHandlerContext context, Exchange exchange) {
        var entry = inFlight.begin(exchange);
        pacing.begun(exchange.key(), clock.nanoTime());
        port.meters().received(exchange.context());
        if (drains || left) {
            exchange.context().stop();
        }
        switch (exchange.pipelining()) {
            case PIPELINED, SERIAL_INLINE -> serve(context, entry);
            case SERIAL -> {
                try {
                    port.executor().execute(() -> serve(context, entry));
                } catch (RejectedExecutionException e) {
                    answered(context, entry, new Result.Disconnect("the node is stopping"));
                } catch (OutOfMemoryError e) {
                    answered(context, entry, new Result.Disconnect("no thread can be started: " + e));
                }
            }
        }
    }

    /// Runs the handler and passes the result to the connection's thread. May be called on any thread.
    private void serve(ChannelHandlerContext context, InFlightRequests.Entry entry) {
        var _ = entry.exchange().answer().thenAccept(result -> {
            if (context.executor().inEventLoop()) {
                answered(context, entry, result);
                return;
            }
            if (!Timers.tryExecute(new NetworkThread(context.executor()), () -> answered(context, entry, result))) {
                entry.exchange().context().frame().letGo();
                result.drop();
            }
        });
    }

    private void answered(ChannelHandlerContext context, InFlightRequests.Entry entry, Result result) {
        port.meters().answered(entry.exchange(), result);
        entry.exchange().context().frame().letGo();
        if (ended) {
            result.drop();
            return;
        }
        inFlight.answered(entry, withinQuota(entry.exchange(), result));
        intake.pause(context, entry.exchange().delay());
        try {
            send(context);
            proceed(context);
        } catch (RuntimeException | Error e) {
            exceptionCaught(context, e); // The calling future would swallow the exception.
        }
    }

    /// Replaces the final response of a login with an error if the user's connection quota is exhausted.
    private Result withinQuota(Exchange exchange, Result result) {
        if (exchange.key() != ApiKeys.SASL_AUTHENTICATE
                || !(result instanceof Result.Response(var _, var error) && error == Errors.NONE)
                || session.inFlight().isPresent()) {
            return result;
        }
        var refusal =
                port.admit(connected, session.client(exchange.context().client().clientId()));
        if (refusal.isEmpty()) {
            return result;
        }
        result.drop();
        return exchange.refusedLogin(refusal.get().getMessage());
    }

    /// Writes the answers that no earlier request holds back.
    private void send(ChannelHandlerContext context) {
        var wrote = false;
        for (var result = inFlight.next(); result.isPresent(); result = inFlight.next()) {
            switch (result.get()) {
                case Result.Response(var encoded, var _) -> {
                    write(context, encoded);
                    wrote = true;
                }
                case Result.LastResponse(var answer, var why) -> {
                    write(context, answer.encoded());
                    end(context, why);
                    return;
                }
                case Result.None() -> {}
                case Result.Disconnect(var why) -> {
                    end(context, why);
                    return;
                }
            }
        }
        if (wrote) {
            flush(context);
        }
    }

    /// Lets the answers that are queued behind this task share one write, and one wake-up of the client.
    private void flush(ChannelHandlerContext context) {
        if (!inFlight.awaitsAnswers()) {
            context.flush();
        } else if (!awaitsFlush) {
            awaitsFlush = Timers.tryExecute(context.executor(), () -> {
                awaitsFlush = false;
                context.flush();
            });
        }
    }

    private void write(ChannelHandlerContext context, ResponseWriter.Encoded encoded) {
        port.meters().sent(session.client(), encoded);
        var parts = encoded.parts();
        inFlight.sending();
        // Close the connection if any part fails: the client would misread later bytes as the missing part.
        parts.subList(0, parts.size() - 1)
                .forEach(part -> context.write(part).addListener((ChannelFutureListener) sent -> {
                    if (!sent.isSuccess()) {
                        writeFailed(context, sent.cause());
                    }
                }));
        var _ = context.write(parts.getLast()).addListener((ChannelFutureListener) sent -> {
            inFlight.sent();
            changedNanos = clock.nanoTime();
            if (sent.isSuccess()) {
                proceed(context);
            } else {
                writeFailed(context, sent.cause());
            }
        });
    }

    private void writeFailed(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof SslClosedEngineException) {
            // TLS 1.2 and BoringSSL send nothing after the client's alert, but earlier requests may still be queued.
            proceed(context);
            return;
        }
        // The response parts after the failed one fail with the same cause.
        if (!lostAnswer && DamagedLogException.isCauseOf(failure)) {
            lostAnswer = true;
            port.logDisconnect(session.client(), "its answer could not be finished: " + failure.getMessage());
        }
        var _ = context.close();
    }

    /// Closes the connection if it has exceeded a time limit.
    private void checkTimeouts(ChannelHandlerContext context) {
        var nowNanos = clock.nanoTime();
        intake.expireWait(context, nowNanos);
        var unchangedNanos = nowNanos - changedNanos;
        if (intake.isLate(nowNanos)) {
            port.logDisconnect(session.client(), "it began a request that did not arrive in time");
            var _ = context.close();
        } else if (session.isLate()) {
            port.logDisconnect(session.client(), "it did not log in in time");
            var _ = context.close();
        } else if (inFlight.hasUnsent() && unchangedNanos > UNREAD_NANOS_MAX) {
            port.logDisconnect(session.client(), "it does not read its answers");
            var _ = context.close();
        } else if (inFlight.isFree() && unchangedNanos > IDLE_NANOS_MAX) {
            var _ = context.close();
        }
    }

    /// Logs the reason, sends the earlier responses, and closes.
    private void end(ChannelHandlerContext context, String why) {
        port.logDisconnect(session.client(), why);
        finish();
        var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /// Releases all pending requests and queued responses.
    private void finish() {
        ended = true;
        intake.close();
        inFlight.end();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Drain) {
            drain(context);
        } else if (event instanceof Interrupt(var stalled) && stalled.test(pacing.deliveredNanos())) {
            if (!drains) {
                drain(context);
            } else if (!inFlight.hasUnsent()) {
                var _ = context.close();
            }
        } else if (event instanceof ChannelInputShutdownEvent) {
            leave(context);
        } else if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            secured = true;
            session.secured(
                    context.pipeline().get(SslHandler.class).engine().getSession(),
                    port.apis().authorizer());
            connected.known(session.client());
        }
        context.fireUserEventTriggered(event);
    }

    private void leave(ChannelHandlerContext context) {
        left = true;
        if (intake.holdsBack() && ((DuplexChannel) context.channel()).isInputShutdown()) {
            var _ = context.close(); // The client has given up on its quota, and repeats these requests elsewhere.
            return;
        }
        inFlight.stop();
        proceed(context);
    }

    private void drain(ChannelHandlerContext context) {
        drains = true;
        inFlight.stop();
        proceed(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!ended) {
            finish();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        var refused = TlsFailure.of(failure);
        if (refused.isPresent()) {
            // ListenerTls logs failed handshakes.
            if (secured) {
                port.logDisconnect(session.client(), refused.get().message());
            }
        } else if (failure instanceof IOException) {
            LOG.debug("the connection of {} broke", session.client(), failure);
        } else {
            LOG.error("the connection of {} failed", session.client(), failure);
        }
        var _ = context.close();
    }
}
