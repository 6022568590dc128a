package io.weirlog.log.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// Stores objects under keys ([ObjectKeys]). Every call blocks, and any number of threads may call at once.
///
/// An object appears whole or not at all. Reads and listings see a finished put or delete at once. A put or delete
/// that failed may still take effect, at any later time.
///
/// A failure of the store is a [StoreException]. Any other [IOException] comes from the caller's body or sink.
public interface ObjectStore extends AutoCloseable {
    /// Stores an object durably, and replaces one with the same key.
    void put(String key, Body body) throws IOException;

    /// Copies a range of an object to `sink`. After an exception the sink may hold the beginning of the range.
    ///
    /// @param bytesMax at least 1
    /// @return the number of bytes copied, which is below `bytesMax` only if the object ends there
    long get(String key, long position, long bytesMax, OutputStream sink) throws IOException;

    /// Returns one page of the direct content of a folder. Some stores, such as S3 Express, list in no particular
    /// order. Objects may be deleted between two pages.
    ///
    /// @param folder empty for the root; otherwise it ends with a slash
    /// @param token from the previous page
    Page list(String folder, Optional<String> token) throws IOException;

    /// Deletes an object. A missing object is no error.
    void delete(String key) throws IOException;

    /// Returns whether the answer to a [#delete] has shown that the store keeps the versions of deleted objects.
    default boolean keptDeletedVersion() {
        return false;
    }

    @Override
    default void close() {}

    /// Copies exactly `bytes` bytes. An object that ends earlier counts as [StoreException.Kind#MISSING].
    default void getFully(String key, long position, long bytes, OutputStream sink) throws IOException {
        if (get(key, position, bytes, sink) < bytes) {
            throw new StoreException(
                    StoreException.Kind.MISSING, "the object " + key + " ends before byte " + (position + bytes));
        }
    }

    /// Returns exactly `bytes` bytes, as [#getFully] does.
    default byte[] read(String key, long position, int bytes) throws IOException {
        // A damaged manifest may claim any size, so memory grows only with the bytes that arrive.
        var sink = new ByteArrayOutputStream(Math.min(bytes, 64 << 10));
        getFully(key, position, bytes, sink);
        return sink.toByteArray();
    }

    /// Returns a whole object. One of more than `bytesMax` bytes is [StoreException.Kind#REFUSED].
    default byte[] readAll(String key, int bytesMax) throws IOException {
        var sink = new ByteArrayOutputStream();
        if (get(key, 0, bytesMax + 1L, sink) > bytesMax) {
            throw new StoreException(
                    StoreException.Kind.REFUSED, "the object " + key + " has more than " + bytesMax + " bytes");
        }
        return sink.toByteArray();
    }

    default void forEachPage(String folder, PageVisitor visitor) throws IOException {
        var token = Optional.<String>empty();
        do {
            var page = list(folder, token);
            visitor.visit(page);
            token = page.next();
        } while (token.isPresent());
    }

    /// The content of a new object. A store may open it several times, and must get the same bytes each time.
    record Body(long sizeBytes, Source source) {
        public static Body of(byte[] bytes) {
            return new Body(bytes.length, () -> new ByteArrayInputStream(bytes));
        }

        /// Writes the content to `sink`, and fails if it has another size than stated.
        public void writeTo(OutputStream sink) throws IOException {
            try (var in = source.open()) {
                var chunk = new byte[Math.clamp(sizeBytes, 1, 256 * 1024)];
                long written = 0;
                for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                    sink.write(chunk, 0, count);
                    written += count;
                }
                if (written != sizeBytes) {
                    throw new IOException("the body has " + written + " bytes instead of " + sizeBytes);
                }
            }
        }
    }

    @FunctionalInterface
    interface Source {
        InputStream open() throws IOException;
    }

    record Entry(String key, long sizeBytes) {}

    /// Up to 1,000 objects and folders. Even an empty page may have a successor.
    ///
    /// @param folders whole paths that end with a slash; some stores also list folders that have become empty
    record Page(List<Entry> objects, List<String> folders, Optional<String> next) {}

    @FunctionalInterface
    interface PageVisitor {
        void visit(Page page) throws IOException;
    }
}
