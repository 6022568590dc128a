package io.weirlog.replication.sync;

/// How logs are brought to stable storage.
///
/// @param threads the number of parallel syncs in each data directory
/// @param shared whether one call may serve many logs, where the file system can do that reliably
/// @param journalBytes the size of each data directory's journal, or 0 to use none
public record SyncConfig(int threads, boolean shared, int journalBytes) {
    public static final int JOURNAL_BYTES = 16 << 20;

    public SyncConfig(int threads, boolean shared) {
        this(threads, shared, JOURNAL_BYTES);
    }
}
