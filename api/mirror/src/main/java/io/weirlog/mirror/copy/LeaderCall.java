package io.weirlog.mirror.copy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// A stream to one broker. It hands the responses from the network thread to the loop, and notices silence.
///
/// The loop never stops taking responses. An unread stream would fill the window of its connection, and so block the
/// calls that copy the schemas.
final class LeaderCall<Q, R> {
    /// The name of the streams in the brokers' logs and quotas.
    static final String CLIENT_ID = "weirlog-mirror";

    /// The most responses that wait for the loop.
    private static final int AHEAD = 512;
    /// A healthy stream can be silent for two heartbeat intervals of 5 s.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private static final Duration DRAINING_MAX = Duration.ofSeconds(3);

    private final String address;
    private final ClientCall<Q, R> call;
    private final Consumer<R> onResponse;
    private final Consumer<Problem> onEnd;
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean isEnded;
    private boolean isDraining;
    private long drainingSinceNanos;
    private int taken;

    /// @param onResponse owns the response
    /// @param onEnd runs once at most, and not after [#cancel]
    LeaderCall(
            Site site,
            String address,
            MethodDescriptor<Q, R> method,
            Executor turns,
            Consumer<R> onResponse,
            Consumer<Problem> onEnd) {
        this.address = address;
        this.onResponse = onResponse;
        this.onEnd = onEnd;
        call = site.at(address).newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(new Arrivals()));
        call.start(new Responses(turns), new Metadata());
        call.request(AHEAD);
    }

    /// Copies the request's bytes before it returns, if the broker has answered before.
    void send(Q request) {
        if (!isEnded) {
            call.sendMessage(request);
        }
    }

    /// Gives a stopping broker a moment to send its last answers and to end the stream. That end also tells the client
    /// to avoid the broker.
    void drain() {
        isDraining = true;
        drainingSinceNanos = System.nanoTime();
    }

    boolean isDraining() {
        return isDraining;
    }

    void tick() {
        long nowNanos = System.nanoTime();
        if (isDraining && nowNanos - drainingSinceNanos > DRAINING_MAX.toNanos()) {
            fail(ServerProblems.shuttingDown());
        } else if (nowNanos - heardNanos > SILENCE_MAX.toNanos()) {
            timeOut("has been silent for " + SILENCE_MAX.toSeconds() + " s");
        }
    }

    void timeOut(String predicate) {
        fail(ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, address + " " + predicate));
    }

    private void fail(Problem problem) {
        if (!isEnded) {
            cancel();
            onEnd.accept(problem);
        }
    }

    void cancel() {
        isEnded = true;
        call.cancel("the mirror has left the stream", null);
    }

    private void take(R response) {
        if (isEnded) {
            discard(response);
            return;
        }
        if (++taken == AHEAD / 4) {
            call.request(taken);
            taken = 0;
        }
        onResponse.accept(response);
    }

    private void discard(R response) {
        if (response instanceof Framed<?> framed) {
            framed.close();
        }
    }

    private Problem explain(Status status, Metadata trailers) {
        var problem = Problems.fromThrowable(status.asRuntimeException(trailers));
        return problem.getReason() != ErrorReason.ERROR_REASON_UNSPECIFIED
                ? problem
                : ServerProblems.unavailable(
                        problem.getReason(),
                        "the stream to " + address + " has ended: "
                                + (problem.getMessage().isEmpty() ? status.getCode() : problem.getMessage()));
    }

    private final class Responses extends ClientCall.Listener<R> {
        private final Executor turns;

        Responses(Executor turns) {
            this.turns = turns;
        }

        @Override
        public void onMessage(R response) {
            heardNanos = System.nanoTime();
            if (isEnded) {
                discard(response);
            } else {
                turns.execute(() -> take(response));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            turns.execute(() -> fail(explain(status, trailers)));
        }
    }

    /// On a slow link, a whole message may take longer than any timeout.
    private final class Arrivals extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    heardNanos = System.nanoTime();
                }
            };
        }
    }
}
