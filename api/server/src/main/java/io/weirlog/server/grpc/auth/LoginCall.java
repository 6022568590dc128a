package io.weirlog.server.grpc.auth;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.Authenticator.ScramExchange;
import io.weirlog.server.security.Authenticator.ScramProof;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.LoginRefused;
import io.weirlog.server.security.SessionTokens.Form;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// One call of `AccessService.Login`. Runs a SCRAM exchange and issues a token for later calls.
public final class LoginCall implements StreamObserver<LoginRequest> {
    private static final long SECONDS_MAX = 30;

    private final BrokerAuthenticator authenticator;
    private final StreamObserver<LoginResponse> answers;
    private final Authorizer authorizer;
    private final RequestOrigin origin;
    private final int featureLevel;
    private final Function<ScramProof, CompletableFuture<?>> keys;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private Optional<Begun> begun = Optional.empty();
    /// Whether the exchange is complete, so that the call only waits for its token.
    private boolean proved;

    /// @param users the access image from before the exchange
    private record Begun(ScramExchange exchange, AccessImage users, Form form) {}

    /// @param authorizer records the login or its refusal
    /// @param keys tries to give the password a session key; its future never fails
    public LoginCall(
            BrokerAuthenticator authenticator,
            StreamObserver<LoginResponse> answers,
            Authorizer authorizer,
            RequestOrigin origin,
            int featureLevel,
            Function<ScramProof, CompletableFuture<?>> keys) {
        this.keys = keys;
        this.authorizer = authorizer;
        this.origin = origin;
        this.featureLevel = featureLevel;
        this.authenticator = authenticator;
        this.answers = answers;
        var _ = over.orTimeout(SECONDS_MAX, TimeUnit.SECONDS).whenComplete((_, late) -> {
            if (late != null) {
                tell(ServerProblems.tooSlow(SECONDS_MAX, 1));
            }
        });
    }

    @Override
    public synchronized void onNext(LoginRequest request) {
        if (over.isDone() || proved) {
            return;
        }
        try {
            if (begun.isEmpty()) {
                var users = authenticator.users();
                begun = Optional.of(
                        new Begun(authenticator.scram(mechanism(request.getMechanism())), users, form(request)));
            }
            var exchange = begun.get().exchange();
            var answer = LoginResponse.newBuilder()
                    .setMessage(ByteString.copyFrom(
                            exchange.answer(request.getMessage().toByteArray())));
            if (exchange.proof().isEmpty()) {
                answers.onNext(answer.build());
                return;
            }
            proved = true;
            var _ = keys.apply(exchange.proof().orElseThrow()).thenRun(() -> issue(exchange, answer));
        } catch (LoginRefused refused) {
            refuse(refused);
        }
    }

    private synchronized void issue(ScramExchange exchange, LoginResponse.Builder answer) {
        try {
            var session = authenticator
                    .sessions()
                    .begin(
                            exchange.proof().orElseThrow(),
                            begun.orElseThrow().users(),
                            begun.orElseThrow().form());
            var millis = session.expiresAt().toEpochMilli();
            if (over.complete(null)) {
                var user = exchange.done().orElseThrow().user();
                origin.connection().ifPresent(connection -> connection.provedPassword(user.name()));
                authorizer.loggedIn(origin.client().provedToBe(user));
                answers.onNext(answer.setToken(session.token())
                        .setExpireTime(ProtoTimes.timestamp(millis))
                        .build());
                answers.onCompleted();
            }
        } catch (LoginRefused refused) {
            refuse(refused);
        }
    }

    private Form form(LoginRequest first) {
        if (!Feature.OPAQUE_SESSIONS.isIn(featureLevel)) {
            return Form.LEVEL_6;
        }
        if (!first.hasProvesPassword()) {
            return Form.LOCAL_PROOF;
        }
        return first.getProvesPassword() ? Form.PROOF : Form.SESSION;
    }

    private void refuse(LoginRefused refused) {
        authorizer.refused(origin.client(), refused);
        fail(AccessProblems.problem(refused));
    }

    private static ScramMechanism mechanism(PasswordMechanism mechanism) throws LoginRefused {
        return switch (mechanism) {
            case PASSWORD_MECHANISM_SCRAM_SHA_256 -> ScramMechanism.SCRAM_SHA_256;
            case PASSWORD_MECHANISM_SCRAM_SHA_512 -> ScramMechanism.SCRAM_SHA_512;
            case PASSWORD_MECHANISM_UNSPECIFIED, UNRECOGNIZED ->
                throw new LoginRefused("the first request names no mechanism: SCRAM_SHA_256 or SCRAM_SHA_512");
        };
    }

    private void fail(Problem problem) {
        if (over.complete(null)) {
            tell(problem);
        }
    }

    private synchronized void tell(Problem problem) {
        answers.onError(Problems.toStatus(problem));
    }

    @Override
    public void onError(Throwable cancelled) {
        over.complete(null);
    }

    @Override
    public synchronized void onCompleted() {
        if (!proved) {
            fail(ServerProblems.invalidRequest("the exchange ended before its final message"));
        }
    }
}
