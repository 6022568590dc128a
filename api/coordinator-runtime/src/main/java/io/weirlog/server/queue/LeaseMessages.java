package io.weirlog.server.queue;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.TopicRights;
import io.weirlog.internal.v1.JobLease;
import io.weirlog.internal.v1.JobPartition;
import io.weirlog.internal.v1.JobPartitions;
import io.weirlog.internal.v1.JobRange;
import io.weirlog.internal.v1.JobTopics;
import io.weirlog.internal.v1.JobVerdict;
import io.weirlog.internal.v1.LeaseRangesRequest;
import io.weirlog.internal.v1.LeaseRangesResponse;
import io.weirlog.internal.v1.RangeSettlement;
import io.weirlog.internal.v1.SettlementOutcome;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/// Converts settlements and leases to the messages between brokers, and back. Decoding throws a [ProblemException] for
/// a malformed message.
public final class LeaseMessages {
    /// The maximum number of settlements that one message may expand to.
    private static final int SETTLEMENTS_MAX = QueueLimits.OPEN_MAX;

    private LeaseMessages() {}

    public static JobPartition encode(TopicPartition id) {
        return JobPartition.newBuilder()
                .setTopicId(Uuids.bytes(id.topicId()))
                .setPartition(id.partition())
                .build();
    }

    public static TopicPartition decode(JobPartition id) {
        return Uuids.partition(id.getTopicId(), id.getPartition())
                .orElseThrow(() -> ProblemException.invalid("a partition is malformed"));
    }

    public static JobPartitions encodeAll(Set<TopicPartition> ids) {
        return JobPartitions.newBuilder()
                .addAllPartitions(ids.stream().map(LeaseMessages::encode).toList())
                .build();
    }

    public static Set<TopicPartition> decodeAll(JobPartitions ids) {
        return ids.getPartitionsList().stream().map(LeaseMessages::decode).collect(Collectors.toSet());
    }

    public static UUID requestId(ByteString id) {
        return Uuids.uuid(id)
                .orElseThrow(() -> ProblemException.invalid("`request_id` must have 16 bytes, not " + id.size()));
    }

    public static Offset offset(long value) {
        if (value < 0) {
            throw ProblemException.invalid("an offset is negative: " + value);
        }
        return new Offset(value);
    }

    public static JobVerdict encodeVerdict(LeaseVerdict verdict) {
        var message = JobVerdict.newBuilder();
        message.setKind(
                switch (verdict) {
                    case LeaseVerdict.Done() -> JobVerdict.Kind.KIND_DONE;
                    case LeaseVerdict.GiveBack(var call) -> {
                        call.ifPresent(one -> message.setCall(one.number()).setCallAwaited(one.isAwaited()));
                        yield JobVerdict.Kind.KIND_GIVE_BACK;
                    }
                    case LeaseVerdict.Gone() -> JobVerdict.Kind.KIND_GONE;
                    case LeaseVerdict.Unreadable(var call) -> {
                        call.ifPresent(one -> message.setCall(one.number()).setCallAwaited(one.isAwaited()));
                        yield JobVerdict.Kind.KIND_UNREADABLE;
                    }
                    case LeaseVerdict.Bury(var reason) -> {
                        message.setReason(reason);
                        yield JobVerdict.Kind.KIND_BURY;
                    }
                    case LeaseVerdict.Retry(var millis, var reason) -> {
                        message.setReason(reason);
                        millis.ifPresent(message::setMillis);
                        yield JobVerdict.Kind.KIND_RETRY;
                    }
                    case LeaseVerdict.Lost(LeaseVerdict.Retry(var millis, var reason)) -> {
                        message.setReason(reason).setLost(true);
                        millis.ifPresent(message::setMillis);
                        yield JobVerdict.Kind.KIND_RETRY;
                    }
                    case LeaseVerdict.Extend(var millis, var holdMillisMax) -> {
                        holdMillisMax.ifPresent(message::setMaxHoldMillis);
                        millis.ifPresent(message::setMillis);
                        yield JobVerdict.Kind.KIND_EXTEND;
                    }
                });
        return message.build();
    }

