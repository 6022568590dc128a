package io.weirlog.log;

/// How much of a compacted log has to come from a replica that has dropped other deletes. Pure.
///
/// Replicas drop tombstones and markers independently, each in the order of their offsets ([DeleteOrder]). A log
/// that joins the records of one replica with the deletes of another could bring a deleted key back.
enum RepairScope {
    /// Both logs have dropped the same deletes, or none that concerns the holes.
    HOLES,
    /// The other replica has dropped more. The holes may lack a delete whose records this log still has, so everything
    /// before them is replaced too, the oldest segment first.
    FROM_START,
    /// This log has dropped more. The holes may get records whose deletes it lacks, so everything up to the last of
    /// these is replaced too, the newest segment first.
    TO_LAST_DROPPED;

    /// @param from where the first hole begins
    /// @param ownEnd see [DroppedDeletes#end]
    static RepairScope of(long from, long ownEnd, long otherEnd) {
        if (ownEnd == otherEnd || Math.max(ownEnd, otherEnd) <= from) {
            return HOLES;
        }
        return otherEnd > ownEnd ? FROM_START : TO_LAST_DROPPED;
    }
}
