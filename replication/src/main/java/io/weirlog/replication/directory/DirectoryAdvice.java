package io.weirlog.replication.directory;

/// The cause and the remedy for a data directory that keeps replicas offline although no disk has failed.
///
/// @param cause a clause without a full stop
/// @param remedy whole sentences
public record DirectoryAdvice(String directory, String cause, String remedy) {
    /// The cause and the remedy, for logs and lists.
    public String problem() {
        return cause + ". What to do: " + remedy;
    }

    /// Returns the directory's entry for the list of a broker's failed directories.
    public String text() {
        return directory + ": " + problem();
    }
}
