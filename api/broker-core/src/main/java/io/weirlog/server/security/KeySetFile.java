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
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An issuer's keys in a file, which is read again when it has changed. The former keys stay in use while it cannot be
/// read, as in the middle of a change.
final class KeySetFile implements IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(KeySetFile.class);

    private final Path file;
    private final String configKey;
    private final LogRateLimiter warnings = new LogRateLimiter(1, Duration.ofMinutes(1));
    private Optional<FileTime> read = Optional.empty();
    private List<JsonWebKey> keys = List.of();

    KeySetFile(Path file, String configKey) {
        this.file = file;
        this.configKey = configKey;
    }

    @Override
    public Optional<Key> find(JsonWebSignature token) throws LoginRefused {
        return IssuerKeys.select(current(), token);
    }

    private synchronized List<JsonWebKey> current() throws LoginRefused {
        try {
            var changed = Optional.of(Files.getLastModifiedTime(file));
            if (!read.equals(changed)) {
                keys = IssuerKeys.parse(Files.readString(file), "the file");
                read = changed;
            }
        } catch (IOException e) {
            warnings.take(System.nanoTime())
                    .ifPresent(_ ->
                            LOG.warn("cannot read the issuer's keys in {} ({}): {}", file, configKey, e.toString()));
            if (read.isEmpty()) {
                throw IssuerKeys.unavailable();
            }
        }
        return keys;
    }
}
