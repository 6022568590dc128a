package io.weirlog.metadata.codec;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.SkippedEpochs;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionLineage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.storage.v1.AlterHistoryRecord;
import io.weirlog.storage.v1.BrokerForkRecord;
import io.weirlog.storage.v1.ForkRecord;
import io.weirlog.storage.v1.HistoryRecord;
import io.weirlog.storage.v1.LogIdRecord;
import io.weirlog.storage.v1.PartitionLineageRecord;
import io.weirlog.storage.v1.PartitionReviewRecord;
import io.weirlog.storage.v1.ReviewStage;
import io.weirlog.storage.v1.ReviewStep;
import io.weirlog.storage.v1.SchemaLeapRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Encodes the history and its recoveries, in commands, events and snapshots.
public final class HistoryCodec {
    private static final StoredEnum<PartitionReview.Stage, ReviewStage> STAGES =
            new StoredEnum<>(PartitionReview.Stage.class, ReviewStage.class, "REVIEW_STAGE_");
    private static final StoredEnum<HistoryRequest.Step, ReviewStep> STEPS =
            new StoredEnum<>(HistoryRequest.Step.class, ReviewStep.class, "REVIEW_STEP_");

    private HistoryCodec() {}

    public static HistoryRecord encoded(MetadataLineage history) {
        var record = HistoryRecord.newBuilder()
                .setOrigin(history.origin())
                .setSkipped(history.skipped())
                .setLeap(history.leap());
        history.eras().forEach(era -> record.addErasBuilder().setId(era.id()).setAfterIndex(era.afterIndex()));
        var recovery = history.recovery();
        var cause = recovery.cause();
        var stored = record.getRecoveryBuilder()
                .setOpen(recovery.open())
                .setForced(cause.forced())
                .setAtMillis(cause.atMillis())
                .setFormerIndex(cause.formerIndex())
                .setSeenIndex(cause.seenIndex())
                .setTakesHeads(cause.takesHeads())
                .addAllAwaited(Fields.numbers(recovery.awaited()))
                .addAllExcused(Fields.numbers(recovery.excused()))
                .setAdoptedLogs(recovery.adopted().logs());
        recovery.adopted().topics().forEach(id -> stored.addAdoptedTopics(Fields.bytes(id.value())));
        recovery.adopted().partitions().forEach(id -> stored.addAdoptedPartitions(encoded(id)));
        return record.build();
    }

    public static MetadataLineage decoded(HistoryRecord record) throws MalformedRecordException {
        var stored = record.getRecovery();
        var partitions = Fields.list(stored.getAdoptedPartitionsList(), HistoryCodec::decoded);
        var topics = Fields.uuids(stored.getAdoptedTopicsList()).stream().map(TopicId::new);
        var recovery = new Recovery(
                stored.getOpen(),
                new Recovery.Cause(
                        stored.getForced(),
                        stored.getAtMillis(),
                        stored.getFormerIndex(),
                        stored.getSeenIndex(),
                        stored.getTakesHeads()),
                Fields.brokers(stored.getAwaitedList()),
                Fields.brokers(stored.getExcusedList()),
                new Recovery.Adopted(topics.toList(), partitions, stored.getAdoptedLogs()));
        var eras = record.getErasList().stream().map(era -> new MetadataLineage.Era(era.getId(), era.getAfterIndex()));
        return new MetadataLineage(record.getOrigin(), eras.toList(), record.getSkipped(), recovery, record.getLeap());
    }

    static PartitionLineageRecord encoded(PartitionLineage lineage) {
        var record = PartitionLineageRecord.newBuilder()
                .setLeap(lineage.leap())
                .setLeaps(lineage.leaps())
                .setSkippedAfter(lineage.skipped().after())
                .setSkippedEpochs(lineage.skipped().count())
                .setAwaitsFork(lineage.awaitsFork())
                .addAllChoices(encoded(lineage.choices()));
        lineage.forks().forEach(fork -> record.addForks(encoded(fork)));
        return record.build();
    }

    static PartitionLineage decoded(PartitionLineageRecord record) throws MalformedRecordException {
        if (record.getLeaps() < 0) {
            throw new MalformedRecordException("a partition with " + record.getLeaps() + " leaps");
        }
        if (!SkippedEpochs.isValid(record.getSkippedAfter(), record.getSkippedEpochs())) {
            throw new MalformedRecordException(
                    "a leap of " + record.getSkippedEpochs() + " epochs after epoch " + record.getSkippedAfter());
        }
        return new PartitionLineage(
                record.getLeap(),
                record.getLeaps(),
                new SkippedEpochs(record.getSkippedAfter(), record.getSkippedEpochs()),
                forks(record.getChoicesList()),
                Fields.list(record.getForksList(), HistoryCodec::fork),
                record.getAwaitsFork());
    }

