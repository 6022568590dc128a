package io.weirlog.kafka.auth;

import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.security.Authenticator;

/// A way to log in over SASL.
public enum SaslMechanism {
    SCRAM_SHA_256,
    SCRAM_SHA_512,
    OAUTHBEARER,
    PLAIN,
    GSSAPI;

    public String wireName() {
        return name().replace('_', '-');
    }

    SaslExchange begin(Authenticator logins, LoginPolicy policy) {
        return switch (this) {
            case SCRAM_SHA_256 -> SaslExchange.scram(logins.scram(ScramMechanism.SCRAM_SHA_256));
            case SCRAM_SHA_512 -> SaslExchange.scram(logins.scram(ScramMechanism.SCRAM_SHA_512));
            case OAUTHBEARER -> message -> SaslExchange.done(SaslMessages.token(message, logins));
            case PLAIN -> message -> SaslExchange.done(SaslMessages.password(message, logins));
            case GSSAPI -> policy.beginKerberos();
        };
    }
}
