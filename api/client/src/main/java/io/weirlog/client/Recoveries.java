package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.ChooseLogRequest;
import io.weirlog.v1.ConflictingLog;
import io.weirlog.v1.ContinueRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.EndRecoveryRequest;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.StoppedPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Guides the recovery from a rollback of the metadata. Every call blocks, and may be repeated. Thread-safe.
public final class Recoveries {
    private final UnaryCalls calls;
    private final Duration timeout;

    /// The metadata under which a log was written.
    public enum History {
        /// The metadata that the controllers have now.
        CURRENT,
        /// The newer metadata that the controllers have lost.
        LOST
    }

    /// A recovery, and whether the cluster would end it.
    ///
    /// @param endRefusal why [Recoveries#end()] would be refused now, as readable text, apart from the recovery's
    ///     `resumeReason`. Brokers before version 0.5.0 name no such reason
    public record Outlook(RecoveryDescription recovery, Optional<String> endRefusal) {}

    Recoveries(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Returns the open recovery, or else the last one.
    public RecoveryDescription describe() {
        return description(status());
    }

    /// Works like [#describe], and also returns what holds up the end.
    public Outlook outlook() {
        var answer = status();
        return new Outlook(
                description(answer), Optional.of(answer.getEndRefusal()).filter(reason -> !reason.isEmpty()));
    }

    private static RecoveryDescription description(DescribeRecoveryResponse answer) {
        var cause = new RecoveryDescription.Cause(
                Instant.ofEpochSecond(answer.getOpenTime().getSeconds()),
                answer.getForced(),
                answer.getFormerIndex(),
                answer.getSeenIndex());
        var found = answer.getFoundPartitionsList().stream()
                .map(one -> new PartitionRef(one.getTopic(), one.getPartition()));
        var expiring = answer.getExpiringTopicsList().stream()
                .map(one -> new RecoveryDescription.Expiring(one.getTopic(), new TreeMap<>(one.getConfigsMap())));
        return new RecoveryDescription(
                answer.getOpen(),
                answer.hasOpenTime() ? Optional.of(cause) : Optional.empty(),
                brokers(answer.getAwaitedBrokerIdsList(), answer.getSkippedBrokerIdsList()),
                new RecoveryDescription.Found(
                        List.copyOf(answer.getFoundTopicsList()), found.toList(), answer.getFoundLogCount()),
                answer.getStoppedPartitionsList().stream()
                        .map(Recoveries::stopped)
                        .toList(),
                answer.getStoppedPartitionCount(),
                expiring.toList(),
                answer.getExpiringTopicCount(),
                Optional.of(answer.getResumeReason()).filter(reason -> !reason.isEmpty()));
    }

    private DescribeRecoveryResponse status() {
        return calls.call(
                RecoveryServiceGrpc.getDescribeRecoveryMethod(), DescribeRecoveryRequest.getDefaultInstance(), timeout);
    }

    /// Stops waiting for the brokers that are down. A broker that has only just failed stays awaited until its session
    /// ends, and needs another call.
    ///
    /// @return the brokers that this call has skipped, and those that are still awaited
    public RecoveryDescription.Brokers skipAbsentBrokers() {
        var request = ContinueRecoveryRequest.newBuilder().setRequestId(ToProto.newRequestId());
        var answer = calls.call(RecoveryServiceGrpc.getContinueRecoveryMethod(), request.build(), timeout);
        return brokers(answer.getAwaitedBrokerIdsList(), answer.getSkippedBrokerIdsList());
    }

    /// Resumes a partition with this broker's log. The other logs are kept as strays.
    ///
    /// @return false if the broker was the leader already
    /// @throws WeirlogException `INVALID_REQUEST` without a conflict, or if the broker has no replica in service
    public boolean choose(PartitionRef partition, BrokerId broker) {
        var request = ChooseLogRequest.newBuilder()
                .setRequestId(ToProto.newRequestId())
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setBrokerId(broker.value());
        return calls.call(RecoveryServiceGrpc.getChooseLogMethod(), request.build(), timeout)
                .getChanged();
    }

    /// Resumes each partition in conflict with the most complete log of one history. It leaves the conflicts in which
    /// no running broker has a log of that history, or all logs count as the same history.
    ///
    /// @return the partitions that have resumed
    public List<PartitionRef> choose(History history) {
        var resumed = new LinkedHashSet<PartitionRef>();
        // A status lists a limited number of conflicts.
        for (int before = -1; resumed.size() > before; ) {
            before = resumed.size();
            for (var stopped : status().getStoppedPartitionsList()) {
                var partition = new PartitionRef(stopped.getTopic(), stopped.getPartition());
                var best = bestLog(stopped, history == History.LOST);
                if (best.isPresent() && !resumed.contains(partition)) {
                    choose(partition, best.get());
                    resumed.add(partition);
                }
            }
        }
        return List.copyOf(resumed);
    }

    private static Optional<BrokerId> bestLog(StoppedPartition stopped, boolean isLost) {
        var logs = stopped.getLogsList();
        return logs.stream()
                .filter(log -> log.getMostComplete() && log.getLostHistory() == isLost)
                .filter(log -> logs.stream().anyMatch(other -> other.getLostHistory() != isLost))
                .map(log -> new BrokerId(log.getBrokerId()))
                .findFirst();
    }

    /// Ends the recovery, which allows deletions again.
    ///
    /// @return false if none was open
    /// @throws WeirlogException `INVALID_REQUEST` if a broker has not reported its logs, a conflict is left, or the
    ///     archive must be resumed first
    public boolean end() {
        return end(false);
    }

    /// Ends the recovery as [#end()] does.
    ///
    /// @param skipResume skips [Backups#resume], although readers may miss records archived before the rollback
    public boolean end(boolean skipResume) {
        var request = EndRecoveryRequest.newBuilder()
                .setRequestId(ToProto.newRequestId())
                .setSkipResume(skipResume);
        return calls.call(RecoveryServiceGrpc.getEndRecoveryMethod(), request.build(), timeout)
                .getChanged();
    }

    private static RecoveryDescription.Brokers brokers(List<Integer> awaited, List<Integer> skipped) {
        return new RecoveryDescription.Brokers(
                awaited.stream().map(BrokerId::new).toList(),
                skipped.stream().map(BrokerId::new).toList());
    }

    private static RecoveryDescription.Stopped stopped(StoppedPartition stopped) {
        var reason = switch (stopped.getReason()) {
            case STOP_REASON_CONFLICT -> RecoveryDescription.Reason.CONFLICT;
            case STOP_REASON_NO_LOG -> RecoveryDescription.Reason.NO_LOG;
            case STOP_REASON_WAITING, STOP_REASON_UNSPECIFIED, UNRECOGNIZED -> RecoveryDescription.Reason.WAITING;
        };
        return new RecoveryDescription.Stopped(
                new PartitionRef(stopped.getTopic(), stopped.getPartition()),
                reason,
                stopped.getLogsList().stream().map(Recoveries::log).toList());
    }

    private static RecoveryDescription.Log log(ConflictingLog log) {
        return new RecoveryDescription.Log(
                new BrokerId(log.getBrokerId()),
                log.getLostHistory(),
                log.hasLogStartOffset() ? OptionalLong.of(log.getLogStartOffset()) : OptionalLong.empty(),
                log.hasLogEndOffset() ? OptionalLong.of(log.getLogEndOffset()) : OptionalLong.empty());
    }
}
