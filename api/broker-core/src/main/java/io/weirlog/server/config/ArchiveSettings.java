package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;
import static io.weirlog.server.config.NodeConfigLoader.problem;
import static io.weirlog.server.config.NodeConfigLoader.value;

import io.weirlog.log.store.StoreLocation;
import io.weirlog.log.store.StoreLocation.CredentialSource;
import io.weirlog.server.config.ConfigResult.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the keys of the archive and checks them against each other.
final class ArchiveSettings {
    private ArchiveSettings() {}

    static List<ConfigProblem> problems(Map<String, Setting> settings) {
        var problems = new ArrayList<ConfigProblem>();
        var credentials = credentials(settings);
        if ((credentials.source() == CredentialSource.FILE)
                != credentials.file().isPresent()) {
            problems.add(problem(
                    settings,
                    ArchiveKeys.ARCHIVE_S3_CREDENTIALS_SOURCE,
                    credentials.file().isPresent()
                            ? "must be 'file' if archive.s3.credentials.file is set"
                            : "needs archive.s3.credentials.file"));
        }
        var uploads = uploads(settings);
        if (uploads.kmsKey().isPresent() && !uploads.encryption().orElse("").startsWith("aws:kms")) {
            problems.add(problem(settings, ArchiveKeys.ARCHIVE_S3_KMS_KEY, "needs archive.s3.encryption=aws:kms"));
        }
        of(settings).ifPresent(archive -> {
            if (archive.location() instanceof StoreLocation.Folder(var root)) {
                if (optional(settings, ArchiveKeys.ARCHIVE_S3_ENDPOINT).isPresent()) {
                    problems.add(problem(
                            settings,
                            ArchiveKeys.ARCHIVE_URL,
                            "names a directory, but archive.s3.endpoint is set: write s3://BUCKET"));
                }
                if (root.startsWith(absolute(archive.cacheDir()))) {
                    problems.add(
                            problem(settings, ArchiveKeys.ARCHIVE_URL, "lies in the cache, which each start empties"));
                }
            }
        });
        return problems;
    }

    static Optional<ArchiveConfig> of(Map<String, Setting> settings) {
        return optional(settings, ArchiveKeys.ARCHIVE_URL)
                .map(url -> new ArchiveConfig(
                        location(settings, url),
                        Duration.ofMillis(value(settings, ArchiveKeys.ARCHIVE_INTERVAL_MS)),
                        value(settings, ArchiveKeys.ARCHIVE_ROUND_BYTES),
                        Duration.ofMillis(value(settings, ArchiveKeys.ARCHIVE_KEEP_MS)),
                        Duration.ofMillis(value(settings, ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS)),
                        cacheDir(settings),
                        value(settings, ArchiveKeys.ARCHIVE_CACHE_BYTES),
                        value(settings, ArchiveKeys.ARCHIVE_UPLOAD_THREADS),
                        value(settings, ArchiveKeys.ARCHIVE_READ_THREADS)));
    }

    /// The cache is emptied at each start, so it gets a directory of its own below the configured one.
    private static Path cacheDir(Map<String, Setting> settings) {
        return optional(settings, ArchiveKeys.ARCHIVE_CACHE_DIR)
                .orElseGet(() -> value(settings, NodeKeys.DATA_DIR))
                .resolve("archive-cache." + value(settings, NodeKeys.NODE_ID));
    }

    private static StoreLocation location(Map<String, Setting> settings, ArchiveTypes.Url url) {
        if (url.bucket().isEmpty()) {
            return new StoreLocation.Folder(absolute(Path.of(url.folder())));
        }
        var endpoint = optional(settings, ArchiveKeys.ARCHIVE_S3_ENDPOINT);
        var service = new StoreLocation.Service(
                endpoint,
                value(settings, ArchiveKeys.ARCHIVE_S3_REGION),
                optional(settings, ArchiveKeys.ARCHIVE_S3_PATH_STYLE).orElse(endpoint.isPresent()),
                optional(settings, ArchiveKeys.ARCHIVE_S3_CA),
                Duration.ofMillis(value(settings, ArchiveKeys.ARCHIVE_S3_TIMEOUT_MS)),
                optional(settings, ArchiveKeys.ARCHIVE_S3_PROXY));
        return new StoreLocation.Bucket(
                url.bucket().get(), url.folder(), service, credentials(settings), uploads(settings));
    }

    private static StoreLocation.Uploads uploads(Map<String, Setting> settings) {
        return new StoreLocation.Uploads(
                value(settings, ArchiveKeys.ARCHIVE_S3_CHECKSUM),
                optional(settings, ArchiveKeys.ARCHIVE_S3_ENCRYPTION),
                optional(settings, ArchiveKeys.ARCHIVE_S3_KMS_KEY),
                optional(settings, ArchiveKeys.ARCHIVE_S3_STORAGE_CLASS));
    }

    private static StoreLocation.Credentials credentials(Map<String, Setting> settings) {
        var file = optional(settings, ArchiveKeys.ARCHIVE_S3_CREDENTIALS_FILE);
        return new StoreLocation.Credentials(
                optional(settings, ArchiveKeys.ARCHIVE_S3_CREDENTIALS_SOURCE)
                        .orElse(file.isPresent() ? CredentialSource.FILE : CredentialSource.ENVIRONMENT),
                file);
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
