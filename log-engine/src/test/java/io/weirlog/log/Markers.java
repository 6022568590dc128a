package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Ends transactions in a log as a partition's leader does.
public final class Markers {
    private Markers() {}

    /// Appends a marker of a producer whose epoch rises with each transaction.
    ///
    /// @return why not, if it was not appended
    public static Optional<MarkerResult> append(
            PartitionLog log, TransactionMarker marker, LeaderEpoch epoch, long nowMillis) throws IOException {
        var refusal = log.admission().judge(marker, true);
        if (refusal.isEmpty()) {
            log.append(List.of(marker.encode(nowMillis)), epoch, nowMillis);
        }
        return refusal;
    }
}
