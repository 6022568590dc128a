package io.weirlog.wire;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A message in its wire format, whose payloads have not been copied yet. The caller must close it.
public interface EncodedMessage extends AutoCloseable {
    /// Length in bytes.
    int length();

    /// Writes all bytes at the target's position, which has room for them.
    void copyTo(ByteBuffer target) throws IOException;

    @Override
    void close();
}
