package io.weirlog.bench.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A log implementation under test. This interface lets one loop measure all of them.
interface Contender extends AutoCloseable {
    /// Appends one batch as a producer sends it, in direct memory. The batch may be stamped in place.
    void append(ByteBuffer batch) throws IOException;

    /// Copies whole batches from an offset into `target`, up to `maxBytes`.
    ///
    /// @return the next offset to read
    long read(long offset, int maxBytes, ByteBuffer target) throws IOException;

    /// Looks up batches without copying them, as for a zero-copy transfer.
    ///
    /// @return the number of bytes found
    int lookUp(long offset, int maxBytes) throws IOException;

    @Override
    void close() throws IOException;

    /// @param name one of the names that the benchmarks have as parameter
    static Contender open(String name, Path directory) throws IOException {
        return switch (name) {
            case "file" -> new BareFile(directory);
            case "weirlog" -> new WeirlogLog(directory, true, 1);
            case "weirlog unvalidated" -> new WeirlogLog(directory, false, 1);
            case "weirlog 16 at once" -> new WeirlogLog(directory, true, 16);
            case "kafka" -> new KafkaLog(directory);
            default -> throw new IllegalArgumentException("nobody is called " + name);
        };
    }
}
