package io.weirlog.kafka.share;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.server.queue.Queues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
/// Translates the acknowledgements of one request into settlements, and their outcomes into an error for each
/// partition.

final class Acknowledgements {
    /// Indexed by the protocol's types: gap, accept, release, reject, renew.
    private static final List<LeaseVerdict> VERDICTS = List.of(
            LeaseVerdict.GONE,
            LeaseVerdict.DONE,
            new LeaseVerdict.Retry(OptionalLong.empty(), ""),
            new LeaseVerdict.Bury(""),
            new LeaseVerdict.Extend(OptionalLong.empty()));

    private static final byte RENEW = 4;

    /// Bounds the work of the coordinator, since each byte of a request can be a settlement.
    private static final int SETTLEMENTS_MAX = QueueLimits.JOBS_MAX;

    private final Claim.Holder holder;
    private final Renewal renewal;

    private final List<Settlement> settlements = new ArrayList<>();
    private final Map<SharePartition, ApiError> errors = new LinkedHashMap<>();

    /// Whether a request may renew locks (KIP-1222).
    enum Renewal {
        NOT_ANNOUNCED,
        DISABLED,
        ALLOWED
    }

    /// @param types one for all offsets, or one for each
    record Batch(long first, long last, List<Byte> types) {}

    Acknowledgements(Claim.Holder holder, Renewal renewal) {
        this.holder = holder;
        this.renewal = renewal;
    }

    /// Adds all batches of a partition, or none if one is invalid.
    void add(SharePartition partition, Function<SharePartition, Errors> access, List<Batch> batches) {
        var error = access.apply(partition);
        if (error != Errors.NONE) {
            errors.put(partition, new ApiError(error));
            return;
        }
        int before = settlements.size();
        try {
            // Repeated ranges would make the coordinator visit the same records any number of times.
            if (errors.containsKey(partition)) {
                throw Errors.INVALID_REQUEST.exception("a request acknowledges each partition once");
            }
            long previousLast = -1;
            for (var batch : batches) {
                validate(batch, previousLast);
                split(PartitionAccess.id(partition), batch);
                previousLast = batch.last();
            }
            errors.put(partition, ApiError.NONE);
        } catch (ApiException e) {
            settlements.subList(before, settlements.size()).clear();
            errors.put(partition, ApiError.fromThrowable(e));
        }
    }

    private static void validate(Batch batch, long previousLast) {
        if (batch.first() <= previousLast || batch.last() < batch.first()) {
            throw Errors.INVALID_REQUEST.exception(
                    "acknowledged offsets must ascend: " + batch.first() + " to " + batch.last());
        }
        long span = batch.last() - batch.first();
        if (span >= QueueLimits.OPEN_MAX || batch.last() == Long.MAX_VALUE) {
            throw Errors.INVALID_REQUEST.exception(
                    "no member can hold these offsets: " + batch.first() + " to " + batch.last());
        }
        if (batch.types().size() != 1 && batch.types().size() != span + 1) {
            throw Errors.INVALID_REQUEST.exception("a batch has one type, or one for each offset, not "
                    + batch.types().size());
        }
    }

    private void split(TopicPartition partition, Batch batch) {
        var types = batch.types();
        for (int from = 0, to = 1; to <= types.size(); to++) {
            if (to < types.size() && types.get(to).equals(types.get(from))) {
                continue;
            }
            if (settlements.size() == SETTLEMENTS_MAX) {
                throw Errors.INVALID_REQUEST.exception("a request acknowledges at most " + SETTLEMENTS_MAX + " ranges");
            }
            long start = batch.first() + from;
            long end = to == types.size() ? batch.last() + 1 : batch.first() + to;
            settlements.add(new Settlement(
                    holder, partition, new Offset(start), (int) (end - start), verdict(types.get(from))));
            from = to;
        }
    }

    private LeaseVerdict verdict(byte type) {
        if (type < 0 || type > RENEW || (type == RENEW && renewal == Renewal.NOT_ANNOUNCED)) {
            throw Errors.INVALID_REQUEST.exception("the acknowledgement type " + type + " is invalid in this request");
        }
        if (type == RENEW && renewal == Renewal.DISABLED) {
            throw Errors.INVALID_RECORD_STATE.exception("the group has " + GroupConfigKey.RENEW.key() + "=false");
        }
        return VERDICTS.get(type);
    }

    List<Settlement> settlements() {
        return settlements;
    }

    /// Sends the settlements without a fetch. The future does not fail.
    CompletableFuture<Void> send(Queues queues, String group) {
        if (settlements.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return queues.settle(group, settlements).thenAccept(this::settled).exceptionally(failure -> {
            failed(failure);
            return null;
        });
    }

    void settled(List<Settlement.Outcome> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            var isFinished = outcomes.get(i) == Settlement.Outcome.ALREADY_SETTLED;
            if (outcomes.get(i) != Settlement.Outcome.SETTLED && !isFinished) {
                var one = settlements.get(i);
                errors.put(
                        SharePartition.of(one.partition()),
                        new ApiError(
                                Errors.INVALID_RECORD_STATE,
                                "the member does not hold all %d records from offset %d: their lock may have expired"
                                        .formatted(one.count(), one.start().value())));
            }
        }
    }

    void failed(Throwable failure) {
        var cause = ShareErrors.of(failure);
        var error =
                cause instanceof RetriableException ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.INVALID_RECORD_STATE;
        settlements.forEach(
                one -> errors.put(SharePartition.of(one.partition()), new ApiError(error, cause.getMessage())));
    }

    /// Returns an entry for every added partition, because clients fail the acknowledgements of a partition that
    /// the response omits.
    Map<SharePartition, ApiError> errors() {
        return errors;
    }
}
