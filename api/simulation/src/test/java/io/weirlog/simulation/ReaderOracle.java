package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.grpc.consume.ReadPort;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.v1.Problem;

/// Checks what brokers tell readers.
final class ReaderOracle {
    private final ClusterSim cluster;

    ReaderOracle(ClusterSim cluster) {
        this.cluster = cluster;
    }

    private PartitionTruth truth(TopicPartition id) {
        return cluster.oracle.truth(id);
    }

    void consumed(SimLife life, TopicPartition id, long offset, Entry entry) {
        cluster.oracle.replicas.look(life);
        consumed(id, offset, entry);
    }

    /// What a client got from a broker some time ago.
    void consumed(TopicPartition id, long offset, Entry entry) {
        var truth = truth(id);
        if (!truth.isOverruled(new LeaderEpoch(entry.epoch()))) {
            check(
                    offset < truth.committed.size()
                            && truth.committed.get((int) offset).agreesWith(entry),
                    "R7: a reader of p%s is shown %s at %s, which is not committed",
                    id.partition(),
                    entry,
                    offset);
        }
    }

    /// Offsets have no gaps: nothing is compacted.
    void skipped(TopicPartition id, long from, long to) {
        cluster.oracle.noteStarts(id);
        check(
                truth(id).deletedUpTo >= to || truth(id).hadUncleanElection() || areMarkers(id, from, to),
                "consumer: a reader of p%s is shown the records from %s on after those up to %s",
                id.partition(),
                to,
                from);
    }

    /// The ends of transactions are shown to nobody.
    private boolean areMarkers(TopicPartition id, long from, long to) {
        var committed = truth(id).committed;
        return to <= committed.size()
                && committed.subList((int) from, (int) to).stream().allMatch(Entry::isMarker);
    }

    /// A reader of committed records has gone on from one offset to another, and was shown nothing between the two.
    void passedCommitted(TopicPartition id, long from, long to) {
        cluster.oracle.noteStarts(id);
        var truth = truth(id);
        if (truth.hadUncleanElection() || cluster.plan.compacted()) {
            return;
        }
        for (var offset = Math.max(from, truth.deletedUpTo); offset < to; offset++) {
            var entry = truth.committed.get((int) offset);
            check(
                    entry.equals(Entry.UNKNOWN) || entry.isMarker() || cluster.transactions.isAborted(entry.value()),
                    "P3: a reader of committed records of p%s passes over %s at %s, %s",
                    id.partition(),
                    entry,
                    offset,
                    cluster.transactions.describe(entry.value()));
        }
    }

    /// All that the reader has got was committed: only what was deleted, or given up by an unclean election, can be
    /// refused.
    void readerRefused(TopicPartition id, long position, Problem problem) {
        cluster.oracle.noteStarts(id);
        check(
                truth(id).deletedUpTo > position || truth(id).hadUncleanElection(),
                "consumer: offset %s of p%s is refused, committed are [%s, %s): %s",
                position,
                id.partition(),
                truth(id).deletedUpTo,
                truth(id).committed.size(),
                problem.getMessage());
    }

    /// @param committed the end when the question was asked
    void latestTold(SimLife life, TopicPartition id, ReadPort.Latest answer, long committed) {
        check(
                answer.offset() >= committed || truth(id).hadUncleanElection(),
                "consumer: %s says that p%s ends at %s, committed are %s",
                life,
                id.partition(),
                answer.offset(),
                committed);
    }
}
