package io.weirlog.metadata.command;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.HistoryPosition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A change of the metadata's history, or a step of a recovery (ADR 40).
public sealed interface HistoryRequest {
    int ITEMS_MAX = 1_000;

    /// The first command of an active controller. The era takes its id from the request id, which must be random.
    ///
    /// @param cold whether the controller had no running predecessor, so that its metadata may be a copy
    record BeginEra(boolean cold) implements HistoryRequest {
        public BeginEra() {
            this(false);
        }
    }

    /// Opens a recovery, unless the history contains the position.
    ///
    /// @param seen the position that a node has presented; empty for `force-single`
    /// @param nowMillis the proposer's time, from which the new ids and epochs are derived
    record Open(Optional<HistoryPosition> seen, long nowMillis) implements HistoryRequest {
        /// Opens a recovery that pauses writes to tiered topics. Era ids are random, so no history contains era 0.
        public static Open forNewerHeads(long seenIndex, long nowMillis) {
            return new Open(Optional.of(new HistoryPosition(0, 0, seenIndex)), nowMillis);
        }

        public boolean isForNewerHeads() {
            return seen.filter(position -> position.origin() == 0 && position.era() == 0)
                    .isPresent();
        }
    }

    /// Lists some of the logs on a broker's disks.
    ///
    /// @param foreign whether the broker has followed another history
    /// @param last whether the broker has no further logs
    record Report(BrokerId broker, BrokerEpoch epoch, boolean foreign, List<FoundLog> logs, boolean last)
            implements HistoryRequest {
        public Report {
            logs = List.copyOf(logs);
        }
    }

    /// @param lastEpoch 0 if the log has none
    /// @param partitionsMin the number of partitions of an internal topic, otherwise 0
    /// @param configs those of an internal topic, otherwise empty
    record FoundLog(TopicPartition id, String topic, int lastEpoch, int partitionsMin, Map<String, String> configs) {
        public FoundLog {
            configs = Collections.unmodifiableMap(new TreeMap<>(configs));
        }
    }

    /// Applies the verdicts whose partitions have not changed since.
    record Settle(List<ReviewVerdict> verdicts) implements HistoryRequest {
        public Settle {
            verdicts = List.copyOf(verdicts);
        }
    }

    /// @param broker whose log the verdict is about
    /// @param discarded the replicas whose logs cannot follow the leader's
    /// @param forks the fork that results if the partition continues with a broker's log, from feature level 5 on
    record ReviewVerdict(
            TopicPartition id,
            long partitionEpoch,
            Step step,
            BrokerId broker,
            List<BrokerId> discarded,
            Map<BrokerId, Fork> forks) {
        public ReviewVerdict {
            discarded = List.copyOf(discarded);
            forks = Collections.unmodifiableMap(new TreeMap<>(forks));
        }

        public ReviewVerdict(
                TopicPartition id, long partitionEpoch, Step step, BrokerId broker, List<BrokerId> discarded) {
            this(id, partitionEpoch, step, broker, discarded, Map.of());
        }
    }

    enum Step {
        /// The leader has all records of this log from another history, so its replica may follow.
        ADMIT,
        /// No leader has all records of this log from another history, so the partition must stop.
        STOP,
        /// This log contains the other logs' records, so its broker becomes the leader.
        LEAD,
        /// This log contradicts the most complete one.
        CONFLICT,
        /// The broker has set its discarded log aside.
        SET_ASIDE
    }

    /// An operator continues the recovery without the brokers that are out of service.
    record Proceed() implements HistoryRequest {}

    /// An operator chooses the log with which a stopped partition resumes.
    record Choose(TopicPartition id, BrokerId broker) implements HistoryRequest {}

    /// An operator ends the recovery, which allows deletions again.
    record End() implements HistoryRequest {}

    /// Gives each topic the savepoint of a rehearsal, unless the topics have one.
    ///
    /// @param siteVersion the version of the role REHEARSING under which the ends were read
    /// @param ends the high watermarks of all partitions at one instant
    record Save(long siteVersion, Map<TopicId, List<Long>> ends) implements HistoryRequest {
        public Save {
            ends = Collections.unmodifiableMap(new TreeMap<>(ends));
        }
    }

    /// Drops the last records of a topic that a mirror has closed (R14).
    ///
    /// @param ifMirror the value that the topic's config `mirror` must have
    /// @param ends for each partition, the first offset that is dropped
    record Cut(String topic, String ifMirror, List<Long> ends) implements HistoryRequest {
        public Cut {
            ends = List.copyOf(ends);
        }
    }
}
