package io.weirlog.server.network;

import com.google.common.primitives.Ints;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Ends `Write`, `Put`, `Take` and `Settle` with `UNAVAILABLE` if and only if the same request should be repeated
/// (ADR 189). It applies at the client port alone, so HTTP and other brokers get the original codes.
public final class RepeatRule implements ServerInterceptor {
    private static final String PUT = QueueServiceGrpc.getPutMethod().getFullMethodName();
    static final Set<String> METHODS = Set.of(
            TransactionServiceGrpc.getWriteMethod().getFullMethodName(),
            PUT,
            QueueServiceGrpc.getTakeMethod().getFullMethodName(),
            QueueServiceGrpc.getSettleMethod().getFullMethodName());

    private static final Metadata.Key<String> EARLIER_ATTEMPTS =
            Metadata.Key.of("grpc-previous-rpc-attempts", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> PROXY_ATTEMPT =
            Metadata.Key.of("x-envoy-attempt-count", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);
    /// gRPC makes at most five attempts, and its random backoff can use them up before a failover has ended.
    private static final List<Long> PAUSES_MILLIS = List.of(100L, 1_000L, 4_000L, 15_000L);

    /// Returns the problem with the code that the client gets.
    ///
    /// @param mayLackId whether the broker may have begun a request without a `request_id`
    static Problem decide(String method, Problem problem, boolean mayLackId) {
        var code = Status.fromCodeValue(problem.getCode()).getCode();
        boolean isTransient = code == Status.Code.UNAVAILABLE
                || problem.hasRetryDelay()
                || problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER
                || problem.getReason() == ErrorReason.ERROR_REASON_TIMED_OUT;
        if (!isTransient || !METHODS.contains(method)) {
            return problem;
        }
        // The libraries take these two codes for a refusal, so the outcome must now say it.
        boolean isRefusal = code == Status.Code.RESOURCE_EXHAUSTED || code == Status.Code.FAILED_PRECONDITION;
        var outcome = problem.getMetadataOrDefault(Problems.OUTCOME_KEY, isRefusal ? "NOT_APPENDED" : "UNKNOWN");
        var decided = problem.toBuilder().putMetadata(Problems.OUTCOME_KEY, outcome);
        return mayLackId && method.equals(PUT) && outcome.equals("UNKNOWN")
                ? decided.setCode(Status.Code.UNKNOWN.value())
                        .clearRetryDelay()
                        .setMessage("the records may be stored, and only a Put with a request_id is safe to repeat: "
                                + problem.getMessage())
                        .build()
                : decided.setCode(Status.Code.UNAVAILABLE.value()).build();
    }

    /// Returns the pause before gRPC's next attempt. If the retry delay outlasts the deadline, it returns gRPC's word
    /// for "do not retry", so that the program sees the cause instead of `DEADLINE_EXCEEDED`.
    static long pushbackMillis(Problem problem, int earlierAttempts, long millisLeft) {
        long pause = PAUSES_MILLIS.get(Math.clamp(earlierAttempts, 0, PAUSES_MILLIS.size() - 1));
        long millis = Math.max(ProtoTimes.millis(problem.getRetryDelay()), Math.min(pause, millisLeft / 2));
        return millis < millisLeft ? millis : -1;
    }

    /// A service mesh repeats calls unknown to their client. If the repetition's ticket were refused, the client would
    /// store the records again (ADR 194).
    @SuppressWarnings("unchecked") // Each case returns the type that it has matched.
    private static <Q> Q inDoubt(Q request) {
        if (request instanceof PutRequest put && !put.getTicket().isEmpty()) {
            return (Q) put.toBuilder().setInDoubt(true).build();
        }
        return request instanceof WriteRequest write && !write.getTicket().isEmpty()
                ? (Q) write.toBuilder().setInDoubt(true).build()
                : request;
    }

    private static int number(Metadata headers, Metadata.Key<String> key) {
        return Objects.requireNonNullElse(Ints.tryParse(String.valueOf(headers.get(key))), 0);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var method = call.getMethodDescriptor().getFullMethodName();
        if (!METHODS.contains(method)) {
            return next.startCall(call, headers);
        }
        var deadline = Context.current().getDeadline();
        int earlier = number(headers, EARLIER_ATTEMPTS);
        boolean isRepeated = earlier > 0 || number(headers, PROXY_ATTEMPT) > 1;
        var lacksId = new AtomicBoolean();
        var deciding = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                var problem = status.isOk()
                        ? Problem.getDefaultInstance()
                        : decide(method, Problems.fromThrowable(status.asException(trailers)), lacksId.get());
                if (problem.getCode() == status.getCode().value() && status.getCode() != Status.Code.UNAVAILABLE) {
                    super.close(status, trailers);
                    return;
                }
                var error = Problems.toStatus(problem);
                var details = Objects.requireNonNull(error.getTrailers());
                // Java's gRPC retries any code that comes with a pushback.
                if (error.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                    long left = deadline == null ? Integer.MAX_VALUE : deadline.timeRemaining(TimeUnit.MILLISECONDS);
                    details.put(PUSHBACK, Long.toString(pushbackMillis(problem, earlier, left)));
                }
                super.close(error.getStatus(), details);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(deciding, headers)) {
            @Override
            public void onMessage(Q request) {
                lacksId.set(request instanceof PutRequest put && !put.hasRequestId());
                super.onMessage(isRepeated ? inDoubt(request) : request);
            }
        };
    }
}
