package io.weirlog.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.Backoff;
import io.weirlog.tls.TlsContext;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes idempotent calls, trying one broker after another until one responds or the call fails permanently.
final class UnaryCalls {
    /// The timeout of one attempt if other brokers are known. It doubles after each timeout, because some requests are
    /// slow.
    private static final Backoff ATTEMPT = new Backoff(3_000, 3_072_000);

    /// A proxy has one address for several brokers, so its failure gets this many further attempts.
    private static final int PROXY_RETRIES_MAX = 2;

    private final Connections connections;

    /// The only site in which the requests are valid, if they name its ids.
    private final OptionalInt site;

    UnaryCalls(Connections connections) {
        this(connections, OptionalInt.empty());
    }

    private UnaryCalls(Connections connections, OptionalInt site) {
        this.connections = connections;
        this.site = site;
    }

    /// Returns calls that fail once the client has left this site, and that wait for no other primary.
    UnaryCalls within(int site) {
        return new UnaryCalls(connections, OptionalInt.of(site));
    }

    private Connection connection(Address address, OptionalInt requiredSite, AppendOutcome outcome) {
        var connection = connections.connection(address);
        if (requiredSite.orElse(connection.site()) != connection.site()) {
            throw WeirlogException.append(SiteFollower.left(), outcome);
        }
        return connection;
    }

    Connections connections() {
        return connections;
    }

    /// Returns the attempt timeout for a request that other brokers could also serve.
    ///
    /// @param silent the number of attempts that have timed out
    static Duration attempt(int silent) {
        return Duration.ofMillis(ATTEMPT.millis(silent));
    }

