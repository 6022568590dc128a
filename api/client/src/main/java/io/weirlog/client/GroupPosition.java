package io.weirlog.client;

/// The position at which a group resumes reading a partition.
///
/// @param nextOffset one past the offset of the last processed record
/// @param note kept with the offset, at most 4,096 bytes; empty for none
public record GroupPosition(long nextOffset, String note) {
    public GroupPosition {
        Checks.atLeast("nextOffset", nextOffset, 0);
    }

    /// Returns a position without a note.
    public static GroupPosition of(long nextOffset) {
        return new GroupPosition(nextOffset, "");
    }

    /// Returns the position just after this record.
    public static GroupPosition after(ConsumerRecord record) {
        return of(record.offset() + 1);
    }

    public GroupPosition withNote(String note) {
        return new GroupPosition(nextOffset, note);
    }
}
