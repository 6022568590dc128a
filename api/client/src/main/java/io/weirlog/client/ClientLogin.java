package io.weirlog.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.Problem;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Authenticates a client's calls.
///
/// @param perChannel creates the interceptor that adds credentials to one connection's calls
record ClientLogin(Supplier<ClientInterceptor> perChannel) {
    static final Metadata.Key<String> HEADER = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// The metadata key of a call that was not sent because the token function failed.
    static final String MISSING_KEY = "token_missing";

    private static final String NO_TOKEN = "there is no token to send";

    /// Returns whether the token function has failed. A status from a broker never has a cause.
    static boolean isMissing(Throwable failure) {
        var status = Status.fromThrowable(failure);
        return status.getCause() != null && NO_TOKEN.equals(status.getDescription());
    }

    static boolean isMissing(Problem problem) {
        return problem.containsMetadata(MISSING_KEY);
    }

    static ClientLogin token(String token) {
        var fixed = checked(token);
        return token(() -> fixed);
    }

    /// Creates a login that gets the token from `source` for each call, because it may have been renewed.
    static ClientLogin token(Supplier<String> source) {
        return new ClientLogin(() -> new Showing(new Renewed(source)));
    }

    static ClientLogin password(String user, char[] password) {
        if (user.isEmpty() || password.length == 0) {
            throw new IllegalArgumentException("a login needs a user and a password, but the "
                    + (user.isEmpty() ? "user" : "password") + " is empty");
        }
        var own = new ScramPassword(password.clone());
        var mechanism = new AtomicReference<>(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256);
        return new ClientLogin(() -> new PasswordLogin(user, own, mechanism));
    }

    /// @throws IllegalArgumentException if the token is empty, or is not printable ASCII without spaces
    private static String checked(String token) {
        if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException("a token must be ASCII without spaces");
        }
        return token;
    }

    static Metadata headers(String token) {
        var headers = new Metadata();
        headers.put(HEADER, "Bearer " + token);
        return headers;
    }

    private record Showing(CallCredentials token) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withCallCredentials(token));
        }
    }

    private static final class Renewed extends CallCredentials {
        private final Supplier<String> source;

        Renewed(Supplier<String> source) {
            this.source = source;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            Metadata headers;
            try {
                headers = headers(checked(source.get()));
            } catch (Exception e) {
                applier.fail(Status.UNAUTHENTICATED.withDescription(NO_TOKEN).withCause(e));
                return;
            }
            applier.apply(headers);
        }
    }
}
