package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Detects partitions that are repeatedly redirected to a leader that this client cannot reach, and so are never read.
/// Pure.
final class LeaderTrials {
    private final Duration patience;
    private final Map<PartitionRef, Trial> trials = new HashMap<>();

    /// @param failingNanos the start of the current run of failed redirects; empty if there is none
    private record Trial(Address leader, OptionalLong failingNanos) {}

    /// @param patience how long redirects may fail before the application gets an error
    LeaderTrials(Duration patience) {
        this.patience = patience;
    }

    /// Records that the partition was redirected to a broker.
    ///
    /// @param served whether the previous broker served it
    void begun(PartitionRef partition, Address leader, boolean served) {
        var before = trials.get(partition);
        trials.put(
                partition, new Trial(leader, before == null || served ? OptionalLong.empty() : before.failingNanos()));
    }

    /// Records that the partition has returned to the home stream.
    ///
    /// @param served whether the broker to which it was redirected served it
    /// @return the error to throw if redirects have failed for too long, which also restarts the timer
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