    public static LeaseVerdict decodeVerdict(JobVerdict message) {
        var millis = message.hasMillis() ? OptionalLong.of(message.getMillis()) : OptionalLong.empty();
        var call = message.hasCall()
                ? Optional.of(new LeaseVerdict.Call(message.getCall(), message.getCallAwaited()))
                : Optional.<LeaseVerdict.Call>empty();
        return switch (message.getKind()) {
            case KIND_DONE -> LeaseVerdict.DONE;
            case KIND_GIVE_BACK -> new LeaseVerdict.GiveBack(call);
            case KIND_GONE -> LeaseVerdict.GONE;
            case KIND_UNREADABLE -> new LeaseVerdict.Unreadable(call);
            case KIND_BURY -> new LeaseVerdict.Bury(message.getReason());
            case KIND_RETRY ->
                message.getLost()
                        ? new LeaseVerdict.Lost(new LeaseVerdict.Retry(millis, message.getReason()))
                        : new LeaseVerdict.Retry(millis, message.getReason());
            case KIND_EXTEND ->
                new LeaseVerdict.Extend(
                        millis,
                        message.hasMaxHoldMillis()
                                ? OptionalLong.of(message.getMaxHoldMillis())
                                : OptionalLong.empty());
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw ProblemException.invalid("a verdict is unknown");
        };
    }

    /// Joins the settlements of consecutive receipts, so that a batch of jobs takes a few bytes.
    public static List<RangeSettlement> encodeSettlements(List<Settlement> settlements) {
        var messages = new ArrayList<RangeSettlement>();
        for (int at = 0; at < settlements.size(); ) {
            var first = settlements.get(at);
            int joined = 1;
            while (at + joined < settlements.size() && follows(first, joined, settlements.get(at + joined))) {
                joined++;
            }
            var message = RangeSettlement.newBuilder()
                    .setPartition(encode(first.partition()))
                    .setStartOffset(first.start().value())
                    .setCount(joined > 1 ? joined : first.count())
                    .setSingly(joined > 1)
                    .setVerdict(encodeVerdict(first.verdict()));
            switch (first.claim()) {
                case Claim.Lease lease -> message.setLease(encodeLease(lease));
                case Claim.Holder(var name) -> message.setHolder(name);
            }
            messages.add(message.build());
            at += joined;
        }
        return messages;
    }

    private static boolean follows(Settlement first, int distance, Settlement later) {
        return first.count() == 1
                && later.count() == 1
                && later.start().value() - first.start().value() == distance
                && later.claim().equals(first.claim())
                && later.partition().equals(first.partition())
                && later.verdict().equals(first.verdict());
    }

    public static List<Settlement> decodeSettlements(List<RangeSettlement> messages) {
        var settlements = new ArrayList<Settlement>();
        for (var message : messages) {
            Claim claim = message.hasLease() ? decodeLease(message.getLease()) : new Claim.Holder(message.getHolder());
            var partition = decode(message.getPartition());
            var verdict = decodeVerdict(message.getVerdict());
            int parts = message.getSingly() ? message.getCount() : 1;
            if (parts > SETTLEMENTS_MAX - settlements.size()) {
                throw ProblemException.invalid("a request has more than " + SETTLEMENTS_MAX + " settlements");
            }
            for (int i = 0; i < parts; i++) {
                settlements.add(new Settlement(
                        claim, partition, offset(message.getStartOffset() + i), message.getCount() / parts, verdict));
            }
        }
        return settlements;
    }

    public static List<SettlementOutcome> encodeOutcomes(List<Settlement.Outcome> outcomes) {
        return outcomes.stream()
                .map(outcome -> switch (outcome) {
                    case SETTLED -> SettlementOutcome.SETTLEMENT_OUTCOME_SETTLED;
                    case ALREADY_SETTLED -> SettlementOutcome.SETTLEMENT_OUTCOME_ALREADY_SETTLED;
                    case PENDING -> SettlementOutcome.SETTLEMENT_OUTCOME_PENDING;
                    case STALE -> SettlementOutcome.SETTLEMENT_OUTCOME_STALE;
                })
                .toList();
    }

    public static List<Settlement.Outcome> decodeOutcomes(List<SettlementOutcome> outcomes) {
        return outcomes.stream()
                .map(outcome -> switch (outcome) {
                    case SETTLEMENT_OUTCOME_SETTLED -> Settlement.Outcome.SETTLED;
                    case SETTLEMENT_OUTCOME_ALREADY_SETTLED -> Settlement.Outcome.ALREADY_SETTLED;
                    case SETTLEMENT_OUTCOME_PENDING -> Settlement.Outcome.PENDING;
                    case SETTLEMENT_OUTCOME_STALE, SETTLEMENT_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                        Settlement.Outcome.STALE;
                })
                .toList();
    }

