package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.wire.ScramKeys;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One call of `AccessService.Login`.
final class LoginExchange implements ClientResponseObserver<LoginRequest, LoginResponse> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The minimum time before a login is renewed, so that clock skew cannot cause a login for every call. The broker
    /// reports a login that expires earlier.
    private static final Duration RENEWAL_MIN = Duration.ofMinutes(1);

    private final PasswordMechanism mechanism;
    private final boolean provesPassword;
    private final ScramExchange scram;
    private final CompletableFuture<Session> session = new CompletableFuture<>();
    private Optional<ClientCallStreamObserver<LoginRequest>> requests = Optional.empty();
    private boolean challenged;

    /// @param renewNanos when to log in again
    record Session(String token, long renewNanos) {
        boolean isOld() {
            return System.nanoTime() - renewNanos >= 0;
        }
    }

    /// @param provesPassword whether the token may change the user's credentials
    LoginExchange(PasswordMechanism mechanism, String user, ScramPassword password, boolean provesPassword) {
        this.provesPassword = provesPassword;
        this.mechanism = mechanism;
        this.scram = new ScramExchange(ScramKeys.of(mechanism), user, password);
    }

    CompletableFuture<Session> begin(Channel channel) {
        var options = CallOptions.DEFAULT
                .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                // Run the callbacks off the network threads, because computing the SCRAM proof is slow.
                .withExecutor(session.defaultExecutor());
        ClientCalls.asyncBidiStreamingCall(channel.newCall(AccessServiceGrpc.getLoginMethod(), options), this)
                .onNext(LoginRequest.newBuilder()
                        .setMechanism(mechanism)
                        .setProvesPassword(provesPassword)
                        .setMessage(ByteString.copyFrom(scram.first()))
                        .build());
        return session;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<LoginRequest> stream) {
        requests = Optional.of(stream);
    }

    @Override
    public void onNext(LoginResponse response) {
        var message = response.getMessage().toByteArray();
        if (!challenged) {
            challenged = true;
            answer(message);
        } else if (scram.isProvedBy(message)) {
            var lifetime =
                    Duration.ofSeconds(response.getExpireTime().getSeconds()).minusMillis(System.currentTimeMillis());
            var renewal = lifetime.dividedBy(2);
            session.complete(new Session(
                    response.getToken(),
                    System.nanoTime() + (renewal.compareTo(RENEWAL_MIN) < 0 ? RENEWAL_MIN : renewal).toNanos()));
        } else {
            fail("the broker does not know the user: it may belong to another cluster");
        }
    }

    private void answer(byte[] challenge) {
        try {
            var proof = scram.last(challenge);
            requests.ifPresent(stream -> stream.onNext(LoginRequest.newBuilder()
                    .setMessage(ByteString.copyFrom(proof))
                    .build()));
        } catch (IllegalArgumentException e) {
            fail("login: " + e.getMessage());
        }
    }

    private void fail(String why) {
        session.completeExceptionally(
                Status.UNAUTHENTICATED.withDescription(why).asRuntimeException());
        requests.ifPresent(stream -> stream.cancel(why, null));
    }

    @Override
    public void onError(Throwable failure) {
        // Report a login timeout as UNAVAILABLE, so that the waiting call can try another broker.
        session.completeExceptionally(
                Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
                        ? Status.UNAVAILABLE
                                .withDescription("no answer to the login within " + TIMEOUT.toSeconds() + " s")
                                .asRuntimeException()
                        : failure);
    }

    @Override
    public void onCompleted() {
        fail("the broker has ended the login without a result");
    }
}
