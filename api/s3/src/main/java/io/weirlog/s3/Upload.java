package io.weirlog.s3;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreLocation;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/// Streams the body of one put to the SDK, anew for each attempt. The body is never in memory as a whole.
final class Upload implements ContentStreamProvider, Closeable {
    /// The body is buffered, because the SDK reads only 4 KiB at a time.
    private static final int BUFFER_BYTES = 256 * 1024;

    private final ObjectStore.Body body;
    private InputStream current = InputStream.nullInputStream();
    private Optional<IOException> bodyFailure = Optional.empty();

    Upload(ObjectStore.Body body) {
        this.body = body;
    }

    /// Begins a request with the body's checksum as a header. The SDK would send its own checksum as a trailer.
    PutObjectRequest.Builder request(StoreLocation.Checksum checksum) throws IOException {
        var request = PutObjectRequest.builder();
        return switch (checksum) {
            case MD5 -> request.contentMD5(digest("MD5"));
            case CRC32C -> request.checksumCRC32C(crc32c());
            case SHA256 -> request.checksumSHA256(digest("SHA-256"));
        };
    }

    private String crc32c() throws IOException {
        var crc = new CRC32C();
        body.writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
    }

    private String digest(String algorithm) throws IOException {
        try {
            var digest = MessageDigest.getInstance(algorithm);
            body.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks " + algorithm, e);
        }
    }

    /// Returns any failure to read the body, which the SDK reports as a network failure.
    Optional<IOException> bodyFailure() {
        return bodyFailure;
    }

    @Override
    public InputStream newStream() {
        try {
            current.close();
            current = new BufferedInputStream(new Watched(body.source().open()), BUFFER_BYTES);
            return current;
        } catch (IOException e) {
            throw new UncheckedIOException(failed(e));
        }
    }

    private IOException failed(IOException failure) {
        // A failure after the deadline has interrupted the thread is not caused by the body.
        bodyFailure = Optional.of(failure).filter(_ -> !Thread.currentThread().isInterrupted());
        return failure;
    }

    @Override
    public void close() throws IOException {
        current.close();
    }

    private final class Watched extends FilterInputStream {
        Watched(InputStream source) {
            super(source);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                return super.read(target, offset, length);
            } catch (IOException e) {
                throw failed(e);
            }
        }
    }
}
