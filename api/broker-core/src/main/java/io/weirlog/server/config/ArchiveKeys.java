package io.weirlog.server.config;

import static io.weirlog.server.config.KeyList.GIB;
import static io.weirlog.server.config.KeyList.MIB;

import io.weirlog.log.store.StoreLocation.Checksum;
import io.weirlog.log.store.StoreLocation.CredentialSource;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/// The keys for the archive and its store.
public final class ArchiveKeys {
    static final KeyList KEYS = new KeyList();

    public static final ConfigKey<ArchiveTypes.Url> ARCHIVE_URL = KEYS.optional(
            "archive.url",
            ArchiveTypes.url(),
            "The store of the archive: a directory that all brokers share, or a bucket. Without it, there"
                    + " is no archive.");
    public static final ConfigKey<Integer> ARCHIVE_INTERVAL_MS = KEYS.key(
            "archive.interval.ms",
            ConfigTypes.millis(10, Integer.MAX_VALUE),
            "600000",
            "How long a partition's new records wait for an upload while their size is below archive.round.bytes.");
    public static final ConfigKey<Integer> ARCHIVE_ROUND_BYTES = KEYS.key(
            "archive.round.bytes",
            ConfigTypes.bytesInt(1024, 1024 * MIB),
            "64MiB",
            "When a partition's new records reach this size, their upload starts without further waiting. This is"
                    + " also roughly the largest size of an object.");
    public static final ConfigKey<Long> ARCHIVE_KEEP_MS = KEYS.key(
            "archive.keep.ms",
            ConfigTypes.millisOrDuration(Duration.ofDays(3650)),
            "86400000",
            "How long objects stay in the store after retention dropped them."
                    + " A deleted topic can be restored for this long, and its objects stay twice as long.");
    public static final ConfigKey<Integer> ARCHIVE_CHECKPOINT_INTERVAL_MS = KEYS.key(
            "archive.checkpoint.interval.ms",
            ConfigTypes.millis(10, Integer.MAX_VALUE),
            "60000",
            "How often the metadata and the groups' offsets are uploaded for a restore.");
    public static final ConfigKey<Path> ARCHIVE_CACHE_DIR = KEYS.optional(
            "archive.cache.dir",
            ConfigTypes.folder(),
            "The directory in which the broker creates its cache of archived records. The default is data.dir.");
    public static final ConfigKey<Long> ARCHIVE_CACHE_BYTES = KEYS.key(
            "archive.cache.bytes",
            ConfigTypes.bytesLong(MIB, 1024 * GIB),
            "1GiB",
            "The disk space for the cache of" + " archived records.");
    public static final ConfigKey<Integer> ARCHIVE_UPLOAD_THREADS = KEYS.key(
            "archive.upload.threads",
            ConfigTypes.integer(1, 64),
            "4",
            "How many uploads the broker runs at once. It also deletes this many expired objects at once.");
    public static final ConfigKey<Integer> ARCHIVE_READ_THREADS = KEYS.key(
            "archive.read.threads", ConfigTypes.integer(1, 256), "8", "How many downloads the broker runs at once.");
    public static final ConfigKey<URI> ARCHIVE_S3_ENDPOINT = KEYS.optional(
            "archive.s3.endpoint",
            ArchiveTypes.endpoint(),
            "The address of a service with the API of S3. The default is Amazon's address for the region.");
    public static final ConfigKey<String> ARCHIVE_S3_REGION =
            KEYS.key("archive.s3.region", ArchiveTypes.region(), "us-east-1", "The bucket's region.");
    public static final ConfigKey<Boolean> ARCHIVE_S3_PATH_STYLE = KEYS.optional(
            "archive.s3.path.style",
            ConfigTypes.trueOrFalse(),
            "Whether the bucket's name goes into the path instead of the host name. The default is true if"
                    + " archive.s3.endpoint is set.");
    public static final ConfigKey<Path> ARCHIVE_S3_CA = KEYS.optional(
            "archive.s3.ca",
            ConfigTypes.file(),
            "The authorities (PEM) that may sign the service's certificate. By default the node accepts the"
                    + " authorities that Java trusts.");
    public static final ConfigKey<CredentialSource> ARCHIVE_S3_CREDENTIALS_SOURCE = KEYS.optional(
            "archive.s3.credentials.source",
            ArchiveTypes.credentialSource(),
            "Where the broker gets its credentials for the service. It tries no other source. The default is 'file'"
                    + " if archive.s3.credentials.file is set, otherwise 'environment'.");
    public static final ConfigKey<Path> ARCHIVE_S3_CREDENTIALS_FILE = KEYS.optional(
            "archive.s3.credentials.file",
            ConfigTypes.file(),
            "A file with the lines aws_access_key_id=... and aws_secret_access_key=... A change needs no"
                    + " restart.");
    public static final ConfigKey<Integer> ARCHIVE_S3_TIMEOUT_MS = KEYS.key(
            "archive.s3.timeout.ms",
            ConfigTypes.millis(100, 3_600_000),
            "120000",
            "How long each attempt of a request to the service may take, including the transfer of its data.");
    public static final ConfigKey<Checksum> ARCHIVE_S3_CHECKSUM = KEYS.key(
            "archive.s3.checksum",
            ArchiveTypes.checksum(),
            "md5",
            "The checksum that each upload carries. S3 Express does not accept md5.");
    public static final ConfigKey<String> ARCHIVE_S3_ENCRYPTION = KEYS.optional(
            "archive.s3.encryption",
            ArchiveTypes.encryption(),
            "The server-side encryption that each upload requests. Without it, the bucket's default applies.");
    public static final ConfigKey<String> ARCHIVE_S3_KMS_KEY = KEYS.optional(
            "archive.s3.kms.key",
            ArchiveTypes.kmsKey(),
            "The KMS key for archive.s3.encryption. Without it, the service chooses.");
    public static final ConfigKey<String> ARCHIVE_S3_STORAGE_CLASS = KEYS.optional(
            "archive.s3.storage.class",
            ArchiveTypes.storageClass(),
            "The storage class of objects with records. Without it, the bucket's default applies.");
    public static final ConfigKey<URI> ARCHIVE_S3_PROXY = KEYS.optional(
            "archive.s3.proxy",
            ArchiveTypes.proxy(),
            "The HTTP proxy for requests to the service. The variables HTTP_PROXY and HTTPS_PROXY are not read.");

    private ArchiveKeys() {}
}
