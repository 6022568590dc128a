package io.weirlog.server.clock;

import io.weirlog.replication.execution.ReplicationClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A node's wall clock, replaced by the time of most nodes while it is far from that (ADR 74). Thread-safe.
///
/// Clocks are compared by their offsets from this node's monotonic clock. So a step of the own wall clock is corrected
/// at once, before another node has been asked.
public final class ClusterClock implements ReplicationClock, InstantSource {
    /// Clocks agree if they differ by at most this. It is far above the error of a reading.
    public static final long SKEW_MILLIS_MAX = 10_000;

    /// The monotonic clock may stand still while a machine is suspended, so an unconfirmed time must not last.
    static final int SILENT_VOTES_MAX = 30;

    private final ReplicationClock machine;
    /// The offset of the cluster's time; empty if the nodes have not agreed on one.
    private volatile OptionalLong agreed = OptionalLong.empty();

    private int silentVotes;

    public ClusterClock(ReplicationClock machine) {
        this.machine = machine;
    }

    public static boolean agree(long millis, long otherMillis) {
        return Math.abs(millis - otherMillis) <= SKEW_MILLIS_MAX;
    }

    /// Returns the median, if more than half of the clocks agree with it.
    public static OptionalLong majority(Collection<Long> offsets) {
        return offsets.stream()
                .mapToLong(Long::longValue)
                .sorted()
                .skip(offsets.size() / 2)
                .limit(1)
                .filter(median ->
                        2 * offsets.stream().filter(one -> agree(one, median)).count() > offsets.size())
                .findFirst();
    }

    /// Takes the readings of other nodes' clocks. Without a majority, a clock that has kept the former time wins.
    ///
    /// @param others each node's wall time minus this node's monotonic time, in milliseconds
    /// @return whether another node has confirmed this node's own clock
    public synchronized boolean vote(Collection<Long> others) {
        if (others.isEmpty()) {
            silentVotes = Math.min(silentVotes + 1, SILENT_VOTES_MAX);
            agreed = silentVotes < SILENT_VOTES_MAX ? agreed : OptionalLong.empty();
            return false;
        }
        silentVotes = 0;
        long own = ownOffsetMillis();
        var all = Stream.concat(Stream.of(own), others.stream()).toList();
        var majority = majority(all);
        var former = agreed;
        var chosen = majority.isPresent() || former.isEmpty()
                ? majority
                : all.stream()
                        .mapToLong(Long::longValue)
                        .filter(one -> agree(one, former.getAsLong()))
                        .findFirst();
        boolean isRight = chosen.isPresent() && agree(own, chosen.getAsLong());
        agreed = isRight ? OptionalLong.of(own) : chosen;
        return isRight && majority.isPresent();
    }

    public boolean isCorrected() {
        long ownMillis = machine.wallMillis();
        return corrected(ownMillis) != ownMillis;
    }

    /// Returns the machine's wall time minus its monotonic time, which changes when the wall clock steps.
    public long ownOffsetMillis() {
        return machine.wallMillis() - monotonicMillis();
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(machine.nanoTime());
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long wallMillis() {
        return corrected(machine.wallMillis());
    }

    private long corrected(long ownMillis) {
        var offset = agreed;
        if (offset.isEmpty()) {
            return ownMillis;
        }
        long clusterMillis = offset.getAsLong() + monotonicMillis();
        return agree(ownMillis, clusterMillis) ? ownMillis : clusterMillis;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(wallMillis());
    }

    /// Returns the earlier of the machine's time and the cluster's, which is the time that retention may remember.
    public ReplicationClock earlier() {
        return new ReplicationClock() {
            @Override
            public long nanoTime() {
                return machine.nanoTime();
            }

            @Override
            public long wallMillis() {
                long ownMillis = machine.wallMillis();
                return Math.min(ownMillis, corrected(ownMillis));
            }
        };
    }

    /// Returns the clock for partitions. Other nodes can make records expire later than by `local`, but never earlier.
    public ReplicationClock limiting(ReplicationClock local) {
        return new ReplicationClock() {
            @Override
            public long nanoTime() {
                return local.nanoTime();
            }

            @Override
            public long wallMillis() {
                return corrected(local.wallMillis());
            }

            @Override
            public long retentionMillis() {
                return Math.min(local.retentionMillis(), wallMillis());
            }

            @Override
            public long trustedMillis() {
                return Math.min(local.trustedMillis(), wallMillis());
            }
        };
    }
}