    /// @throws WeirlogException on a non-retriable error or a timeout, or if no broker is reachable
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return call(method, request, timeout, problem -> Optional.empty());
    }

    /// Makes a call that returns an error when it is repeated after a success, such as a deletion.
    ///
    /// @param doneBefore maps an error that follows a lost response to a successful result; empty if it is a real
    ///     error
    <Q, R> R call(
            MethodDescriptor<Q, R> method, Q request, Duration timeout, Function<Problem, Optional<R>> doneBefore) {
        return counted(() -> retrying(method, request, request, timeout, doneBefore));
    }

    /// @param inDoubt replaces the request once an attempt may have stored its records
    <Q, R> R write(MethodDescriptor<Q, R> method, Q request, Q inDoubt, Duration timeout) {
        return counted(() -> retrying(method, request, inDoubt, timeout, problem -> Optional.empty()));
    }

    private <R> R counted(Supplier<R> call) {
        try {
            return call.get();
        } catch (WeirlogException e) {
            connections.counters().failures.increment();
            throw e;
        }
    }

    /// Makes a call that is slow, or whose repetition would not report what the first attempt has changed.
    /// A responsive broker gets the whole timeout. Only a refusal or a failed connect leads to a retry.
    ///
    /// @throws WeirlogException also if the answer is lost, in which case the request may have taken effect
    <Q, R> R callOnce(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return counted(() -> untilAccepted(method, request, timeout));
    }

    private <Q, R> R untilAccepted(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (var attempts = 1; ; attempts++) {
            lookUp(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance(), timeout);
            try {
                return callAt(connections.any(), method, request, timeout);
            } catch (WeirlogException e) {
                if (CallFailures.mayHaveArrived(e.problem(), e)) {
                    throw e;
                }
                pauseOrThrow(e, attempts, deadlineNanos);
                connections.counters().retries.increment();
            }
        }
    }

    /// Makes a call for an operation that counts its own failure.
    <Q, R> R lookUp(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return retrying(method, request, request, timeout, problem -> Optional.empty());
    }

    private <Q, R> R retrying(
            MethodDescriptor<Q, R> method,
            Q request,
            Q inDoubt,
            Duration timeout,
            Function<Problem, Optional<R>> doneBefore) {
        var answerLost = false;
        var outcome = AppendOutcome.APPEND_OUTCOME_NOT_APPENDED;
        var explained = Optional.<WeirlogException>empty();
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        var unreached = 0;
        var silent = 0;
        var requiredSite = site;
        for (var attempts = 1; ; attempts++) {
            connections.counters().retries.add(attempts == 1 ? 0 : 1);
            var address = connections.any();
            var channel = connection(address, requiredSite, outcome);
            var remainingNanos = deadlineNanos - System.nanoTime();
            var attemptNanos = connections.brokerCount() > 1
                    ? Math.min(remainingNanos, attempt(silent).toNanos())
                    : remainingNanos;
            try {
                var options = Connection.AT_ANY_BROKER.withDeadline(
                        options(attemptNanos).getDeadline());
                var sent = outcome == AppendOutcome.APPEND_OUTCOME_UNKNOWN ? inDoubt : request;
                var answer = ClientCalls.blockingUnaryCall(channel, method, options, sent);
                connections.reached(address);
                return answer;
            } catch (StatusRuntimeException e) {
                var failure = CallFailures.of(method, address, timeout, e);
                if (CallFailures.writesRecords(method)) {
                    // One unknown attempt makes the whole call unknown, whichever error is thrown.
                    if (outcome != AppendOutcome.APPEND_OUTCOME_UNKNOWN) {
                        outcome = CallFailures.outcome(failure.problem(), e);
                    }
                    if (outcome == AppendOutcome.APPEND_OUTCOME_UNKNOWN) {
                        // Only this site can recognize a repetition.
                        requiredSite = OptionalInt.of(channel.site());
                    }
                    failure.outcome(outcome);
                    explained.orElse(failure).outcome(outcome);
                }
                var done = answerLost ? doneBefore.apply(failure.problem()) : Optional.<R>empty();
                if (done.isPresent()) {
                    return done.get();
                }
                answerLost |= CallFailures.mayHaveArrived(failure.problem(), e);
                connections.failed(address, channel, failure.problem());
                if (RetryPolicy.isConnectionLoss(failure.problem())) {
                    if (!CallFailures.isLocal(e) && ++unreached >= unreachedMax(e)) {
                        throw failure;
                    }
                } else {
                    // Reset the count, or repeated tries of one stopped broker would count as all brokers being down.
                    unreached = 0;
                    if (isSilence(failure.problem()) || CallFailures.isTimedOutWrite(method, failure.problem())) {
                        connections.silent(address);
                        if (attemptNanos < remainingNanos) {
                            silent++;
                            continue;
                        }
                        if (explained.isPresent()) {
                            // The deadline cut this attempt short, so the earlier error is more informative.
                            throw explained.get();
                        }
                    }
                    explained = Optional.of(failure);
                    pauseOrThrow(failure, attempts, deadlineNanos);
                }
            }
        }
    }

    /// Returns the number of lost connections at which a call gives up.
    private int unreachedMax(StatusRuntimeException last) {
        return connections.brokerCount() + (WeirlogException.isFromProxy(last) ? PROXY_RETRIES_MAX : 0);
    }

    /// Makes a server-streaming call, and passes on the responses in order. It fails over only before the first
    /// response.
    ///
    /// @throws WeirlogException if no broker can be reached, the answer breaks off, or time is up
    <Q, R> void stream(MethodDescriptor<Q, R> method, Q request, Duration timeout, Consumer<R> parts) {
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        // Find a responsive broker first, because a hanging one would use up the whole timeout. This also renews an
        // expired login.
        call(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance(), timeout);
        for (var unreached = 1; ; unreached++) {
            var address = connections.any();
            var channel = connections.channel(address);
            var begun = false;
            try {
                var answers = ClientCalls.blockingServerStreamingCall(
                        channel, method, options(deadlineNanos - System.nanoTime()), request);
                while (answers.hasNext()) {
                    begun = true;
                    parts.accept(answers.next());
                }
                connections.reached(address);
                return;
            } catch (StatusRuntimeException e) {
                var failure = CallFailures.of(method, address, timeout, e);
                if (!begun && ClientLogin.isMissing(failure.problem())) {
                    pauseOrThrow(failure, unreached, deadlineNanos);
                    continue;
                }
                connections.failed(address, channel, failure.problem());
                var isGone = RetryPolicy.isConnectionLoss(failure.problem())
                        || RetryPolicy.isOutOfService(failure.problem());
                if (begun || !isGone || unreached >= unreachedMax(e)) {
                    throw failure;
                }
            }
        }
    }

    /// Asks this one broker, once.
    ///
    /// @throws WeirlogException if it does not answer
    <Q, R> R callAt(Address address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        if (!connections.mayUse(address)) {
            throw WeirlogException.local(
                    Status.Code.UNAVAILABLE,
                    ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "this client does not use " + address);
        }
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        var renewed = false;
        for (var attempts = 1; ; attempts++) {
            try {
                return callOnceAt(
                        address,
                        method,
                        request,
                        attempts == 1 ? timeout : Duration.ofNanos(deadlineNanos - System.nanoTime()));
            } catch (WeirlogException e) {
                if (ClientLogin.isMissing(e.problem())) {
                    pauseOrThrow(e, attempts, deadlineNanos);
                } else if (!renewed && (isLoginExpired(e.problem()) || TlsContext.needsJdk(e))) {
                    renewed = true;
                } else {
                    throw e;
                }
            }
        }
    }

    /// Returns whether the broker no longer knows the login, as after a restart. The call had no effect, and the next
    /// one logs in again.
    private static boolean isLoginExpired(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_LOGIN_EXPIRED;
    }

    private <Q, R> R callOnceAt(Address address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        var channel = connection(address, site, AppendOutcome.APPEND_OUTCOME_NOT_APPENDED);
        try {
            return ClientCalls.blockingUnaryCall(channel, method, options(timeout.toNanos()), request);
        } catch (StatusRuntimeException e) {
            var failure = CallFailures.of(method, address, timeout, e);
            connections.failed(address, channel, failure.problem());
            throw failure;
        }
    }

    /// Returns all pages of a listing. Its messages must have the fields `page_token` and `next_page_token`.
    ///
    /// @param timeout applies to each page
    @SuppressWarnings("unchecked") // A message's builder builds a message of the same class.
    <Q extends Message, R extends Message> List<R> pages(MethodDescriptor<Q, R> method, Q first, Duration timeout) {
        var tokenField = first.getDescriptorForType().findFieldByName("page_token");
        var pages = new ArrayList<R>();
        var token = first.getField(tokenField);
        do {
            var page = call(
                    method, (Q) first.toBuilder().setField(tokenField, token).build(), timeout);
            pages.add(page);
            token = page.getField(page.getDescriptorForType().findFieldByName("next_page_token"));
        } while (!token.equals(""));
        return pages;
    }

    /// Calls the given broker, or any broker if none is given.
    <Q, R> R callAtOrAny(Optional<Address> address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return address.isPresent() ? callAt(address.get(), method, request, timeout) : call(method, request, timeout);
    }

    private void pauseOrThrow(WeirlogException failure, int attempts, long deadlineNanos) {
        var decision = RetryPolicy.DEFAULT.repeatable(
                site.isPresent() ? failure.problem() : connections.sites().advised(failure.problem()),
                attempts,
                TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()),
                ThreadLocalRandom.current().nextDouble());
        if (!(decision instanceof RetryPolicy.Retry retry) || isAnswer(failure.problem())) {
            throw failure;
        }
        try {
            connections.pause(retry.delayMillis());
        } catch (InterruptedException e) {
            throw WeirlogException.interrupted("waiting to try again", e);
        }
    }

    /// Whether the broker gave no answer: it may hang.
    static boolean isSilence(Problem problem) {
        return problem.getCode() == Status.Code.DEADLINE_EXCEEDED.value();
    }

    /// Returns whether the topic or partition is unknown, which is a final answer rather than a transient error.
    static boolean isAnswer(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC
                || problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PARTITION;
    }

    /// Asks one broker once; `done` is called on a network thread, with the answer or the problem.
    <Q, R> void ask(MethodDescriptor<Q, R> method, Q request, Duration timeout, Done<R> done) {
        var address = connections.any();
        var channel = connections.channel(address);
        var call = channel.newCall(method, options(timeout.toNanos()));
        ClientCalls.asyncUnaryCall(call, request, new Answer<>(connections, address, channel, done));
    }

    private static CallOptions options(long timeoutNanos) {
        return CallOptions.DEFAULT.withDeadlineAfter(Math.max(timeoutNanos, 1), TimeUnit.NANOSECONDS);
    }

    /// Receives the result of an asynchronous call. Exactly one method is called, once.
    interface Done<R> {
        void answered(R answer);

        void failed(Problem problem);
    }

    private static final class Answer<R> implements StreamObserver<R> {
        private final Connections connections;
        private final Address address;
        private final ManagedChannel channel;
        private final Done<R> done;
        private @Nullable R answer;

        Answer(Connections connections, Address address, ManagedChannel channel, Done<R> done) {
            this.connections = connections;
            this.address = address;
            this.channel = channel;
            this.done = done;
        }

        @Override
        public void onNext(R message) {
            answer = message;
        }

        @Override
        public void onError(Throwable failure) {
            var problem = WeirlogException.explain("cannot reach " + address, failure);
            connections.failed(address, channel, problem);
            if (isSilence(problem)) {
                connections.silent(address);
            }
            done.failed(connections.sites().advised(problem));
        }

        @Override
        public void onCompleted() {
            connections.reached(address);
            if (answer == null) {
                done.failed(
                        WeirlogException.explain(address + " gave no answer", Status.INTERNAL.asRuntimeException()));
            } else {
                done.answered(answer);
            }
        }
    }
}
