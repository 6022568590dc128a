package io.weirlog.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// The bytes of record batches beside a protobuf message: a slice of a file or of a buffer, never a protobuf field.
///
/// A payload has one owner, who closes it once. Closing twice is harmless.
///
/// There are no default methods here: they would make each payload's class need this interface to initialize, while
/// [#NONE] makes the interface need [ReceivedPayload]. Two threads that use them first would wait for each other.
public interface Payload extends AutoCloseable {
    /// No bytes: the message's payload field is absent.
    Payload NONE = of(ByteBuffer.allocate(0));

    /// Length in bytes.
    int length();

    /// Writes all bytes in order; may be called again as long as the payload is open.
    void writeTo(OutputStream out) throws IOException;

    /// Writes all bytes at the target's position, which has room for them.
    void copyTo(ByteBuffer target) throws IOException;

    @Override
    void close();

    boolean isEmpty();

    /// A payload over the remaining bytes of `buffer`, which must not change while the payload is in use.
    static ReceivedPayload of(ByteBuffer buffer) {
        return of(buffer, () -> {});
    }

    /// Wraps a buffer, and runs `release` once the payload and all results of [ReceivedPayload#share] are closed.
    static ReceivedPayload of(ByteBuffer buffer, Runnable release) {
        return new ReceivedPayload(buffer, release);
    }
}
