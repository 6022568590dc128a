package io.weirlog.simulation;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.simulation.LogContent.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What is true of one partition.
final class PartitionTruth {
    final ArrayList<Entry> committed = new ArrayList<>();
    final Map<Integer, String> leaders = new HashMap<>();
    /// By value, the offset that was told.
    final TreeMap<Long, Long> acknowledged = new TreeMap<>();
    /// Values whose writers were told that they are not in the log, and never will be.
    final Set<Long> notAppended = new HashSet<>();
    final AcknowledgedMarkers markers = new AcknowledgedMarkers();
    /// Of the last unclean election: what older leaders say does not count any more.
    int uncleanEpoch = -1;
    int uncleanElections;
    boolean uncleanTakenOver = true;

    /// Of the last election that the metadata call unclean, also if its leader had all records.
    int forcedEpoch = -1;

    /// The end of the last unclean leader's log at its election.
    long takenOverEnd;

    /// The end of another history's archive head, at which a leader has begun with an empty log.
    long takenHeadEnd;

    long deletedUpTo;
    /// The highest watermark with which a leader lost its log or its life. It may have risen in that very event.
    /// The oracle then reads the records from the first replica that shows them as committed.
    long finalWatermark;
    /// The leaders that their brokers no longer list. Each can still commit until its shard reaches the release.
    final List<PartitionHost> releasedLeaders = new ArrayList<>();

    /// Whether a leader has reached the watermark although none of its broker's views showed that.
    boolean wasReachedUnseen(long watermark) {
        return watermark <= finalWatermark
                || releasedLeaders.stream()
                        .anyMatch(host -> watermark <= host.highWatermark().value());
    }

    /// From now on two histories may write the partition, and only [RecoveryOracle] judges their leaders.
    void fork() {
        uncleanEpoch = Integer.MAX_VALUE;
        uncleanTakenOver = false;
        acknowledged.clear();
    }

    boolean isForked() {
        return uncleanEpoch == Integer.MAX_VALUE;
    }

    boolean hadUncleanElection() {
        return uncleanEpoch >= 0;
    }

    /// Whether an unclean election has overruled the leader of that epoch: what it says no longer counts.
    boolean isOverruled(LeaderEpoch epoch) {
        return !uncleanTakenOver || epoch.value() < uncleanEpoch;
    }

    /// Whether the record that was committed at that offset has this value, or nobody knows what it has.
    boolean mayHold(long offset, long value) {
        var entry = committed.get(Math.toIntExact(offset));
        return entry.value() == value || entry.equals(Entry.UNKNOWN);
    }
}
