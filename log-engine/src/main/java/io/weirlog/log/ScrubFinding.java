package io.weirlog.log;

/// Damage that a scrub has found in one segment.
///
/// @param offsets those of the whole segment
/// @param problem names the file
public record ScrubFinding(Kind kind, OffsetRange offsets, String problem) {
    public enum Kind {
        /// Batches are damaged, lost or unreadable. Only another replica can replace them.
        BATCHES,
        /// The batches are sound, and an index is not. The owner rebuilds it in [PartitionLog#applyRetention].
        INDEX
    }
}
