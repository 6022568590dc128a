package io.weirlog.kafka.api;

import io.weirlog.memory.FixedPool;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/// Limits the number of values read from a request, and so its size in the heap. A list element takes a few bytes on
/// the wire, and twenty times as much as an object.
public class BoundedReader extends ByteBufferAccessor {
    /// A request may have one value for this many bytes of heap, so that all processors can parse such requests at
    /// once.
    private static final int HEAP_BYTES_PER_VALUE = 1024;

    private static final long VALUES_MIN = 1_000_000;
    private static final long VALUES_MAX = Math.max(VALUES_MIN, FixedPool.HEAP_BYTES / HEAP_BYTES_PER_VALUE);

    private final long valuesMax;
    private long values;

    public BoundedReader(ByteBuffer request) {
        this(request, VALUES_MAX);
    }

    BoundedReader(ByteBuffer request, long valuesMax) {
        super(request);
        this.valuesMax = valuesMax;
    }

    private void count() {
        if (++values > valuesMax) {
            throw new InvalidRequestException(
                    "the request has more than " + valuesMax + " values, too many for the broker's heap");
        }
    }

    @Override
    public byte readByte() {
        count();
        return super.readByte();
    }

    @Override
    public short readShort() {
        count();
        return super.readShort();
    }

    @Override
    public int readInt() {
        count();
        return super.readInt();
    }

    @Override
    public long readLong() {
        count();
        return super.readLong();
    }

    @Override
    public int readUnsignedVarint() {
        count();
        return super.readUnsignedVarint();
    }
}
