package io.weirlog.log.store;

import io.weirlog.log.storage.FileStorage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;

/// The address of a store and the way to log in to it. It contains no secret.
public sealed interface StoreLocation {
    /// Creates a client without sending a request.
    ObjectStore open() throws StoreException;

    /// The address as a user writes it.
    String url();

    record Folder(Path root) implements StoreLocation {
        @Override
        public ObjectStore open() {
            return new FolderStore(new FileStorage(), root);
        }

        @Override
        public String url() {
            return root.toString();
        }
    }

    /// @param folder precedes all keys; it is empty or ends with a slash
    record Bucket(String name, String folder, Service service, Credentials credentials, Uploads uploads)
            implements StoreLocation {
        @Override
        public ObjectStore open() throws StoreException {
            return ServiceLoader.load(BucketOpener.class, BucketOpener.class.getClassLoader())
                    .findFirst()
                    .orElseThrow(() -> new StoreException(
                            StoreException.Kind.REFUSED, "the module weirlog-s3 is not on the class path"))
                    .open(this);
        }

        @Override
        public String url() {
            return "s3://" + name + "/" + folder;
        }
    }

    /// A service with the API of S3.
    ///
    /// @param endpoint absent: Amazon's endpoint for the region
    /// @param pathStyle whether the bucket's name goes into the path instead of the host name
    /// @param authority the CA that signs the service's certificate; absent: Java's trusted CAs
    /// @param timeout the deadline of each attempt, with its transfer
    /// @param proxy an HTTP proxy; absent: the one that Java's system properties name, if any
    record Service(
            Optional<URI> endpoint,
            String region,
            boolean pathStyle,
            Optional<Path> authority,
            Duration timeout,
            Optional<URI> proxy) {}

    /// The headers of each put. An absent value leaves the choice to the bucket.
    ///
    /// @param encryption the value of `x-amz-server-side-encryption`
    /// @param storageClass applies only to objects with records
    record Uploads(
            Checksum checksum, Optional<String> encryption, Optional<String> kmsKey, Optional<String> storageClass) {
        public static final Uploads DEFAULT =
                new Uploads(Checksum.MD5, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// The service uses the checksum to refuse a body that was damaged on its way.
    enum Checksum {
        MD5,
        CRC32C,
        SHA256
    }

    /// @param file present if the source is [CredentialSource#FILE]
    record Credentials(CredentialSource source, Optional<Path> file) {}

    /// Only the configured source is asked: none falls back on another.
    enum CredentialSource {
        ENVIRONMENT,
        FILE,
        WEB_IDENTITY,
        CONTAINER,
        INSTANCE
    }
}