    private static List<BrokerForkRecord> encoded(Map<BrokerId, Fork> forks) {
        return forks.entrySet().stream()
                .map(each -> BrokerForkRecord.newBuilder()
                        .setBrokerId(each.getKey().value())
                        .setFork(encoded(each.getValue()))
                        .build())
                .toList();
    }

    private static Map<BrokerId, Fork> forks(List<BrokerForkRecord> records) throws MalformedRecordException {
        var forks = new TreeMap<BrokerId, Fork>();
        for (var record : records) {
            forks.put(Fields.brokerId(record.getBrokerId()), fork(record.getFork()));
        }
        return forks;
    }

    private static ForkRecord encoded(Fork fork) {
        var record = ForkRecord.newBuilder()
                .setOffset(fork.offset())
                .setMetadataIndex(fork.metadataIndex())
                .setNextEpoch(fork.nextEpoch())
                .setCut(fork.isCut());
        fork.keptEpoch().ifPresent(kept -> record.setKeptEpoch(kept.value()));
        fork.trustedEnds()
                .forEach((epoch, end) ->
                        record.addTrustedBuilder().setLeaderEpoch(epoch).setEndOffset(end));
        return record.build();
    }

    private static Fork fork(ForkRecord record) throws MalformedRecordException {
        if (record.getOffset() < 0) {
            throw new MalformedRecordException("a fork at offset " + record.getOffset());
        }
        if (record.getKeptEpoch() < 0) {
            throw new MalformedRecordException("a cut after leader epoch " + record.getKeptEpoch());
        }
        var kept = Optional.of(new LeaderEpoch(record.getKeptEpoch())).filter(_ -> record.hasKeptEpoch());
        var ends = new TreeMap<Integer, Long>();
        record.getTrustedList().forEach(each -> ends.put(each.getLeaderEpoch(), each.getEndOffset()));
        return new Fork(
                record.getOffset(), record.getMetadataIndex(), ends, record.getNextEpoch(), record.getCut(), kept);
    }

    static PartitionReviewRecord encoded(PartitionReview review) {
        return PartitionReviewRecord.newBuilder()
                .setStage(STAGES.stored(review.stage()))
                .addAllForeign(Fields.numbers(review.foreign()))
                .addAllHolders(Fields.numbers(review.holders()))
                .addAllLogless(Fields.numbers(review.logless()))
                .setSurplus(review.surplus())
                .addAllDiscarded(Fields.numbers(review.discarded()))
                .build();
    }

    static PartitionReview decoded(PartitionReviewRecord record) throws MalformedRecordException {
        return new PartitionReview(
                STAGES.constant(record.getStage()),
                Fields.brokers(record.getForeignList()),
                Fields.brokers(record.getHoldersList()),
                Fields.brokers(record.getLoglessList()),
                record.getSurplus(),
                Fields.brokers(record.getDiscardedList()));
    }

    static AlterHistoryRecord encoded(HistoryRequest request) {
        var record = AlterHistoryRecord.newBuilder();
        switch (request) {
            case HistoryRequest.BeginEra(var cold) -> record.setBeginEra(true).setCold(cold);
            case HistoryRequest.Open(var seen, var nowMillis) -> {
                var open = record.getOpenBuilder().setNowMillis(nowMillis);
                seen.map(HistoryPosition::text).ifPresent(open::setSeen);
            }
            case HistoryRequest.Report(var broker, var epoch, var foreign, var logs, var last) -> {
                var report = record.getReportBuilder()
                        .setBrokerId(broker.value())
                        .setBrokerEpoch(epoch.value())
                        .setForeign(foreign)
                        .setLast(last);
                logs.forEach(log -> report.addLogsBuilder()
                        .setId(encoded(log.id()))
                        .setTopic(log.topic())
                        .setLastEpoch(log.lastEpoch())
                        .setPartitionsMin(log.partitionsMin())
                        .putAllConfigs(log.configs()));
            }
            case HistoryRequest.Settle(var verdicts) -> {
                var settle = record.getSettleBuilder();
                verdicts.forEach(verdict -> settle.addVerdictsBuilder()
                        .setId(encoded(verdict.id()))
                        .setPartitionEpoch(verdict.partitionEpoch())
                        .setStep(STEPS.stored(verdict.step()))
                        .setBrokerId(verdict.broker().value())
                        .addAllDiscarded(Fields.numbers(verdict.discarded()))
                        .addAllForks(encoded(verdict.forks())));
            }
            case HistoryRequest.Proceed() -> record.setProceed(true);
            case HistoryRequest.Choose(var id, var broker) ->
                record.getChooseBuilder().setId(encoded(id)).setBrokerId(broker.value());
            case HistoryRequest.End() -> record.setEnd(true);
            case HistoryRequest.Save(var siteVersion, var ends) -> {
                var save = record.getSaveBuilder().setSiteVersion(siteVersion);
                ends.forEach((id, own) -> save.addTopicsBuilder()
                        .setTopicId(Fields.bytes(id.value()))
                        .addAllEnds(own));
            }
            case HistoryRequest.Cut(var topic, var ifMirror, var ends) ->
                record.getCutBuilder().setTopic(topic).setIfMirror(ifMirror).addAllEnds(ends);
        }
        return record.build();
    }

