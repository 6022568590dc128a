package io.weirlog.record;

import java.io.OutputStream;

/// A byte array that grows up to a limit. It works like [java.io.ByteArrayOutputStream], but has no locks and exposes
/// its array, so that codecs write into it directly.
final class GrowingBytes extends OutputStream {
    private final int sizeMax;
    private final ArraySource arrays;
    private byte[] array;
    private int size;

    GrowingBytes(int initialBytes, int sizeMax) {
        this(initialBytes, sizeMax, ArraySource.HEAP);
    }

    /// @param arrays supplies arrays and takes back outgrown ones; the final array belongs to the caller
    GrowingBytes(int initialBytes, int sizeMax, ArraySource arrays) {
        this.array = arrays.take(Math.min(initialBytes, sizeMax));
        this.sizeMax = sizeMax;
        this.arrays = arrays;
    }

    byte[] array() {
        return array;
    }

    int size() {
        return size;
    }

    int spaceLeft() {
        return sizeMax - size;
    }

    int sizeMax() {
        return sizeMax;
    }

    /// Adds `bytes` to the size, for bytes that the caller writes into the array directly.
    void advance(int bytes) {
        size += bytes;
    }

    /// Makes room for `bytes` more after [#size].
    ///
    /// @throws BoundExceededException if that passes the bound
    void reserve(int bytes) {
        if (bytes > spaceLeft()) {
            throw new BoundExceededException();
        }
        var needed = size + bytes;
        if (needed > array.length) {
            var doubled = Math.max(needed, (int) Math.min(sizeMax, 2L * array.length));
            var larger = arrays.take(doubled);
            System.arraycopy(array, 0, larger, 0, size);
            arrays.giveBack(array);
            array = larger;
        }
    }

    @Override
    public void write(int value) {
        reserve(1);
        array[size++] = (byte) value;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, array, size, length);
        size += length;
    }

    void writeInt(int value) {
        reserve(Integer.BYTES);
        array[size++] = (byte) (value >>> 24);
        array[size++] = (byte) (value >>> 16);
        array[size++] = (byte) (value >>> 8);
        array[size++] = (byte) value;
    }

    void writeIntLittleEndian(int value) {
        writeInt(Integer.reverseBytes(value));
    }

    /// Thrown when the buffer would exceed its limit.
    static final class BoundExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BoundExceededException() {
            super("bound exceeded", null, false, false);
        }
    }
}
