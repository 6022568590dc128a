package io.weirlog.cli.migrate;

/// Receives the progress of a migration, from several threads.
public interface ProgressListener {
    /// Reports the number of newly copied or compared offsets.
    void advanced(long offsets);

    /// Returns whether the run should stop. The next run resumes from that point.
    boolean isStopped();
}
