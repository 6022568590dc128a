package io.weirlog.kafka.auth;

import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.security.Authenticator;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A way to log in over SASL.
public enum SaslMechanism {
    SCRAM_SHA_256("SCRAM-SHA-256", false),
    SCRAM_SHA_512("SCRAM-SHA-512", false),
    OAUTHBEARER("OAUTHBEARER", false),
    PLAIN("PLAIN", true);

    private final String wireName;
    private final boolean needsTls;

    /// @param needsTls whether the mechanism sends the password in clear text
    SaslMechanism(String wireName, boolean needsTls) {
        this.wireName = wireName;
        this.needsTls = needsTls;
    }

    public String wireName() {
        return wireName;
    }

    /// The mechanisms that a connection may use.
    public static List<SaslMechanism> offered(boolean tls) {
        return Arrays.stream(values()).filter(one -> tls || !one.needsTls).toList();
    }

    public static Optional<SaslMechanism> find(String wireName, boolean tls) {
        return offered(tls).stream()
                .filter(one -> one.wireName.equals(wireName))
                .findFirst();
    }

    SaslExchange begin(Authenticator logins) {
        return switch (this) {
            case SCRAM_SHA_256 -> SaslExchange.scram(logins.scram(ScramMechanism.SCRAM_SHA_256));
            case SCRAM_SHA_512 -> SaslExchange.scram(logins.scram(ScramMechanism.SCRAM_SHA_512));
            case OAUTHBEARER -> message -> SaslExchange.done(SaslMessages.token(message, logins));
            case PLAIN -> message -> SaslExchange.done(SaslMessages.password(message, logins));
        };
    }
}
