package io.weirlog.kafka.auth;

import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authorizer;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports clients without a login while `auth.mode` is `observe`.
///
/// With `on` the port disconnects them before it looks at any rule. Authorization alone would miss a client that a
/// rule for everybody allows, or that only asks for lists.
public final class MissingLoginLog {
    private static final Logger LOG = LoggerFactory.getLogger(MissingLoginLog.class);
    private static final int LINES_PER_MINUTE_MAX = 10;

    private final LogRateLimiter budget = new LogRateLimiter(LINES_PER_MINUTE_MAX, Duration.ofMinutes(1));

    public void check(ApiKeys api, ClientIdentity client, Authorizer authorizer) {
        if (LoginSession.BEFORE_LOGIN.contains(api) || client.principal() instanceof ClientIdentity.Principal.User) {
            return;
        }
        authorizer.missingLogin(client, AuthMode.OBSERVE);
        budget.take(System.nanoTime())
                .ifPresent(leftOut -> LOG.warn(
                        "{} has not logged in, so auth.mode=on would disconnect it; {} more such requests were not"
                                + " logged",
                        client,
                        leftOut));
    }
}
