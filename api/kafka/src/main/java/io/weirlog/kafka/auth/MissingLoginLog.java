package io.weirlog.kafka.auth;

import io.weirlog.kafka.api.ServedApi;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports clients without a login while `auth.mode` is `observe`.
///
/// With `on` this port disconnects them before it looks at any rule. The gates alone would miss a client that a rule
/// for everybody allows, or that only asks for lists.
public final class MissingLoginLog {
    private static final Logger LOG = LoggerFactory.getLogger(MissingLoginLog.class);
    private static final int LINES_PER_MINUTE_MAX = 10;

    private final Authorizer guard;
    private final LogRateLimiter budget = new LogRateLimiter(LINES_PER_MINUTE_MAX, Duration.ofMinutes(1));

    public MissingLoginLog(Authorizer guard) {
        this.guard = guard;
    }

    /// The same API, which also reports these clients.
    public <Q extends ApiMessage> ServedApi<Q> before(ServedApi<Q> api) {
        if (LoginSession.BEFORE_LOGIN.contains(api.key())) {
            return api;
        }
        return api.handledBy((request, context) -> {
            if (!(context.client().principal() instanceof ClientIdentity.Principal.User)) {
                report(context.client());
            }
            return api.answer(request, context);
        });
    }

    private void report(ClientIdentity client) {
        guard.missingLogin(client);
        budget.take(System.nanoTime())
                .ifPresent(leftOut -> LOG.warn(
                        "{} has not logged in, so auth.mode=on would disconnect it; {} more such requests were not"
                                + " logged",
                        client,
                        leftOut));
    }
}
