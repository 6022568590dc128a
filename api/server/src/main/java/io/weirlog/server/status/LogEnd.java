package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import java.util.Comparator;
import java.util.List;

/// How far one replica's log goes.
///
/// @param epochs the latest ones that wrote it, the latest first; empty if it never had a record
public record LogEnd(BrokerId broker, long startOffset, long endOffset, List<EpochEnd> epochs) {
    /// @param endOffset one past the last record that the epoch wrote
    public record EpochEnd(int epoch, long endOffset) {}

    /// The most complete first: a log that a later epoch wrote has all that was acknowledged before that epoch.
    public static final Comparator<LogEnd> MOST_COMPLETE_FIRST = Comparator.comparingInt(LogEnd::lastEpoch)
            .thenComparingLong(LogEnd::endOffset)
            .reversed();

    public LogEnd {
        epochs = List.copyOf(epochs);
    }

    private int lastEpoch() {
        return epochs.isEmpty() ? -1 : epochs.getFirst().epoch();
    }

    /// How many offsets of `other` this log lacks or has other records at.
    public long lacksOf(LogEnd other) {
        return Math.max(0, other.endOffset - Math.max(other.startOffset, commonEnd(other)));
    }

    /// Up to where both hold the same: the end of the latest epoch that wrote both, in the shorter of the two (R1).
    private long commonEnd(LogEnd other) {
        for (var own : epochs) {
            for (var its : other.epochs) {
                if (own.epoch() == its.epoch()) {
                    return Math.min(own.endOffset(), its.endOffset());
                }
            }
        }
        return 0;
    }
}
