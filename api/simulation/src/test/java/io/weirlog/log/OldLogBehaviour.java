package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.OptionalLong;

/// What logs once did, for the simulator's bug bank. Patched classes call it.
public final class OldLogBehaviour {
    private OldLogBehaviour() {}

    /// R4: an epoch is noted from its first batch on that compaction has left.
    public static Offset startOfFirstBatch(RecordBatch first, long endBefore) {
        return new Offset(first.baseOffset());
    }

    /// L3: damage is reported as any other failure of the disk.
    public static void failAsWrite(Object reports, DamagedLogException damage) throws IOException {
        throw new LogPoisonedException("retention has failed", new IOException(damage.getMessage()));
    }

    /// P5: a marker ends whatever its producer has open in the marker's epoch.
    public static int latest(Object marker) {
        return Integer.MAX_VALUE;
    }

    /// P3: what is replicated is taken for decided.
    public static long watermark(Object view, long highWatermark) {
        return highWatermark;
    }

    /// P3: the last batch has been replicated between two looks at the watermark. If it begins a transaction, that was
    /// not looked at.
    public static long watermarkSinceThen(Object view, long highWatermark) {
        var now = (LogView) view;
        var stable = now.lastStableOffset(highWatermark);
        return stable == now.latest().baseOffset() ? highWatermark : stable;
    }

    /// P2: a snapshot has kept no open transaction.
    public static OptionalLong noneOpen(Object entry) {
        return OptionalLong.empty();
    }
}
