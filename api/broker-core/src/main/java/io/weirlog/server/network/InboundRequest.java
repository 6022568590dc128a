package io.weirlog.server.network;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.MemoryBudget;
import io.weirlog.server.request.Turn;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the memory that the transport holds for one call's requests. Runs on the connection's thread.
///
/// ```
/// DATA frames ──> arriving ──> complete ──> freed, or counted by the service
///                 not a whole  until the next message is complete, or the call ends:
///                 message yet  the service has it, and nothing counts it there
/// ```
/// Appends take their own memory as soon as a service has them, so they are not counted twice.
public final class InboundRequest extends ServerStreamTracer {
    private static final String PRODUCE = ProducerServiceGrpc.getProduceMethod().getFullMethodName();
    private static final String APPEND = ProducerServiceGrpc.getAppendMethod().getFullMethodName();
    private static final int MESSAGE_HEADER_BYTES = 5;
    /// The memory overhead of a frame. It matters because a message may arrive in one-byte frames.
    private static final int FRAME_BYTES = 256;

    /// The memory of a call without its messages, assuming headers of the maximum size.
    private static final int CALL_BYTES = 16 * 1024;
    /// The request size limit of methods that need no login. It fits the largest SCRAM messages.
    static final int OPEN_BYTES_MAX = 20 * 1024;

    /// A larger request names too many partitions to parse and authorize it between the calls of other clients.
    private static final int LIGHT_BYTES_MAX = 8 * 1024;

    /// The call that is being served, if it came over the network.
    public static final Context.Key<InboundRequest> KEY = Context.key("weirlog-arriving-request");

    private final InboundRequests connection;
    private final String method;
    private final long openedNanos;
    private long arriving;
    private long frames;
    /// The largest of the call's large frames: a few bytes at the end of one keep all of its memory.
    private int largeFrameBytes;
    /// The bytes of complete messages that may share a large frame with the arriving message.
    private long sharedBytes;

    private long complete;
    /// When the current message began to arrive. Valid only while `messageBegun` is set.
    private long messageNanos;

    private boolean messageBegun;
    /// See [#takeLightTurn].
    private boolean hasHeavyMessage;

    private int streamId;
    private boolean sentAll;
    private boolean ended;
    private long endedNanos;
    private boolean answerHeld;
    private long heldNanos;
    /// Whether the method takes a single request message. It is volatile because another thread also sets it.
    private volatile boolean oneMessage;

    private volatile boolean compressed;

    private volatile boolean answered;
    private volatile long answeredNanos;

    /// If set, this budget is charged for the call's bytes instead of the memory that all connections share.
    private @Nullable Budget own;

    /// Present until a call on a connection without a login is admitted.
    private volatile Optional<BeforeLogin> beforeLogin = Optional.empty();

    private volatile boolean open;

    private record BeforeLogin(ConnectionLogin connection, EvictingPool.Holder memory, Budget budget) {}

    private static final class Budget {
        private final MemoryBudget memory;
        private final Supplier<Problem> refusal;
        private long bytes;

        Budget(MemoryBudget memory, Supplier<Problem> refusal) {
            this.memory = memory;
            this.refusal = refusal;
        }
    }

