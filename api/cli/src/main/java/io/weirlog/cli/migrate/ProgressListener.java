package io.weirlog.cli.migrate;

/// Receives the progress of a migration, from several threads.
public interface ProgressListener {
    /// So many offsets more were copied, or compared.
    void advanced(long offsets);

    /// Whether the move is to come to its end: the next one goes on from there.
    boolean isStopped();
}
