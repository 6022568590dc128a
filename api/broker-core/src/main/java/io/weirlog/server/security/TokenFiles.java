package io.weirlog.server.security;

import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Timers;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.SecurityKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tokens in `auth.admin.token.file` and `auth.metrics.token.file`. The files are read every second, so a token is
/// replaced without a restart. Only hashes are kept. Thread-safe.
public final class TokenFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFiles.class);
    private static final int TOKEN_CHARS_MIN = 32;
    /// No header could carry a longer token.
    private static final int FILE_BYTES_MAX = 64 * 1024;

    /// No token has this hash, because it is too short.
    private static final SecretBytes NO_TOKEN = SecretBytes.of(new byte[1]);

    private static final long RELOAD_MILLIS = 1_000;

    /// A file may be missing or empty for this many reloads while it is being replaced.
    static final int RELOADS_ABSENT_MAX = 10;

    private final Optional<TokenFile> admin;
    private final Optional<TokenFile> metrics;
    private final ScheduledExecutorService timer = Timers.named("weirlog-token-watch");
    /// Whether the last reload found one token in both files, so that this is logged once.
    private boolean foundShared;

    private TokenFiles(Optional<TokenFile> admin, Optional<TokenFile> metrics) {
        this.admin = admin;
        this.metrics = metrics;
    }

    /// Reads the files, and starts watching them.
    public static TokenFiles open(Optional<Path> adminFile, Optional<Path> metricsFile) throws NodeStartException {
        var tokens = new TokenFiles(
                open(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, adminFile),
                open(SecurityKeys.AUTH_METRICS_TOKEN_FILE, metricsFile));
        if (isShared(tokens.files().stream().map(file -> file.hash).toList())) {
            tokens.close();
            throw new NodeStartException(tokens.sharedProblem());
        }
        if (!tokens.files().isEmpty()) {
            var _ = Scheduler.every(Duration.ofMillis(RELOAD_MILLIS), tokens.timer, "token-reload", tokens::reload);
        }
        return tokens;
    }

    private static Optional<TokenFile> open(ConfigKey<Path> key, Optional<Path> path) throws NodeStartException {
        try {
            return path.isEmpty() ? Optional.empty() : Optional.of(new TokenFile(key, path.get()));
        } catch (IOException e) {
            throw new NodeStartException(String.valueOf(e.getMessage()), e);
        }
    }

    private List<TokenFile> files() {
        return Stream.concat(admin.stream(), metrics.stream()).toList();
    }

    /// Returns whether both files hold the same token, which would make Prometheus a super user.
    private static boolean isShared(List<SecretBytes> hashes) {
        return hashes.size() == 2 && hashes.getFirst().equals(hashes.getLast()) && !hashes.contains(NO_TOKEN);
    }

    private String sharedProblem() {
        return "the token in " + metrics.orElseThrow().name + " is also that of " + admin.orElseThrow().name
                + ": give each its own";
    }

    /// Returns the source of the admin token's current hash; empty if there is no such file.
    public Optional<Supplier<SecretBytes>> admin() {
        return admin.map(file -> () -> file.hash);
    }

    public boolean isMetricsToken(String token) {
        return metrics.filter(file -> file.hash.isEqualTo(BrokerAuthenticator.hash(token)))
                .isPresent();
    }

    /// Reloads changed tokens. An unusable file keeps its previous token, unless it stays missing or empty.
    synchronized void reload() {
        var files = files();
        var hashes = files.stream().map(TokenFile::readAgain).toList();
        boolean shared = isShared(hashes);
        if (!shared) {
            for (int i = 0; i < files.size(); i++) {
                files.get(i).use(hashes.get(i));
            }
        } else if (!foundShared) {
            LOG.error("the former tokens stay in use: {}", sharedProblem());
        }
        foundShared = shared;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private static final class TokenFile {
        private final Path path;
        private final String name;
        /// A pipe may disappear once it has delivered its token.
        private final boolean wasRegular;

        private volatile SecretBytes hash;
        /// The failure that was logged last, so that a lasting one is logged once.
        private String failure = "";

        private int reloadsAbsent;

        TokenFile(ConfigKey<Path> key, Path path) throws IOException {
            this.path = path;
            this.name = path + " (" + key.name() + ")";
            this.wasRegular = Files.isRegularFile(path) || Files.notExists(path);
            // The chart's job may deliver the metrics token after the start, and monitoring must not stop a node.
            if (key.equals(SecurityKeys.AUTH_METRICS_TOKEN_FILE) && Files.notExists(path)) {
                LOG.warn("{} does not exist: the node has no metrics token until it does", name);
                this.hash = NO_TOKEN;
            } else {
                this.hash = read();
            }
        }

        private SecretBytes read() throws IOException {
            String token;
            try (var content = Files.newInputStream(path)) {
                token = new String(content.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8).strip();
            } catch (IOException e) {
                throw new IOException("cannot read " + name + ": " + e, e);
            }
            if (token.length() < TOKEN_CHARS_MIN) {
                throw new IOException("the token in " + name + " is shorter than " + TOKEN_CHARS_MIN
                        + " characters: make one with 'openssl rand -hex 32'");
            }
            return SecretBytes.of(BrokerAuthenticator.hash(token));
        }

        /// Returns the hash of the file's token, or the one in force if the file cannot be used.
        SecretBytes readAgain() {
            if (Files.exists(path) && !Files.isRegularFile(path)) {
                return hash; // A pipe delivers its token once.
            }
            if (isAbsent()) {
                return ++reloadsAbsent > RELOADS_ABSENT_MAX ? NO_TOKEN : hash;
            }
            reloadsAbsent = 0;
            try {
                var read = read();
                failure = "";
                return read;
            } catch (IOException e) {
                var message = String.valueOf(e.getMessage());
                if (!message.equals(failure)) {
                    failure = message;
                    LOG.error("the former token stays in use: {}", message);
                }
                return hash;
            }
        }

        private boolean isAbsent() {
            try {
                return Files.size(path) <= "\r\n".length();
            } catch (IOException e) {
                return e instanceof NoSuchFileException && wasRegular;
            }
        }

        void use(SecretBytes read) {
            if (!read.equals(hash)) {
                hash = read;
                LOG.info(
                        "the former token of {} has ended, and {} is in use",
                        name,
                        read.equals(NO_TOKEN) ? "none" : "the new one");
            }
        }
    }
}
