package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.SaslExchange.MalformedLoginException;
import io.weirlog.server.security.LoginRefused;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;

/// Exchanges the messages of a login (KIP-152).
public final class SaslAuthenticateHandler
        extends ApiHandler<SaslAuthenticateRequestData, SaslAuthenticateResponseData> {
    /// Refusals are delayed by this time to slow down password guessing.
    private static final int REFUSAL_MILLIS = 200;

    public SaslAuthenticateHandler() {
        super(ApiKeys.SASL_AUTHENTICATE, 0, 2, (data, _) -> new SaslAuthenticateResponse(data));
    }

    @Override
    protected CompletableFuture<Reply> handle(SaslAuthenticateRequestData request, RequestContext context) {
        var session = context.connection().login();
        var inFlight = session.inFlight()
                .orElseThrow(() -> Errors.ILLEGAL_SASL_STATE.exception("a login begins with a SaslHandshake"));
        try {
            var step = inFlight.exchange().answer(request.authBytes());
            var answer = new SaslAuthenticateResponseData()
                    .setAuthBytes(step.message().toByteArray());
            step.proof().ifPresent(proof -> {
                answer.setSessionLifetimeMs(session.proved(inFlight, proof));
                var client = context.client().provedToBe(proof.login().user());
                context.connection().authorizer().loggedIn(client);
            });
            boolean silent = inFlight.bare()
                    && step.proof().isPresent()
                    && !inFlight.exchange().answersLastMessage();
            return silent ? CompletableFuture.completedFuture(new Reply.None()) : Reply.now(answer);
        } catch (MalformedLoginException e) {
            return refused(e);
        } catch (LoginRefused e) {
            context.connection().authorizer().refused(context.client(), e);
            return switch (e.why()) {
                case CREDENTIALS -> refused(e);
                // Clients treat an error response as fatal, but reconnect after a plain disconnect.
                case OVERLOADED -> late(new Reply.Disconnect("it could not log in: " + e.getMessage()));
            };
        }
    }

    private static CompletableFuture<Reply> refused(Exception cause) {
        return late(new Reply.LastBody(
                new SaslAuthenticateResponseData()
                        .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(cause.getMessage()),
                "it could not log in: " + cause.getMessage()));
    }

    private static CompletableFuture<Reply> late(Reply reply) {
        return new CompletableFuture<Reply>().completeOnTimeout(reply, REFUSAL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
