package io.weirlog.replication.execution;

/// The clocks that partitions use.
public interface ReplicationClock {
    ReplicationClock SYSTEM = new ReplicationClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    };

    /// Monotonic, for deadlines; only differences mean anything.
    long nanoTime();

    /// Milliseconds since the epoch, for records' timestamps; it may jump.
    long wallMillis();

    /// The time by which records expire: [#wallMillis], or less while a jump of it is distrusted. One thread calls it,
    /// once for each pass of retention. It must not wait for a disk.
    default long retentionMillis() {
        return wallMillis();
    }

    /// Returns [#retentionMillis] without advancing it towards a clock that has jumped. Thread-safe.
    default long trustedMillis() {
        return wallMillis();
    }
}
