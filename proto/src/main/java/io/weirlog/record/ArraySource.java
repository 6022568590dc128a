package io.weirlog.record;

/// Supplies the arrays in which batches are built.
public interface ArraySource {
    /// Room for an array's object header. G1 gives a large array whole regions, so an array of exactly 1 MiB takes two.
    int OBJECT_HEADER_BYTES = 64;

    /// Arrays of the heap, left to the garbage collector.
    ArraySource HEAP = new ArraySource() {
        @Override
        public byte[] take(int bytes) {
            return new byte[bytes];
        }

        @Override
        public void giveBack(byte[] array) {
            // The garbage collector reclaims the array.
        }
    };

    /// Returns an array of at least `bytes`, with arbitrary contents.
    byte[] take(int bytes);

    /// Takes back an array that is no longer in use.
    void giveBack(byte[] array);
}
