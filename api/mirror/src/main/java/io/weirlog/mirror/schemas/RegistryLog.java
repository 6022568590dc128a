package io.weirlog.mirror.schemas;

import io.weirlog.mirror.site.Site;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOffsetsRequest;

/// Tells with one call whether a registry has changed. Thread-safe.
///
/// The registry shows a change to nobody before `__schemas` has committed it. A leader reports its latest offset only
/// after a proof of its leadership, and not before it knows all that its predecessors have committed. A broker's claim
/// that the topic does not exist has no such proof, so it counts only with the newest metadata.
final class RegistryLog {
    private final Site site;
    private volatile boolean exists;
    private volatile long absentAtIndex;

    /// Equal ends in one leader epoch mean equal content.
    record End(int leaderEpoch, long offset) {
        /// A log that does not exist has no changes.
        static final End ABSENT = new End(0, 0);

        boolean includes(End other) {
            return leaderEpoch == other.leaderEpoch && offset >= other.offset;
        }
    }

    RegistryLog(Site site) {
        this.site = site;
    }

    /// Returns an end after all changes that were answered before the call.
    End end() {
        return site.retry(() -> exists || hasAppeared() ? latest() : End.ABSENT);
    }

    private boolean hasAppeared() {
        long index = site.newestIndex();
        if (index == absentAtIndex) {
            return false;
        }
        if (site.cluster(index, InternalTopics.SCHEMAS).getTopicsCount() == 0) {
            absentAtIndex = index;
            return false;
        }
        exists = true;
        return true;
    }

    private End latest() {
        var query = Positions.query(InternalTopics.SCHEMAS, 0, Positions.LATEST);
        try {
            var end = site.offset(ListOffsetsRequest.newBuilder().addPartitions(query));
            return new End(end.getLeaderEpoch(), end.getOffset());
        } catch (ProblemException e) {
            if (e.problem().getReason() != ErrorReason.ERROR_REASON_UNKNOWN_TOPIC) {
                throw e;
            }
            exists = false;
            throw new ProblemException(ServerProblems.retryable(e.problem()));
        }
    }
}