    static HistoryRequest decoded(AlterHistoryRecord record) throws MalformedRecordException {
        return switch (record.getRequestCase()) {
            case BEGIN_ERA -> new HistoryRequest.BeginEra(record.getCold());
            case OPEN -> decoded(record.getOpen());
            case REPORT -> decoded(record.getReport());
            case SETTLE -> decoded(record.getSettle());
            case PROCEED -> new HistoryRequest.Proceed();
            case CHOOSE ->
                new HistoryRequest.Choose(
                        decoded(record.getChoose().getId()),
                        Fields.brokerId(record.getChoose().getBrokerId()));
            case END -> new HistoryRequest.End();
            case SAVE -> decoded(record.getSave());
            case CUT ->
                new HistoryRequest.Cut(
                        record.getCut().getTopic(),
                        record.getCut().getIfMirror(),
                        record.getCut().getEndsList());
            case REQUEST_NOT_SET -> throw new MalformedRecordException("no known change of the history");
        };
    }

    private static HistoryRequest decoded(AlterHistoryRecord.Save record) throws MalformedRecordException {
        var ends = new TreeMap<TopicId, List<Long>>();
        for (var topic : record.getTopicsList()) {
            ends.put(new TopicId(Fields.uuid(topic.getTopicId())), topic.getEndsList());
        }
        return new HistoryRequest.Save(record.getSiteVersion(), ends);
    }

    private static HistoryRequest decoded(AlterHistoryRecord.Open record) throws MalformedRecordException {
        var seen = HistoryPosition.parse(record.getSeen());
        if (record.hasSeen() && seen.isEmpty()) {
            throw new MalformedRecordException("a malformed position in the history");
        }
        return new HistoryRequest.Open(seen, record.getNowMillis());
    }

    private static HistoryRequest decoded(AlterHistoryRecord.Report record) throws MalformedRecordException {
        var logs = new ArrayList<HistoryRequest.FoundLog>();
        for (var log : record.getLogsList()) {
            logs.add(new HistoryRequest.FoundLog(
                    decoded(log.getId()),
                    log.getTopic(),
                    log.getLastEpoch(),
                    log.getPartitionsMin(),
                    log.getConfigsMap()));
        }
        return new HistoryRequest.Report(
                Fields.brokerId(record.getBrokerId()),
                Fields.brokerEpoch(record.getBrokerEpoch()),
                record.getForeign(),
                logs,
                record.getLast());
    }

    private static HistoryRequest decoded(AlterHistoryRecord.Settle record) throws MalformedRecordException {
        var verdicts = new ArrayList<HistoryRequest.ReviewVerdict>();
        for (var one : record.getVerdictsList()) {
            verdicts.add(new HistoryRequest.ReviewVerdict(
                    decoded(one.getId()),
                    one.getPartitionEpoch(),
                    STEPS.constant(one.getStep()),
                    Fields.brokerId(one.getBrokerId()),
                    Fields.brokers(one.getDiscardedList()),
                    forks(one.getForksList())));
        }
        return new HistoryRequest.Settle(verdicts);
    }

    private static LogIdRecord encoded(TopicPartition id) {
        return LogIdRecord.newBuilder()
                .setTopicId(Fields.bytes(id.topicId().value()))
                .setPartition(id.partition())
                .build();
    }

    private static TopicPartition decoded(LogIdRecord record) throws MalformedRecordException {
        return Fields.partition(record.getTopicId(), record.getPartition());
    }

    static SchemaLeapRecord record(MetadataEvent.SchemaIdsLeaped leap) {
        return SchemaLeapRecord.newBuilder()
                .setSeed(leap.seed())
                .setCount(leap.count())
                .build();
    }

    static MetadataEvent leap(SchemaLeapRecord record) {
        return new MetadataEvent.SchemaIdsLeaped(record.getSeed(), record.getCount());
    }
}
