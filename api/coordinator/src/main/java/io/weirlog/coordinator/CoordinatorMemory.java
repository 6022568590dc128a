package io.weirlog.coordinator;

/// Divides a broker's memory for one kind of coordinators among its machines. Thread-safe.
///
/// A broker leads any number of the topic's partitions, and may have to load all of them at any moment. So each
/// partition that it leads gets only an equal part of the memory, and the state of the whole cluster fits into one
/// broker. Half of a part belongs to its machine. The other halves form a pool, so that one large group can use the
/// memory that the other partitions leave.
public final class CoordinatorMemory {
    private final long ownBytes;
    /// The pooled halves of all open leases, minus the bytes that they have borrowed. Guarded by this object.
    private long poolBytes;

    public CoordinatorMemory(long bytes, int partitions) {
        this.ownBytes = bytes / partitions / 2;
    }

    public synchronized Lease open() {
        poolBytes += ownBytes;
        return new Lease();
    }

    /// The budget of one machine, until it is closed.
    public final class Lease implements MemoryBudget, AutoCloseable {
        private long borrowedBytes;
        private boolean closed;

        private Lease() {}

        @Override
        public long bytesMax() {
            synchronized (CoordinatorMemory.this) {
                return ownBytes + Math.max(0, poolBytes + borrowedBytes);
            }
        }

        @Override
        public void holds(long bytes) {
            synchronized (CoordinatorMemory.this) {
                if (!closed) {
                    long borrowed = Math.max(0, bytes - ownBytes);
                    poolBytes -= borrowed - borrowedBytes;
                    borrowedBytes = borrowed;
                }
            }
        }

        @Override
        public void close() {
            synchronized (CoordinatorMemory.this) {
                if (!closed) {
                    holds(0);
                    poolBytes -= ownBytes;
                    closed = true;
                }
            }
        }
    }
}