    InboundRequest(InboundRequests connection, String method, long nowNanos) {
        this.connection = connection;
        this.method = method;
        this.openedNanos = nowNanos;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    /// Ends the call with the problem. May be called from any thread.
    void refuse(Problem problem) {
        connection.refuse(this, problem, Http2Error.CANCEL);
    }

    /// Ends the call and frees its unsent responses. If the problem waits behind these, the client sees `UNAVAILABLE`
    /// instead. May be called from any thread.
    public void discard(Problem problem) {
        connection.refuse(this, problem, Http2Error.REFUSED_STREAM);
    }

    /// Charges the call to the memory for unauthenticated clients, unless it comes from a logged-in user.
    void awaitLogin(ConnectionLogin login) {
        open = login.isOpen(method);
        Supplier<Problem> full = () -> ServerProblems.overloaded("memory for requests without a login");
        login.enter(method, () -> refuse(full.get())).ifPresent(memory -> {
            var budget = new Budget(memory, full);
            beforeLogin = Optional.of(new BeforeLogin(login, memory, budget));
            own = budget;
            var _ = memory.add(CALL_BYTES);
        });
    }

    /// Records that the call has passed its login check. Thread-safe.
    void admitted(ClientIdentity user) {
        beforeLogin.filter(_ -> !open).ifPresent(before -> {
            beforeLogin = Optional.empty();
            before.connection().loggedIn();
            connection.execute(() -> {
                connection.chargeTo(user);
                leave(before.budget());
                before.memory().close();
            });
        });
    }

    /// Whether the method needs no login at a port that requires one. Such calls have small limits of their own.
    public boolean isOpen() {
        return open;
    }

    static Problem tooLargeForOpenMethod() {
        return ServerProblems.invalidRequest("a request without a login may have " + OPEN_BYTES_MAX + " bytes");
    }

    /// While the call waits for its quota, charges its bytes to the quota's memory, not the connection's. Thread-safe.
    public void park(Turn turn) {
        var budget = new Budget(turn.memory(), () -> ServerProblems.quotaExceeded(turn.quota(), turn.expectedWait()));
        connection.execute(() -> {
            if (!turn.granted().isDone()) {
                use(budget);
            }
        });
        var _ = turn.granted().whenComplete((_, _) -> connection.execute(() -> leave(budget)));
    }

    private void use(@Nullable Budget budget) {
        change(() -> {
            if (own != null) {
                var _ = own.memory.add(-own.bytes);
            }
            own = budget;
        });
    }

    private void leave(Budget budget) {
        if (own == budget) {
            use(null);
        }
    }

    /// Counts the call's bytes in its own budget, if it has one. Returns the refusal if that has no room.
    Optional<Problem> settleOwn() {
        var budget = own;
        if (budget == null || budget.bytes == bytes()) {
            return Optional.empty();
        }
        if (open && bytes() > OPEN_BYTES_MAX) {
            return Optional.of(tooLargeForOpenMethod());
        }
        if (!budget.memory.add(bytes() - budget.bytes)) {
            return Optional.of(budget.refusal.get());
        }
        budget.bytes = bytes();
        return Optional.empty();
    }

    /// Returns the bytes that are charged to the connection.
    long heldBytes() {
        return own == null ? bytes() : 0;
    }

    long bytes() {
        return ended ? 0 : arriving + complete + frames * FRAME_BYTES + sharedBytes;
    }

    String method() {
        return method;
    }

    int streamId() {
        return streamId;
    }

    void opened(int newStreamId) {
        streamId = newStreamId;
    }

    /// Counts a frame that has arrived, before gRPC sees it.
    void arrived(int bytes) {
        arriving += bytes;
        frames++;
        if (bytes > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) {
            largeFrameBytes = Math.max(largeFrameBytes, bytes);
        }
    }

    /// Records that the client has half-closed the call.
    void sentAll() {
        sentAll = true;
        if (method.equals(APPEND)) {
            change(() -> complete = 0);
        }
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
        oneMessage = call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    @Override
    public void inboundMessage(int number) {
        messageBegun = true;
        messageNanos = System.nanoTime();
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        messageBegun = false;
        change(() -> {
            arriving = Math.max(0, arriving - wireBytes - MESSAGE_HEADER_BYTES);
            sharedBytes = arriving == 0 ? 0 : Math.min(largeFrameBytes, sharedBytes + wireBytes + MESSAGE_HEADER_BYTES);
            frames = 0;
            complete = method.equals(PRODUCE) || (method.equals(APPEND) && sentAll) ? 0 : wireBytes;
        });
        compressed = uncompressedBytes < 0;
        hasHeavyMessage |= compressed || wireBytes > LIGHT_BYTES_MAX;
    }

    /// Returns whether this is the connection's thread, and it may deliver the events that are due. The caller must
    /// otherwise pass them to another thread. Thread-safe.
    ///
    /// A large or compressed request sends the rest of its call away, because its service starts at the half-close.
    /// On a stream it sends only itself away.
    public boolean takeLightTurn() {
        if (!connection.isOwnThread()) {
            return false;
        }
        boolean isLight = !hasHeavyMessage;
        hasHeavyMessage &= oneMessage;
        return isLight;
    }

    /// Returns the connection's thread, as [NetworkThread#executeAfterOthers].
    public Executor networkTurns() {
        return new NetworkThread(connection.loop())::executeAfterOthers;
    }

    /// Counts the bytes of a compressed message as the reading thread decompresses it, piece by piece.
    @Override
    public void inboundUncompressedSize(long bytes) {
        if (compressed && !method.equals(PRODUCE) && !method.equals(APPEND)) {
            connection.execute(() -> change(() -> complete += bytes));
        }
    }

    @Override
    public void streamClosed(Status status) {
        endedNanos = System.nanoTime();
        change(() -> ended = true);
        beforeLogin.ifPresent(before -> {
            before.memory().close();
            connection.reset(this);
        });
    }

    private void change(Runnable step) {
        var before = heldBytes();
        step.run();
        connection.changed(heldBytes() - before);
        settleOwn().ifPresent(this::refuse);
    }

    /// @param isHeld whether flow control still holds back part of the response
    void answer(boolean isHeld, long nowNanos) {
        if (isHeld && !answerHeld) {
            heldNanos = nowNanos;
        }
        answerHeld = isHeld;
    }

    /// Whether the client has taken too long to finish a message, to finish a single-message request, or to close its
    /// side of a call that has ended.
    boolean isLate(long nowNanos, long nanosMax) {
        if (ended) {
            return nowNanos - endedNanos > nanosMax;
        }
        return (messageBegun && nowNanos - messageNanos > nanosMax)
                || (oneMessage && !sentAll && nowNanos - openedNanos > nanosMax);
    }

    /// Records that the service has completed its response. May be called from any thread.
    public void answered() {
        answeredNanos = System.nanoTime();
        answered = true;
    }

    /// Whether the client has taken too long to read the response to a single-message request, or the rest of a
    /// completed stream. Other streams have no read deadline.
    boolean readsTooSlowly(long nowNanos, long nanosMax) {
        return !ended
                && answerHeld
                && nowNanos - heldNanos > nanosMax
                && (oneMessage || (answered && nowNanos - answeredNanos > nanosMax));
    }

    boolean isEnded() {
        return ended;
    }
}