    public static LeaseRangesRequest encodeTake(QueueRequest.Take take) {
        var wish = take.wish();
        var message = LeaseRangesRequest.newBuilder()
                .setQueue(take.queue())
                .setRequestId(Uuids.bytes(take.request()))
                .setCall(take.call())
                .setHolder(take.holder())
                .addAllSettlements(encodeSettlements(take.settlements()))
                .setJobsMax(wish.jobsMax())
                .setBytesMax(wish.bytesMax())
                .setWaitMillis(wish.waitMillis())
                .setWithoutSuspects(wish.withoutSuspects())
                .setWholeBatches(wish.wholeBatches());
        wish.leaseMillis().ifPresent(message::setLeaseMillis);
        if (wish.promptJobs() != QueueRequest.Wish.ALL_PROMPT) {
            message.setPromptJobs(wish.promptJobs());
        }
        wish.rights()
                .ifPresent(rights -> message.setReadable(encodeTopics(rights.readable()))
                        .addAllRefused(new TreeSet<>(rights.refused())));
        wish.partitions().ifPresent(only -> message.setOnly(encodeAll(only)));
        return message.build();
    }

    public static QueueRequest.Take decodeTake(LeaseRangesRequest message) {
        var wish = new QueueRequest.Wish(
                message.getJobsMax(),
                message.getBytesMax(),
                message.getWaitMillis(),
                message.hasLeaseMillis() ? OptionalLong.of(message.getLeaseMillis()) : OptionalLong.empty(),
                message.hasOnly() ? Optional.of(decodeAll(message.getOnly())) : Optional.empty(),
                message.getWholeBatches(),
                message.getWithoutSuspects(),
                message.hasReadable()
                        ? Optional.of(new TopicRights(
                                Set.copyOf(message.getReadable().getNamesList()), Set.copyOf(message.getRefusedList())))
                        : Optional.empty(),
                message.hasPromptJobs() ? message.getPromptJobs() : QueueRequest.Wish.ALL_PROMPT);
        return new QueueRequest.Take(
                message.getQueue(),
                requestId(message.getRequestId()),
                message.getCall(),
                message.getHolder(),
                decodeSettlements(message.getSettlementsList()),
                wish);
    }

    public static LeaseRangesResponse encodeTaken(QueueReply.Taken taken) {
        var message = LeaseRangesResponse.newBuilder()
                .addAllOutcomes(encodeOutcomes(taken.outcomes()))
                .setLeaseMillis(taken.leaseMillis())
                .setExpectsOffers(taken.expectsOffers());
        taken.topics().map(LeaseMessages::encodeTopics).ifPresent(message::setTopics);
        for (var range : taken.ranges()) {
            message.addRanges(JobRange.newBuilder()
                    .setLease(encodeLease(range.lease()))
                    .setPartition(encode(range.partition()))
                    .setStartOffset(range.start().value())
                    .setCount(range.count())
                    .setLeaderEpoch(range.epoch().value())
                    .setSuspect(range.suspect())
                    .setAttempt(range.attempt())
                    .setSizeBytes(range.bytes()));
        }
        return message.build();
    }

    public static QueueReply.Taken decodeTaken(LeaseRangesResponse message) {
        var ranges = message.getRangesList().stream()
                .map(range -> new LeasedRange(
                        decodeLease(range.getLease()),
                        decode(range.getPartition()),
                        offset(range.getStartOffset()),
                        range.getCount(),
                        new LeaderEpoch(range.getLeaderEpoch()),
                        range.getAttempt(),
                        range.getSizeBytes(),
                        range.getSuspect()))
                .toList();
        return new QueueReply.Taken(
                decodeOutcomes(message.getOutcomesList()),
                ranges,
                message.getLeaseMillis(),
                message.getExpectsOffers(),
                message.hasTopics() ? Optional.of(Set.copyOf(message.getTopics().getNamesList())) : Optional.empty());
    }

    private static JobLease encodeLease(Claim.Lease lease) {
        return JobLease.newBuilder()
                .setIncarnation(lease.incarnation())
                .setNumber(lease.number())
                .build();
    }

    private static Claim.Lease decodeLease(JobLease lease) {
        return new Claim.Lease(lease.getIncarnation(), lease.getNumber());
    }

    private static JobTopics encodeTopics(Set<String> names) {
        return JobTopics.newBuilder().addAllNames(new TreeSet<>(names)).build();
    }
}
