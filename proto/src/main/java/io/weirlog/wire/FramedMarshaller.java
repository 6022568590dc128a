package io.weirlog.wire;

import com.google.protobuf.MessageLite;
import io.grpc.Detachable;
import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Marshals [Framed] messages. Outgoing payloads are drained straight from their source. Incoming ones stay in network
/// memory if it is contiguous, and are otherwise gathered into one buffer by a single copy. Small messages are always
/// copied.
public final class FramedMarshaller<M extends MessageLite> implements Marshaller<Framed<M>> {
    /// Smaller messages are copied. A message left in network memory pins everything read with it, up to a frame of 256
    /// KiB, but the memory limits count only the message.
    private static final int KEPT_BYTES_MIN = 16 << 10;

    private final FramedLayout<M> layout;
    private final BufferSource buffers;

    public FramedMarshaller(FramedLayout<M> layout, BufferSource buffers) {
        this.layout = layout;
        this.buffers = buffers;
    }

    @Override
    public InputStream stream(Framed<M> framed) {
        try {
            return new FramedEncoder(framed, layout);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("cannot encode a message")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    @Override
    public Framed<M> parse(InputStream stream) {
        try {
            return decode(contiguous(stream));
        } catch (IOException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the message is not valid protobuf: " + e.getMessage())
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /// Encodes a message for transports that have memory of their own for each message.
    public EncodedMessage encode(Framed<M> framed) throws IOException {
        return new FramedEncoder(framed, layout);
    }

    /// Decodes a whole message and takes ownership of its memory, without copying the payloads. The memory must be
    /// writable, because offsets are stamped into them later.
    public Framed<M> decode(BufferSource.Lease memory) throws IOException {
        var isOwner = true;
        try {
            var decoder = new FramedDecoder<>(layout, memory.buffer());
            var message = decoder.decode();
            var found = decoder.payloads();
            if (!areEmpty(found)) {
                var lease = new SharedLease(memory.release(), found.size());
                List<Payload> payloads = new ArrayList<>(found.size());
                for (var bytes : found) {
                    payloads.add(new ReceivedPayload(bytes, lease));
                }
                isOwner = false;
                return new Framed<>(message, payloads);
            }
            return new Framed<>(message, Collections.nCopies(found.size(), Payload.NONE));
        } finally {
            if (isOwner) {
                memory.release().run();
            }
        }
    }

    private static boolean areEmpty(List<ByteBuffer> payloads) {
        for (var bytes : payloads) {
            if (bytes.hasRemaining()) {
                return false;
            }
        }
        return true;
    }

    private BufferSource.Lease contiguous(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            // The message is compressed. gRPC's message limit bounds its decompressed size.
            return new BufferSource.Lease(ByteBuffer.wrap(stream.readAllBytes()), () -> {});
        }
        var length = stream.available();
        if (stream instanceof HasByteBuffer source && source.byteBufferSupported() && length >= KEPT_BYTES_MIN) {
            var first = source.getByteBuffer();
            if (first != null && first.remaining() == length && stream instanceof Detachable detachable) {
                return detached(detachable);
            }
        }
        return gathered(stream, length);
    }

    private BufferSource.Lease gathered(InputStream stream, int length) throws IOException {
        var lease = buffers.take(length);
        try {
            gather(stream, lease.buffer());
        } catch (IOException | RuntimeException | Error e) {
            lease.release().run();
            throw e;
        }
        lease.buffer().flip();
        return lease;
    }

    /// Takes over the network buffer; offsets are stamped into it later, so it must be writable.
    private BufferSource.Lease detached(Detachable detachable) throws IOException {
        var owned = detachable.detach();
        var bytes = ((HasByteBuffer) owned).getByteBuffer();
        if (bytes == null || bytes.isReadOnly()) {
            try (owned) {
                return gathered(owned, owned.available());
            }
        }
        return new BufferSource.Lease(bytes, () -> closeQuietly(owned));
    }

    private static void gather(InputStream stream, ByteBuffer target) throws IOException {
        // Check each piece separately, because a composite buffer may have a heap part in the middle.
        while (target.hasRemaining()) {
            if (stream instanceof HasByteBuffer source && source.byteBufferSupported()) {
                var piece = source.getByteBuffer();
                if (piece == null) {
                    throw new IOException("the message ends early");
                }
                var length = Math.min(piece.remaining(), target.remaining());
                target.put(piece.slice(piece.position(), length));
                skipFully(stream, length);
            } else {
                copyPiece(stream, target);
            }
        }
        if (stream.read() >= 0) {
            throw new IOException("the message is longer than announced");
        }
    }

    private static void copyPiece(InputStream stream, ByteBuffer target) throws IOException {
        var piece = new byte[Math.min(target.remaining(), 16 * 1024)];
        var length = stream.read(piece);
        if (length < 0) {
            throw new IOException("the message ends early");
        }
        target.put(piece, 0, length);
    }

    private static void skipFully(InputStream stream, int length) throws IOException {
        if (stream.skip(length) != length) {
            throw new IOException("the message ends early");
        }
    }

    private static void closeQuietly(InputStream stream) {
        try {
            stream.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
