package io.weirlog.common;

import java.util.Optional;

/// The committed state of one partition's archive, as the metadata quorum keeps it.
///
/// @param start the first offset that can be read. It may lie inside a batch
/// @param end one past the last archived record
/// @param lastEpoch the leader epoch of the offset before `end`, if it is known
/// @param version the metadata index at which the end or the contents last changed
/// @param contents empty if and only if `start` equals `end`
/// @param backlogEnd where the committed records ended at a tiered archive's first upload, and at least `end`. Before
///     it, each replica may have applied the topic's former retention or compaction in its own way
public record ArchiveHead(
        Offset start,
        Offset end,
        Optional<LeaderEpoch> lastEpoch,
        long version,
        Optional<Contents> contents,
        Offset backlogEnd) {
    /// The version that a partition's first head replaces. No command has this index.
    public static final long NO_VERSION = 0;

    /// The manifest, with a summary that lets a leader schedule its work without a request to the store.
    ///
    /// @param sizeBytes the size of the objects that ended after the start when the manifest was written
    /// @param oldestEnd the end of the first of these objects
    /// @param oldestMillis the time from which retention counts that object's age
    public record Contents(
            String manifestKey,
            long sizeBytes,
            long writtenMillis,
            Offset oldestEnd,
            long oldestBytes,
            long oldestMillis) {}

    public ArchiveHead {
        Invariant.check(
                contents.isPresent() ? start.isBefore(end) : start.equals(end),
                "A1: an archive from %s to %s with %s",
                start,
                end,
                contents);
        backlogEnd = backlogEnd.isAfter(end) ? backlogEnd : end;
    }

    /// A head without a backlog.
    public ArchiveHead(
            Offset start, Offset end, Optional<LeaderEpoch> lastEpoch, long version, Optional<Contents> contents) {
        this(start, end, lastEpoch, version, contents, end);
    }

    /// Returns the head of an archive without records, which continues at `offset`.
    public static ArchiveHead emptyAt(Offset offset, Optional<LeaderEpoch> lastEpoch, long version) {
        return new ArchiveHead(offset, offset, lastEpoch, version, Optional.empty());
    }

    public Optional<String> manifestKey() {
        return contents.map(Contents::manifestKey);
    }

    public long sizeBytes() {
        return contents.map(Contents::sizeBytes).orElse(0L);
    }

    public boolean hasBacklog() {
        return backlogEnd.isAfter(end);
    }

    public ArchiveHead withoutBacklog() {
        return new ArchiveHead(start, end, lastEpoch, version, contents);
    }

    public ArchiveHead withVersion(long changed) {
        return new ArchiveHead(start, end, lastEpoch, changed, contents, backlogEnd);
    }

    /// Returns this head with its start raised to `offset`. An offset that raises the start must be before `end`.
    public ArchiveHead from(Offset offset) {
        return offset.isAfter(start) ? new ArchiveHead(offset, end, lastEpoch, version, contents, backlogEnd) : this;
    }
}
