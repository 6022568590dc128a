package io.weirlog.metadata;

/// This voter's state differs from the active controller's at the same log index (M2). One of them was corrupted in
/// memory or on disk, or applied a command differently. Neither can be trusted until the faulty one is identified.
public final class StateDivergedException extends Exception {
    private static final long serialVersionUID = 1;

    public StateDivergedException(long index, String ownHash, String activeHash) {
        super(("M2: the metadata here differ from the active controller's at entry %d (hash %s here, %s there); compare"
                        + " the voters with \"weirlog metadata hash\", keep the metadata directory of the one that differs,"
                        + " remove it from the quorum and add it again empty")
                .formatted(index, ownHash, activeHash));
    }
}
