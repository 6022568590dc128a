package io.weirlog.server.security;

import io.weirlog.server.LogRateLimiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.Key;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jose4j.http.Get;
import org.jose4j.http.SimpleGet;
import org.jose4j.http.SimpleResponse;
import org.jose4j.jwk.HttpsJwks;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.HttpsJwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keys by which an issuer's tokens are checked (JWKS, RFC 7517).
final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration CACHED_FOR = Duration.ofHours(1);
    /// A token with a key that nobody knows makes the broker ask for new ones, but not more often than this. While the
    /// issuer cannot be reached, the former keys count, and it is asked again as often.
    private static final Duration ASKED_EVERY = Duration.ofSeconds(10);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private static final int ANSWER_CHARS_MAX = 512 * 1024;

    private IssuerKeys() {}

    /// The cause of a resolver's failure if the key set cannot be had. The token may be good.
    static final class UnavailableException extends IOException {
        private static final long serialVersionUID = 1;

        UnavailableException(String from) {
            super("the keys in " + from + " are not available");
        }
    }

    /// @param from a file's path or an https URL
    static VerificationKeyResolver of(String from) {
        if (!from.startsWith("https:")) {
            return new InFile(Path.of(from));
        }
        var get = new Get();
        get.setConnectTimeout((int) ANSWER_MAX.toMillis());
        get.setReadTimeout((int) ANSWER_MAX.toMillis());
        get.setRetries(1);
        get.setResponseBodySizeLimit(ANSWER_CHARS_MAX);
        return at(from, get, ASKED_EVERY);
    }

    static VerificationKeyResolver at(String url, SimpleGet get, Duration askedEvery) {
        var keys = new HttpsJwks(url);
        keys.setSimpleHttpGet(new BackingOffGet(get, askedEvery));
        keys.setDefaultCacheDuration(CACHED_FOR.toSeconds());
        keys.setRetainCacheOnErrorDuration(askedEvery.toSeconds());
        keys.setRefreshReprieveThreshold(askedEvery.toMillis());
        return new HttpsJwksVerificationKeyResolver(keys);
    }

    /// Leaves an issuer alone for a while that has not answered: every token that comes would ask it again, and wait
    /// for it. Used under the lock of [HttpsJwks].
    private static final class BackingOffGet implements SimpleGet {
        private final SimpleGet get;
        private final Duration pause;
        private Optional<Long> failedNanos = Optional.empty();

        BackingOffGet(SimpleGet get, Duration pause) {
            this.get = get;
            this.pause = pause;
        }

        @Override
        public SimpleResponse get(String location) throws IOException {
            if (failedNanos
                    .filter(failed -> System.nanoTime() - failed < pause.toNanos())
                    .isPresent()) {
                throw new UnavailableException(location);
            }
            try {
                var answer = get.get(location);
                var _ = new JsonWebKeySet(answer.getBody()); // A proxy's page of apology is no answer either.
                failedNanos = Optional.empty();
                return answer;
            } catch (IOException | JoseException | RuntimeException e) {
                failedNanos = Optional.of(System.nanoTime());
                LOG.warn("cannot get the issuer's keys from {} (auth.oidc.keys): {}", location, e.toString());
                throw new UnavailableException(location);
            }
        }
    }

    /// Reads the file again when it has changed. While it cannot be read, as in the middle of a change, the former keys
    /// count.
    private static final class InFile implements VerificationKeyResolver {
        private final Path file;
        private final LogRateLimiter warnings = new LogRateLimiter(1, Duration.ofMinutes(1));
        private Optional<FileTime> read = Optional.empty();
        private VerificationKeyResolver keys = new JwksVerificationKeyResolver(List.of());

        InFile(Path file) {
            this.file = file;
        }

        @Override
        public Key resolveKey(JsonWebSignature signature, List<JsonWebStructure> around)
                throws UnresolvableKeyException {
            return current().resolveKey(signature, around);
        }

        private synchronized VerificationKeyResolver current() throws UnresolvableKeyException {
            try {
                var changed = Files.getLastModifiedTime(file);
                if (read.isEmpty() || !read.get().equals(changed)) {
                    keys = new JwksVerificationKeyResolver(new JsonWebKeySet(Files.readString(file)).getJsonWebKeys());
                    read = Optional.of(changed);
                }
                return keys;
            } catch (IOException | JoseException e) {
                warnings.take(System.nanoTime())
                        .ifPresent(_ -> LOG.warn(
                                "cannot read the issuer's keys in {} (auth.oidc.keys): {}", file, e.toString()));
                if (read.isEmpty()) {
                    throw new UnresolvableKeyException("no keys yet", new UnavailableException(file.toString()));
                }
                return keys;
            }
        }
    }
}
