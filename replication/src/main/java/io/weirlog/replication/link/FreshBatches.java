package io.weirlog.replication.link;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogSlice;
import io.weirlog.log.PartitionLog;
import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// A copy of a leader's latest write, if that is small. A caught-up follower is sent these bytes, which saves reading
/// them back from the log.
///
/// The copy is on the heap and lives only as long as its offer, of which a stream keeps one for each partition. So it
/// needs no release, and an idle partition holds none.
///
/// @param log the log to which the batches were written in `epoch`
/// @param batches the batches as stored; they must not be modified
public record FreshBatches(PartitionLog log, LeaderEpoch epoch, Offset base, Offset end, ByteBuffer batches) {
    /// Above this size, reading from the log is cheaper than copying.
    static final int BYTES_MAX = 16 << 10;

    /// @param base the base offset of the first batch
    /// @param written the batches as they were given to the log, at its end, in this order
    /// @return empty if there is no point in a copy
    public static Optional<FreshBatches> of(
            PartitionLog log, LeaderEpoch epoch, Offset base, List<ByteBuffer> written) {
        long bytes = 0;
        for (var batch : written) {
            bytes += batch.remaining();
        }
        // With log append time, the log has rewritten the timestamps and checksums, so a copy would differ from it.
        if (bytes == 0 || bytes > BYTES_MAX || log.config().stampsAppendTime()) {
            return Optional.empty();
        }
        var copy = ByteBuffer.allocate((int) bytes);
        var next = base.value();
        for (var batch : written) {
            var at = copy.position();
            copy.put(batch.duplicate());
            RecordBatch.stampBaseOffset(copy, at, next);
            RecordBatch.stampLeaderEpoch(copy, at, epoch.value());
            next = RecordBatch.at(copy, at).nextOffset();
        }
        return Optional.of(new FreshBatches(log, epoch, base, new Offset(next), copy.flip()));
    }

    /// Returns the unsent `former` batches followed by these. Returns only these if the two are not adjacent, or are
    /// too large together.
    FreshBatches after(FreshBatches former) {
        var bytes = former.batches.remaining() + batches.remaining();
        if (!former.isOf(log, epoch) || !former.end.equals(base) || bytes > BYTES_MAX) {
            return this;
        }
        var both = ByteBuffer.allocate(bytes)
                .put(former.batches.duplicate())
                .put(batches.duplicate())
                .flip();
        return new FreshBatches(log, epoch, former.base, end, both);
    }

    /// Returns whether the batches are from this log and epoch, and so still in it: only a new epoch can truncate them.
    public boolean isOf(PartitionLog asked, LeaderEpoch askedEpoch) {
        return log.equals(asked) && epoch.equals(askedEpoch);
    }

    /// Returns whether the batches begin at the follower's log end and fit into `bytesMax`.
    public boolean continues(Offset followerEnd, int bytesMax) {
        return base.equals(followerEnd) && batches.remaining() <= bytesMax;
    }

    public LogSlice slice() {
        return LogSlice.ofCopy(batches, base, end);
    }
}
