package io.weirlog.replication.scrub;

import io.weirlog.log.LogScrub;
import io.weirlog.log.ScrubFinding;
import java.util.ArrayList;
import java.util.List;

/// A scrub of some partitions of one topic that an operator has requested. Thread-safe: each data directory
/// contributes its replicas.
public final class RequestedScrub {
    private static final int FINDINGS_MAX = 100;

    private final List<Finding> findings = new ArrayList<>();
    private final List<Integer> unread = new ArrayList<>();
    private int replicasLeft;
    private long readBytes;
    private long findingCount;

    public record Finding(int partition, ScrubFinding found) {}

    /// @param findings the first hundred of `findingCount`
    /// @param unread the partitions whose replicas are out of service, or not on this broker
    public record Progress(
            int replicasLeft, long readBytes, List<Finding> findings, long findingCount, List<Integer> unread) {}

    RequestedScrub(int replicas) {
        this.replicasLeft = replicas;
    }

    synchronized void read(int partition, LogScrub.Step step) {
        readBytes += step.bytes();
        if (step.finding().isPresent() && ++findingCount <= FINDINGS_MAX) {
            findings.add(new Finding(partition, step.finding().get()));
        }
    }

    synchronized void ended(int partition, boolean isWhole) {
        replicasLeft--;
        if (!isWhole) {
            unread.add(partition);
        }
    }

    synchronized boolean isDone() {
        return replicasLeft == 0;
    }

    synchronized Progress progress() {
        return new Progress(replicasLeft, readBytes, List.copyOf(findings), findingCount, List.copyOf(unread));
    }
}
