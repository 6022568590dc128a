package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.core.MetadataLimits;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Removes expired tokens when new ones need their places. Until then they stay listed, which explains why a program is
/// refused.
public final class TokenEviction {
    /// Headroom for concurrent creations, in which several brokers may evict the same token.
    private static final int SPARE = 100;

    private TokenEviction() {}

    /// Returns the expired token to revoke before a new one is created, if room is needed.
    public static Optional<AccessToken> inTheWay(AccessImage access, Instant now) {
        return oldestExpired(access.tokens(), MetadataLimits.TOKENS_MAX - SPARE, now);
    }

    /// Returns the expired token to revoke before a user creates their own token, if room is needed.
    public static Optional<AccessToken> inTheWayOf(String user, AccessImage access, Instant now) {
        var own = access.tokens(user).filter(AccessToken::selfIssued).toList();
        return oldestExpired(own, MetadataLimits.OWN_TOKENS_PER_USER_MAX, now)
                .or(() -> oldestExpired(access.tokens(), MetadataLimits.TOKENS_FOR_USERS_MAX - SPARE, now));
    }

    private static Optional<AccessToken> oldestExpired(Collection<AccessToken> tokens, int places, Instant now) {
        return tokens.size() < places
                ? Optional.empty()
                : tokens.stream()
                        .filter(token -> !now.isBefore(token.expiresAt()))
                        .min(Comparator.comparing(AccessToken::expiresAt));
    }
}
