package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The cluster's active rebalance, or its last one. The moves that have not started are not stored: each active
/// controller plans them from the goal.
///
/// @param id the log index of its start
/// @param version the log index of its last change
public record RebalanceImage(long id, long version, State state, Goal goal, Progress progress, List<Move> inFlight) {
    public RebalanceImage {
        inFlight = List.copyOf(inFlight);
    }

    public enum State {
        RUNNING,
        PAUSED,
        DONE,
        CANCELLED,
        FAILED;

        public boolean isActive() {
            return this == RUNNING || this == PAUSED;
        }
    }

    /// @param removed the brokers to move all replicas off
    /// @param trigger why `balance.auto` has started the rebalance; empty if an operator has
    /// @param baselineMicros the 99th percentile of append latency before the start; empty if there were too few
    public record Goal(List<BrokerId> removed, String trigger, long startedMillis, OptionalLong baselineMicros) {
        public Goal {
            removed = removed.stream().distinct().sorted().toList();
        }

        public boolean isAutomatic() {
            return !trigger.isEmpty();
        }
    }

    /// A number of moves, and the bytes that they copy.
    public record Work(long moves, long bytes) {
        public static final Work NONE = new Work(0, 0);

        public static Work of(Collection<Move> moves) {
            return new Work(
                    moves.size(), moves.stream().mapToLong(Move::copiedBytes).sum());
        }

        public Work plus(Work that) {
            return new Work(moves + that.moves, bytes + that.bytes);
        }
    }

    /// @param slowedBytesPerSecond lowers each broker's `reassignment.bytes.per.second`
    /// @param note why the rebalance waits, was planned again or has failed; may be empty
    public record Progress(Work done, Work left, OptionalLong slowedBytesPerSecond, String note) {
        public static final Progress NONE = new Progress(Work.NONE, Work.NONE, OptionalLong.empty(), "");
    }

    /// A reassignment, followed by the election of the preferred leader. With equal lists it is only the election.
    ///
    /// @param sizeBytes the size of one replica
    public record Move(
            TopicPartition partition,
            List<BrokerId> from,
            List<BrokerId> to,
            long sizeBytes,
            long writtenBytesPerSecond) {
        public Move {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }

        public List<BrokerId> adding() {
            return to.stream().filter(broker -> !from.contains(broker)).toList();
        }

        public List<BrokerId> removing() {
            return from.stream().filter(broker -> !to.contains(broker)).toList();
        }

        public long copiedBytes() {
            return sizeBytes * adding().size();
        }

        public boolean canStartAt(PartitionImage image) {
            return image.reassignment().isEmpty() && image.replicas().equals(from);
        }

        public boolean isRunningAt(PartitionImage image) {
            return image.reassignment().filter(move -> move.target().equals(to)).isPresent();
        }

        public boolean isFinishedAt(PartitionImage image) {
            return image.reassignment().isEmpty() && image.replicas().equals(to);
        }
    }

    public boolean isActive() {
        return state.isActive();
    }

    public String note() {
        return progress.note();
    }

    /// Returns the current reassignment throttle of a broker with the given configured rate. Empty means no limit.
    public OptionalLong limit(OptionalLong bytesPerSecond) {
        return isActive()
                ? LongStream.concat(bytesPerSecond.stream(), progress.slowedBytesPerSecond().stream())
                        .min()
                : bytesPerSecond;
    }

    public RebalanceImage with(State nextState, Progress nextProgress, List<Move> nextInFlight) {
        return new RebalanceImage(id, version, nextState, goal, nextProgress, nextInFlight);
    }
}
