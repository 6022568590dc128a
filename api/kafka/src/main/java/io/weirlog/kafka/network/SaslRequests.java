package io.weirlog.kafka.network;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.auth.SaslExchange.MalformedLoginException;
import io.weirlog.kafka.auth.SaslMechanism;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.security.LoginRefused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Logs clients in, and again before their login expires (KIP-43, KIP-152, KIP-368).
public final class SaslRequests {
    /// A refusal takes its time, so that a connection tries few passwords.
    private static final int REFUSAL_MILLIS = 200;

    private final Authorizer guard;

    /// @param guard records refusals
    public SaslRequests(Authorizer guard) {
        this.guard = guard;
    }

    public List<ServedApi<?>> rows() {
        return List.of(
                ServedApi.of(ApiKeys.SASL_HANDSHAKE, 0, 1, SaslHandshakeRequestData.class, SaslRequests::handshake),
                ServedApi.of(ApiKeys.SASL_AUTHENTICATE, 0, 2, SaslAuthenticateRequestData.class, this::authenticate));
    }

    private static CompletableFuture<Reply> handshake(SaslHandshakeRequestData request, RequestContext context) {
        var session = context.connection().login();
        var mechanism = SaslMechanism.find(request.mechanism(), session.tls());
        mechanism.ifPresent(found -> session.begin(found, context.version() == 0));
        var error = mechanism.isPresent() ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM;
        return Reply.now(new SaslHandshakeResponseData()
                .setErrorCode(error.code())
                .setMechanisms(SaslMechanism.offered(session.tls()).stream()
                        .map(SaslMechanism::wireName)
                        .toList()));
    }

    private CompletableFuture<Reply> authenticate(SaslAuthenticateRequestData request, RequestContext context) {
        var session = context.connection().login();
        var underWay = session.underWay()
                .orElseThrow(() -> Errors.ILLEGAL_SASL_STATE.exception("a login begins with a SaslHandshake"));
        try {
            var step = underWay.exchange().answer(request.authBytes());
            var answer = new SaslAuthenticateResponseData()
                    .setAuthBytes(step.message().toByteArray());
            step.proof().ifPresent(proof -> answer.setSessionLifetimeMs(session.proved(underWay, proof)));
            return Reply.now(answer);
        } catch (MalformedLoginException e) {
            return refused(e);
        } catch (LoginRefused e) {
            guard.refused(context.client(), e);
            return switch (e.why()) {
                case CREDENTIALS -> refused(e);
                // Clients take an error for final, and connect again without one.
                case OVERLOADED -> late(new Reply.End("it could not log in: " + e.getMessage()));
            };
        }
    }

    private static CompletableFuture<Reply> refused(Exception cause) {
        return late(new Reply.Farewell(
                new SaslAuthenticateResponseData()
                        .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(cause.getMessage()),
                "it could not log in: " + cause.getMessage()));
    }

    private static CompletableFuture<Reply> late(Reply reply) {
        return new CompletableFuture<Reply>().completeOnTimeout(reply, REFUSAL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
