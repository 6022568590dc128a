package io.weirlog.client;

import io.weirlog.common.Backoff;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The state that [PartitionRoutes] keeps for one partition.
final class PartitionRoute {
    /// How long a partition avoids an offered source or a leader that has failed.
    private static final Backoff RETRY = new Backoff(250, 60_000);

    final PartitionReading reading;
    final long createdNanos = System.nanoTime();
    Optional<Address> source = Optional.empty();
    SourceKind kind = SourceKind.OFFERED;
    boolean isHome = true;

    @Nullable
    DirectStream stream;

    int failures;
    /// The leader that has failed before it served anything.
    Optional<Address> unreached = Optional.empty();
    /// The time from which an offered source, a follower or that leader may be tried.
    long retryNanos = createdNanos;
    /// The start of the current run of redirects that served nothing.
    OptionalLong unservedSinceNanos = OptionalLong.empty();

    enum SourceKind {
        OFFERED,
        LEADER,
        /// The source is a leader, from which another broker forwards the records.
        RELAYED,
        FOLLOWER
    }

    PartitionRoute(PartitionReading reading) {
        this.reading = reading;
    }

    boolean isRelayed() {
        return kind == SourceKind.RELAYED && source.isPresent();
    }

    boolean belongsOn(DirectStream candidate) {
        return source.isPresent() && candidate.readsFrom(source.get(), isRelayed());
    }

    void backOff(long nowNanos) {
        retryNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(RETRY.millis(failures++));
    }

    void detach() {
        if (stream != null) {
            stream.remove(reading);
            stream = null;
        }
    }
}
