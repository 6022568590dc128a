package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// What came of the brokers that were named as leaders of partitions: one that cannot be reached from here is named
/// again and again, and its partitions are never read. Pure.
final class LeaderTrials {
    private final Duration patience;
    private final Map<PartitionRef, Trial> trials = new HashMap<>();

    /// @param failingNanos since when the partition has come back from one after the other unserved;
    ///     empty: it has not
    private record Trial(Address leader, OptionalLong failingNanos) {}

    /// @param patience after so long without being served it is the user's
    LeaderTrials(Duration patience) {
        this.patience = patience;
    }

    /// The partition goes to a broker.
    ///
    /// @param served whether it was served where it was
    void begun(PartitionRef partition, Address leader, boolean served) {
        var before = trials.get(partition);
        trials.put(
                partition, new Trial(leader, before == null || served ? OptionalLong.empty() : before.failingNanos()));
    }

    /// The partition comes back.
    ///
    /// @param served whether it was served there
    /// @return what the user has to know, if that has gone on for too long; then it is counted anew
    Optional<WeirlogException> ended(PartitionRef partition, boolean served, long nowNanos) {
        var trial = trials.remove(partition);
        if (trial == null || served) {
            return Optional.empty();
        }
        var sinceNanos = trial.failingNanos().orElse(nowNanos);
        if (nowNanos - sinceNanos >= patience.toNanos()) {
            return Optional.of(unserved(partition, trial.leader()));
        }
        trials.put(partition, new Trial(trial.leader(), OptionalLong.of(sinceNanos)));
        return Optional.empty();
    }

    private WeirlogException unserved(PartitionRef partition, Address leader) {
        return WeirlogException.local(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_UNSPECIFIED,
                partition + " could not be read for " + patience.toMillis() + " ms: the cluster says that " + leader
                        + " leads it, which does not serve this client");
    }
}
