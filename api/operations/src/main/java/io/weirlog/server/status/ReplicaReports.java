package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.FollowerLag;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.OpenTransaction;
import io.weirlog.internal.v1.OutageKind;
import io.weirlog.internal.v1.RefusedAppends;
import io.weirlog.internal.v1.ReplicaState;
import io.weirlog.internal.v1.SlowestAppend;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.metrics.SlowestAppends.Slowest;
import io.weirlog.server.partition.RefusedAppends.Refusals;
import io.weirlog.server.replication.RepairMessages;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.server.status.ReplicaReport.Outage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;

/// Converts replica reports to and from protobuf.
final class ReplicaReports {
    private ReplicaReports() {}

    static ReplicaState message(LogRef log, ReplicaReport report) {
        var message = ReplicaState.newBuilder()
                .setLog(log)
                .setDirectory(report.directory().orElse(""));
        report.outage()
                .ifPresent(outage -> message.setFailure(outage.message())
                        .setDirectoryFailed(outage.end() == End.DIRECTORY)
                        .setJournalNotReplayed(outage.end() == End.JOURNAL)
                        .setNodeFull(outage.end() == End.NODE_ROOM)
                        .setOutage(
                                switch (outage.end()) {
                                    case OPENING -> OutageKind.OUTAGE_KIND_OPENING;
                                    case ROOM -> OutageKind.OUTAGE_KIND_FULL;
                                    case NODE_ROOM, DIRECTORY, JOURNAL, REPAIR -> OutageKind.OUTAGE_KIND_UNSPECIFIED;
                                }));
        report.lags()
                .forEach((follower, lag) -> message.addLags(FollowerLag.newBuilder()
                        .setBrokerId(follower.value())
                        .setRecords(lag.records())
                        .setMillis(lag.millis())));
        report.open()
                .ifPresent(open -> message.setOpenTransaction(OpenTransaction.newBuilder()
                        .setProducerId(open.producerId())
                        .setStartOffset(open.startOffset())
                        .setAppendedMillis(open.appended().toEpochMilli())));
        report.refused()
                .ifPresent(refused -> message.setRefused(RefusedAppends.newBuilder()
                        .setCount(refused.count())
                        .setFirstMillis(refused.first().toEpochMilli())
                        .setLastMillis(refused.last().toEpochMilli())
                        .setReason(refused.reason())
                        .setMessage(refused.message())));
        report.slowest()
                .ifPresent(slowest -> message.setSlowest(SlowestAppend.newBuilder()
                        .setAtMillis(slowest.at().toEpochMilli())
                        .setClient(slowest.client())
                        .setQueueMicros(micros(slowest.queue()))
                        .setAppendMicros(micros(slowest.append()))
                        .setReplicateMicros(micros(slowest.replicate()))
                        .setRespondMicros(micros(slowest.respond()))));
        return message.addAllDamaged(RepairMessages.spans(report.damage().offsets()))
                .addAllLost(RepairMessages.spans(report.damage().lost()))
                .addAllUnansweredBrokerIds(report.damage().unanswered().stream()
                        .map(BrokerId::value)
                        .toList())
                .build();
    }

    static ReplicaReport read(ReplicaState message) {
        return new ReplicaReport(
                text(message.getFailure()).map(text -> new Outage(end(message), text)),
                text(message.getDirectory()),
                message.getLagsList().stream()
                        .filter(lag -> lag.getBrokerId() >= 0)
                        .collect(Collectors.toMap(
                                lag -> new BrokerId(lag.getBrokerId()),
                                lag -> new ReplicaLag(lag.getRecords(), lag.getMillis()),
                                ReplicaLag::max)),
                message.hasOpenTransaction() ? Optional.of(open(message.getOpenTransaction())) : Optional.empty(),
                message.hasRefused() ? Optional.of(refused(message.getRefused())) : Optional.empty(),
                message.hasSlowest() ? Optional.of(slowest(message.getSlowest())) : Optional.empty(),
                new ReplicaDamage(
                        RepairMessages.ranges(message.getDamagedList()),
                        RepairMessages.ranges(message.getLostList()),
                        message.getUnansweredBrokerIdsList().stream()
                                .filter(id -> id >= 0)
                                .map(BrokerId::new)
                                .toList()));
    }

    private static End end(ReplicaState message) {
        return switch (message.getOutage()) {
            case OUTAGE_KIND_OPENING -> End.OPENING;
            case OUTAGE_KIND_FULL -> End.ROOM;
            case OUTAGE_KIND_UNSPECIFIED, UNRECOGNIZED -> {
                if (message.getNodeFull()) {
                    yield End.NODE_ROOM;
                }
                if (message.getDirectoryFailed()) {
                    yield End.DIRECTORY;
                }
                yield message.getJournalNotReplayed() ? End.JOURNAL : End.REPAIR;
            }
        };
    }

    private static ReplicaReport.OpenTransaction open(OpenTransaction message) {
        return new ReplicaReport.OpenTransaction(
                message.getProducerId(), message.getStartOffset(), Instant.ofEpochMilli(message.getAppendedMillis()));
    }

    private static Refusals refused(RefusedAppends message) {
        return new Refusals(
                message.getCount(),
                Instant.ofEpochMilli(message.getFirstMillis()),
                Instant.ofEpochMilli(message.getLastMillis()),
                message.getReason(),
                message.getMessage());
    }

    private static Slowest slowest(SlowestAppend message) {
        return new Slowest(
                Instant.ofEpochMilli(message.getAtMillis()),
                message.getClient(),
                duration(message.getQueueMicros()),
                duration(message.getAppendMicros()),
                duration(message.getReplicateMicros()),
                duration(message.getRespondMicros()));
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }

    private static Duration duration(long micros) {
        return Duration.of(micros, ChronoUnit.MICROS);
    }

    private static Optional<String> text(String text) {
        return Optional.of(text).filter(one -> !one.isEmpty());
    }
}
