package io.weirlog.kafka.network;

import com.google.common.base.Ascii;
import io.weirlog.common.SafeText;
import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.SaslMechanism;
import io.weirlog.server.LogRateLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a login with the mechanism that the client names (KIP-43), or a new one before the old expires (KIP-368).
public final class SaslHandshakeHandler extends ApiHandler<SaslHandshakeRequestData, SaslHandshakeResponseData> {
    private static final Logger LOG = LoggerFactory.getLogger(SaslHandshakeHandler.class);
    private static final int LINES_PER_MINUTE_MAX = 10;
    private static final int NAME_CHARS_MAX = 40;

    private final LogRateLimiter budget = new LogRateLimiter(LINES_PER_MINUTE_MAX, Duration.ofMinutes(1));

    public SaslHandshakeHandler() {
        super(ApiKeys.SASL_HANDSHAKE, 0, 1, (data, _) -> new SaslHandshakeResponse(data));
    }

    @Override
    protected CompletableFuture<Reply> handle(SaslHandshakeRequestData request, RequestContext context) {
        var session = context.connection().login();
        var offered = session.offered();
        var names = offered.stream().map(SaslMechanism::wireName).toList();
        var answer = new SaslHandshakeResponseData().setMechanisms(names);
        int chosen = names.indexOf(request.mechanism());
        if (chosen < 0) {
            budget.take(System.nanoTime())
                    .ifPresent(leftOut -> LOG.warn(
                            "{} asks for the SASL mechanism '{}', but the listener {} offers {}; {} more refusals were not logged",
                            context.client(),
                            SafeText.of(Ascii.truncate(request.mechanism(), NAME_CHARS_MAX, "...")),
                            context.client().listener(),
                            names,
                            leftOut));
            return Reply.now(answer.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
        }
        session.begin(offered.get(chosen), context.version() == 0);
        return Reply.now(answer);
    }
}
