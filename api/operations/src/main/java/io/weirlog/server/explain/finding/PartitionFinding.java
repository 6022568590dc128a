package io.weirlog.server.explain.finding;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.controller.LogEnd;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.metrics.SlowestAppends;
import io.weirlog.server.partition.RefusedAppends;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.ReplicaReport.End;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A finding about a partition.
public sealed interface PartitionFinding extends Finding {
    PartitionName partition();

    /// @param complete the replicas that are certain to have all its records; all are out of service
    /// @param absent the replicas that reported no log: their broker is down or silent, or the log is offline
    /// @param logs the log ends of the available replicas, the most complete first
    /// @param elected the replica that an unclean election would choose
    public record NoLeader(
            PartitionName partition,
            Optional<Since> since,
            List<BrokerId> complete,
            List<BrokerId> absent,
            List<LogEnd> logs,
            Optional<BrokerId> elected)
            implements PartitionFinding {}

    /// A recovery keeps the partition without a leader.
    public record Stopped(PartitionName partition, Optional<Since> since, Reason reason) implements PartitionFinding {
        public enum Reason {
            WAITING,
            CONFLICT,
            NO_LOG
        }
    }

    /// The partition is below `min.insync.replicas`, so it refuses appends with acks=all.
    public record TooFewInSync(PartitionName partition, Optional<Since> since, int inSync, int needed)
            implements PartitionFinding {}

    /// A replica is not in sync, or is out of service and still counts as in sync since nobody else has all records.
    ///
    /// @param leads whether the replica is the leader, in which case the partition is unavailable
    public record OutOfSync(
            PartitionName partition, BrokerId replica, boolean leads, Optional<Since> since, ReplicaTrouble trouble)
            implements PartitionFinding {}

    /// A replica has damaged batches that are not repaired yet.
    ///
    /// @param contacts of the replicas that could not be asked for a copy, and are still missing
    public record Damaged(PartitionName partition, BrokerId replica, ReplicaDamage damage, List<Contact> contacts)
            implements PartitionFinding {
        @Override
        public Optional<Since> since() {
            return Optional.empty();
        }
    }

    /// The reason why a replica is out of sync.
    sealed interface ReplicaTrouble {
        record OutOfService(List<Contact> contacts) implements ReplicaTrouble {}

        record Silent(List<Contact> contacts) implements ReplicaTrouble {}

        record Demoted() implements ReplicaTrouble {}

        record Opening() implements ReplicaTrouble {}

        /// The replica has no fault of its own, but no leader to fetch from.
        record Leaderless() implements ReplicaTrouble {}

        record Failed(String message, End end) implements ReplicaTrouble {}

        /// @param message how full the disk is
        record DiskFull(String message) implements ReplicaTrouble {}

        record Behind(ReplicaLag lag) implements ReplicaTrouble {}

        record Unknown() implements ReplicaTrouble {}
    }

    /// An open transaction blocks read_committed consumers.
    ///
    /// @param since when the transaction began
    /// @param transactionalId empty if it is unknown, or the caller may not see it
    /// @param appended the time of the producer's last append, by the producer's clock
    public record ReadersHeldBack(
            PartitionName partition,
            Optional<Since> since,
            long producerId,
            Optional<String> transactionalId,
            long startOffset,
            Instant appended)
            implements PartitionFinding {}

    /// @param broker the broker that refused the appends
    public record AppendsRefused(PartitionName partition, BrokerId broker, RefusedAppends.Refusals refusals)
            implements PartitionFinding {
        @Override
        public Optional<Since> since() {
            return Optional.of(Since.exactly(refusals.first()));
        }
    }

    /// @param broker the partition's leader
    public record AppendTimes(PartitionName partition, BrokerId broker, SlowestAppends.Slowest slowest)
            implements PartitionFinding {
        public AppendTimes withoutClient() {
            return new AppendTimes(partition, broker, slowest.withoutClient());
        }

        @Override
        public Optional<Since> since() {
            return Optional.of(Since.exactly(slowest.at()));
        }
    }
}
