package io.weirlog.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.LoginResponse;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import io.weirlog.wire.ScramKeys;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/// The test broker's door. It knows one user, by one mechanism, and serves only calls with a token that it has given.
final class TestLogins extends AccessServiceGrpc.AccessServiceImplBase implements ServerInterceptor {
    private final PasswordVerifier user;
    private final ScramKeys keys;
    private final Duration lifetime;
    private final Set<String> tokens = new HashSet<>();
    private final Deque<Problem> refusals = new ArrayDeque<>();
    private final Set<String> used = new HashSet<>();
    private int logins;

    /// @param lifetime that clients are told; below zero it looks as if their clock were ahead
    TestLogins(PasswordMechanism mechanism, String password, Duration lifetime) {
        this.user = PasswordHashes.verifier(mechanism, password.toCharArray(), new byte[16], 4_096);
        this.keys = ScramKeys.of(mechanism);
        this.lifetime = lifetime;
    }

    /// The next logins are refused with these problems, in order.
    synchronized void refuse(Problem... problems) {
        refusals.addAll(Set.of(problems));
    }

    /// As a broker that has started anew does.
    synchronized void forgetAll() {
        tokens.clear();
    }

    synchronized void know(String token) {
        tokens.add(token);
    }

    /// Counts the logins that have served a program's calls. A slow machine may cause more, for watches.
    synchronized int logins() {
        return used.size();
    }

    @Override
    public synchronized <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var isOpen = isOpen(call.getMethodDescriptor());
        var shown = String.valueOf(headers.get(ClientLogin.HEADER)).replaceFirst("^Bearer ", "");
        if (isOpen || tokens.contains(shown)) {
            if (!isOpen && !Connection.isWatch(call.getMethodDescriptor())) {
                used.add(shown);
            }
            return next.startCall(call, headers);
        }
        var refused = Problems.toStatus(refusal(ErrorReason.ERROR_REASON_LOGIN_EXPIRED));
        call.close(refused.getStatus(), refused.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    static boolean isOpen(MethodDescriptor<?, ?> method) {
        return method.equals(AccessServiceGrpc.getLoginMethod()) || method.equals(ClusterGuard.HEALTH_CHECK);
    }

    static Problem refusal(ErrorReason reason) {
        return Problems.problem(Status.Code.UNAUTHENTICATED, reason, "who is it?");
    }

    @Override
    public StreamObserver<LoginRequest> login(StreamObserver<LoginResponse> answers) {
        return new StreamObserver<>() {
            private String messages = "";
            private boolean isKnown;

            @Override
            public void onNext(LoginRequest request) {
                var message = request.getMessage().toString(StandardCharsets.UTF_8);
                if (messages.isEmpty()) {
                    isKnown = request.getMechanism() == user.getMechanism();
                    var first = message.substring("n,,".length());
                    var challenge = first.replaceFirst(".*,r=", "r=") + "more,s=" + base64(user.getSalt()) + ",i="
                            + user.getIterations();
                    messages = first + "," + challenge;
                    answers.onNext(answer(challenge).build());
                } else {
                    end(message);
                }
            }

            private void end(String message) {
                synchronized (TestLogins.this) {
                    var proof = message.lastIndexOf(",p=");
                    var exchange = messages + "," + message.substring(0, proof);
                    var refused = refusals.poll();
                    if (refused == null && !(isKnown && isRight(exchange, message.substring(proof + 3)))) {
                        refused = refusal(ErrorReason.ERROR_REASON_LOGIN_REFUSED);
                    }
                    if (refused != null) {
                        answers.onError(Problems.toStatus(refused));
                        return;
                    }
                    var token = "session-" + ++logins;
                    tokens.add(token);
                    var signature = keys.hmac(user.getServerKey().toByteArray(), exchange);
                    answers.onNext(answer("v=" + base64(ByteString.copyFrom(signature)))
                            .setToken(token)
                            .setExpireTime(Timestamp.newBuilder()
                                    .setSeconds(Instant.now().plus(lifetime).getEpochSecond()))
                            .build());
                    answers.onCompleted();
                }
            }

            @Override
            public void onError(Throwable cancelled) {
                // Nothing is kept of it.
            }

            @Override
            public void onCompleted() {
                answers.onCompleted();
            }
        };
    }

    private boolean isRight(String exchange, String proof) {
        var key = Base64.getDecoder().decode(proof);
        var signature = keys.hmac(user.getStoredKey().toByteArray(), exchange);
        for (var i = 0; i < key.length; i++) {
            key[i] ^= signature[i];
        }
        return user.getStoredKey().equals(ByteString.copyFrom(keys.hash(key)));
    }

    private static LoginResponse.Builder answer(String message) {
        return LoginResponse.newBuilder().setMessage(ByteString.copyFromUtf8(message));
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
