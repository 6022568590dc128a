package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.server.request.LoginMethod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Finds the stored tokens that this node's clients use, and that are near their end. Thread-safe.
final class TokenUses {
    private static final Duration NOTICE = Duration.ofDays(30);
    /// A token with a shorter life is meant to end, or a program renews it.
    private static final Duration SHORT_LIFE = Duration.ofDays(7);
    /// Covers a daily job.
    private static final Duration IN_USE = Duration.ofHours(25);

    private final Supplier<AccessImage> access;
    private final InstantSource clock;
    /// Has at most about twice as many entries as there are tokens.
    private final Map<Key, Use> uses = new ConcurrentHashMap<>();

    /// What a login knows of its token.
    private record Key(String user, Instant end) {
        static Key of(AccessToken token) {
            return new Key(token.user(), token.expiresAt());
        }
    }

    private record Use(Instant first, Instant last) {}

    TokenUses(Supplier<AccessImage> access, InstantSource clock) {
        this.access = access;
        this.clock = clock;
    }

    /// Cheap enough for each request.
    void record(Authenticator.Login login) {
        if (login.user().method() != LoginMethod.TOKEN || login.expiresAt().isEmpty()) {
            return;
        }
        var key = new Key(login.user().name(), login.expiresAt().get());
        var now = clock.instant();
        var known = uses.get(key);
        if (known == null && uses.size() > 2 * access.get().tokens().size()) {
            uses.keySet().retainAll(access.get().tokens().stream().map(Key::of).collect(Collectors.toSet()));
        }
        if (known == null || known.last.getEpochSecond() != now.getEpochSecond()) {
            uses.put(key, new Use(known == null ? now : known.first, now));
        }
    }

    /// Returns the tokens in use that must be replaced, the first to end first.
    List<AccessToken> due() {
        var now = clock.instant();
        var byUser = uses.entrySet().stream().collect(Collectors.groupingBy(one -> one.getKey().user));
        return access.get().tokens().stream()
                .filter(token -> isNearItsEnd(token, now)
                        && isInUse(Key.of(token), byUser.getOrDefault(token.user(), List.of()), now))
                .sorted(Comparator.comparing(AccessToken::expiresAt))
                .toList();
    }

    /// A token counts as replaced if its user has gone over to a longer one, and has not used it since.
    private boolean isInUse(Key token, List<Map.Entry<Key, Use>> ofUser, Instant now) {
        var use = uses.get(token);
        return use != null
                && use.last.isAfter(now.minus(IN_USE))
                && ofUser.stream()
                        .noneMatch(other -> other.getKey().end.isAfter(token.end)
                                && other.getValue().first.isAfter(use.last));
    }

    /// The notice is at most a third of the token's life, so that a new token is never due.
    private static boolean isNearItsEnd(AccessToken token, Instant now) {
        var left = Duration.between(now, token.expiresAt());
        var life = Duration.ofMillis(token.lifetimeMillis());
        return left.compareTo(NOTICE) < 0
                && (life.isZero() || (life.compareTo(SHORT_LIFE) > 0 && left.compareTo(life.dividedBy(3)) < 0));
    }
}
