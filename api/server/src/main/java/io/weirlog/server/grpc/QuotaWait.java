package io.weirlog.server.grpc;

import io.grpc.Context;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.network.InboundRequest;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Turn;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Bounds the time and the memory of a gRPC call that waits for its quota.
public final class QuotaWait implements OpenStreams.OpenStream {
    /// A call that would wait longer is refused with a retry delay instead of being kept open.
    static final Duration WAIT_MAX = Duration.ofMinutes(1);
    /// Limits the waiting calls, because each counts against its address's limit, which other users may share.
    static final int CALLS_PER_ACCOUNT_MAX = 1_000;

    private static final int CALL_BYTES = 4 * 1024;

    private final Turn turn;
    /// The wait times out after this many heartbeats. One is added because the first may come at once.
    private long heartbeatsLeft = WAIT_MAX.dividedBy(OpenStreams.HEARTBEAT_INTERVAL) + 1;

    private QuotaWait(Turn turn) {
        this.turn = turn;
    }

    /// Waits until the quota allows a unary call. The result fails with a [ProblemException] if the call must not wait,
    /// and is cancelled with the call.
    ///
    /// @param messageBytes the size of the request that the call holds while it waits
    /// @param context the call's context
    public static CompletableFuture<Void> await(Turn turn, long messageBytes, Context context, OpenStreams streams) {
        var granted = turn.granted();
        var origin = RequestOrigin.KEY.get(context);
        var wait = new QuotaWait(turn);
        if (!origin.mayWait()
                || turn.expectedWait().compareTo(WAIT_MAX) > 0
                || turn.ahead() >= CALLS_PER_ACCOUNT_MAX
                || !hold(turn, CALL_BYTES + messageBytes, context)) {
            wait.fail(refusal(turn));
            return granted;
        }
        // The quota explains the delay, so the call need not be reported as slow.
        origin.told();
        Context.CancellationListener cancelled = _ -> turn.withdraw();
        context.addListener(cancelled, Runnable::run);
        streams.opened(wait);
        var _ = granted.whenComplete((_, _) -> {
            streams.closed(wait);
            context.removeListener(cancelled);
        });
        return granted;
    }

    /// While a call waits for its quota, charges its message and transport buffers to the client instead of the memory
    /// that all requests share. Returns false if the message does not fit. If the buffers do not fit, the transport
    /// ends the call.
    public static boolean hold(Turn turn, long messageBytes, Context context) {
        if (!turn.memory().add(messageBytes)) {
            return false;
        }
        Optional.ofNullable(InboundRequest.KEY.get(context)).ifPresent(request -> request.park(turn));
        return true;
    }

    /// Returns the quota error, which includes the retry delay.
    public static Problem refusal(Turn turn) {
        return ServerProblems.quotaExceeded(turn.quota(), turn.expectedWait());
    }

    private void fail(Problem problem) {
        turn.granted().completeExceptionally(new ProblemException(problem));
    }

    /// Times the wait out. It may last longer than was expected if the quota is lowered meanwhile.
    @Override
    public void heartbeat() {
        if (--heartbeatsLeft == 0) {
            fail(refusal(turn));
        }
    }

    /// Fails the wait, because a stopping node waits for all calls to end.
    @Override
    public void drain(Duration grace) {
        fail(ServerProblems.shuttingDown());
    }
}
