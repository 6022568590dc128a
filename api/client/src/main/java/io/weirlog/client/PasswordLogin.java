package io.weirlog.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.common.Futures;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/// Logs in before the first call of a connection, and again when that login is about to expire or a broker refuses it.
/// Calls wait until the login completes. Thread-safe.
final class PasswordLogin implements ClientInterceptor {
    private final String user;
    private final ScramPassword password;
    private final AtomicReference<PasswordMechanism> mechanism;
    private Optional<CompletableFuture<LoginExchange.Session>> session = Optional.empty();

    /// @param mechanism the mechanism that last succeeded; users created with Kafka's tools may have only one of the
    ///     two
    PasswordLogin(String user, ScramPassword password, AtomicReference<PasswordMechanism> mechanism) {
        this.user = user;
        this.password = password;
        this.mechanism = mechanism;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        // A token that counts as the password serves only its own call, so that it is seen as rarely as possible.
        var needsProof = method.equals(AccessServiceGrpc.getChangeOwnPasswordMethod())
                || method.equals(AccessServiceGrpc.getCreateOwnTokenMethod());
        var current = needsProof ? logIn(next, true) : session(next);
        return new SimpleForwardingClientCall<Q, R>(
                next.newCall(method, options.withCallCredentials(new Shown(current)))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<R>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                                    forget(current);
                                }
                                super.onClose(status, explained(current, status, trailers));
                            }
                        },
                        headers);
            }
        };
    }

    private synchronized CompletableFuture<LoginExchange.Session> session(Channel channel) {
        var known = session.filter(login -> !login.isDone()
                || (!login.isCompletedExceptionally() && !login.join().isOld()));
        if (known.isPresent()) {
            return known.get();
        }
        var login = logIn(channel, false);
        session = Optional.of(login);
        return login;
    }

    private CompletableFuture<LoginExchange.Session> logIn(Channel channel, boolean provesPassword) {
        var usual = mechanism.get();
        return new LoginExchange(usual, user, password, provesPassword)
                .begin(channel)
                .exceptionallyCompose(failure -> {
                    if (Problems.fromThrowable(Futures.cause(failure)).getReason()
                            != ErrorReason.ERROR_REASON_LOGIN_REFUSED) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    // The error does not reveal whether the user has only the other mechanism, so try that too.
                    var other = other(usual);
                    return new LoginExchange(other, user, password, provesPassword)
                            .begin(channel)
                            .thenApply(login -> {
                                mechanism.set(other);
                                return login;
                            });
                });
    }

    private static PasswordMechanism other(PasswordMechanism mechanism) {
        return mechanism == PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256
                ? PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512
                : PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256;
    }

    private synchronized void forget(CompletableFuture<LoginExchange.Session> former) {
        if (session.equals(Optional.of(former))) {
            session = Optional.empty();
        }
    }

    /// Returns the call's trailers, or the login's if the call failed because of it. Those hold the broker's
    /// explanation.
    private static Metadata explained(
            CompletableFuture<LoginExchange.Session> login, Status status, Metadata trailers) {
        if (!login.isCompletedExceptionally()) {
            return trailers;
        }
        try {
            login.join();
            return trailers;
        } catch (CompletionException e) {
            var failure = Futures.cause(e);
            var explanation = Status.trailersFromThrowable(failure);
            return explanation != null && Status.fromThrowable(failure).getCode() == status.getCode()
                    ? explanation
                    : trailers;
        }
    }

    /// Adds the session token to a call once the login completes.
    private static final class Shown extends CallCredentials {
        private final CompletableFuture<LoginExchange.Session> session;

        Shown(CompletableFuture<LoginExchange.Session> session) {
            this.session = session;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            var unused = session.whenComplete((login, failure) -> {
                if (failure == null) {
                    applier.apply(ClientLogin.headers(login.token()));
                } else {
                    applier.fail(Status.fromThrowable(Futures.cause(failure)));
                }
            });
        }
    }
}
