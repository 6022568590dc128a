package io.weirlog.coordinator.queue.message;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// How far a queue has come in one partition, in a form that is valid in every log with the same offsets. It names no
/// lease, topic id or leader epoch.
///
/// @param start the oldest unfinished job
/// @param next the cursor. Between `start` and it, only the jobs in `open` are unfinished
/// @param ordered whether the jobs have the hashes of their keys
/// @param dropped the jobs from `next` on that an operator has dropped
/// @param growth present if the topic's partitions must be read together; the first added partition, or 0 if unknown
/// @param isPending whether a transaction that has not ended would finish one of the open jobs
public record Progress(
        long start,
        long next,
        boolean ordered,
        List<Jobs> open,
        Kick kick,
        List<Long> dropped,
        OptionalInt growth,
        boolean isPending) {
    public Progress {
        open = List.copyOf(open);
        dropped = List.copyOf(dropped);
    }

    /// Unfinished jobs that differ only in their offsets.
    ///
    /// @param offsets the bytes of an `OffsetSet`
    /// @param place orders the jobs of one key across the partitions of their topic; empty for the first ones
    /// @param retry present while they wait for it
    public record Jobs(
            ByteString offsets,
            Optional<Long> place,
            long keyHash,
            int bytesEach,
            long timestampMillis,
            int attempts,
            int crashes,
            Optional<Wait> retry,
            Optional<Death> death) {}

    public record Wait(long dueWallMillis, long millis) {}

    /// The kicked letters that follow the cursor in a partition of the dead topic.
    ///
    /// @param letters those that lie before `end`
    /// @param owed those that the queue has yet to locate, in any partition
    public record Kick(long end, long letters, long owed, boolean redrives) {
        public static final Kick NONE = new Kick(0, 0, 0, false);
    }

    /// Whether a seek to `start` would give the same state.
    public boolean isPlain() {
        return next == start && kick.equals(Kick.NONE) && dropped.isEmpty() && growth.isEmpty();
    }

    /// An upper bound of the size of its encoding.
    public long sizeBytes() {
        return 64
                + 10L * dropped.size()
                + open.stream()
                        .mapToLong(jobs -> 64
                                + jobs.offsets().size()
                                + 3L
                                        * jobs.death()
                                                .map(Death::reason)
                                                .orElse("")
                                                .length())
                        .sum();
    }
}
