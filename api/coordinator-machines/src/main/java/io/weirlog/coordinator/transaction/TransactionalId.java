package io.weirlog.coordinator.transaction;

import java.util.UUID;

/// Names one transactional producer in its cluster, whichever process runs it at the moment.
public record TransactionalId(String value) implements Comparable<TransactionalId> {
    /// The prefix of the transactional ids that brokers use for Write requests ([Writes]).
    static final String WRITER_PREFIX = "__write-";

    /// Returns the id of the writer that is created for this request if no existing writer is idle.
    public static TransactionalId ofWriter(UUID request) {
        return new TransactionalId(WRITER_PREFIX + request);
    }

    public boolean isWriter() {
        return value.startsWith(WRITER_PREFIX);
    }

    @Override
    public int compareTo(TransactionalId that) {
        return value.compareTo(that.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
