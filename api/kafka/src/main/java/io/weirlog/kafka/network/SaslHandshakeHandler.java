package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.SaslMechanism;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslHandshakeResponse;

/// Starts a login with the mechanism that the client names (KIP-43), or a new one before the old expires (KIP-368).
public final class SaslHandshakeHandler extends ApiHandler<SaslHandshakeRequestData, SaslHandshakeResponseData> {
    public SaslHandshakeHandler() {
        super(ApiKeys.SASL_HANDSHAKE, 0, 1, (data, _) -> new SaslHandshakeResponse(data));
    }

    @Override
    protected CompletableFuture<Reply> handle(SaslHandshakeRequestData request, RequestContext context) {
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
}
