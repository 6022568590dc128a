package io.weirlog.simulation;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BinaryOperator;

/// The latest marker of each producer that a leader of one partition has acknowledged.
///
/// A coordinator does not send an acknowledged marker again. If an unclean election loses it (R12), its
/// transaction stays open in that partition. This is the only exception to P4.
final class AcknowledgedMarkers {
    private static final BinaryOperator<Acknowledged> LATEST =
            BinaryOperator.maxBy(Comparator.comparingInt(Acknowledged::number).thenComparingInt(Acknowledged::epoch));

    private final Map<Long, Acknowledged> byProducer = new HashMap<>();

    /// @param number of the transaction
    /// @param epoch of the leader
    private record Acknowledged(int number, int epoch) {}

    void add(long producerId, int number, int leaderEpoch) {
        byProducer.merge(producerId, new Acknowledged(number, leaderEpoch), LATEST);
    }

    /// Whether the log lacks the producer's latest marker, which was acknowledged only before an unclean election.
    ///
    /// @param numberInLog of the producer's last marker in the log
    /// @param uncleanEpoch the leader epoch that the last unclean election began; empty if there was none
    boolean isLost(long producerId, OptionalInt numberInLog, OptionalInt uncleanEpoch) {
        var latest = byProducer.get(producerId);
        return latest != null
                && uncleanEpoch.isPresent()
                && latest.epoch() < uncleanEpoch.getAsInt()
                && (numberInLog.isEmpty() || numberInLog.getAsInt() < latest.number());
    }
}
