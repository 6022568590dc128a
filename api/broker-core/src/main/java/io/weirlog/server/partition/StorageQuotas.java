package io.weirlog.server.partition;

import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.QuotaProblems;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Tracks the exhausted quotas on stored bytes, as this broker knows them. Thread-safe. While no quota is exhausted,
/// the check of an append costs one field read.
public final class StorageQuotas {
    private static final int LETTER_FACTOR = 2;

    private volatile List<Full> full = List.of();
    /// The use of each full quota when this broker first saw it full.
    private volatile Map<TopicLimit, Long> firstUsedBytes = Map.of();

    public record Full(TopicLimit limit, long usedBytes) {}

    public void set(List<Full> newFull) {
        var before = firstUsedBytes;
        firstUsedBytes = newFull.stream()
                .collect(Collectors.toMap(Full::limit, one -> before.getOrDefault(one.limit(), one.usedBytes())));
        full = List.copyOf(newFull);
    }

    /// Returns the exhausted quotas, sorted by prefix.
    public List<Full> full() {
        return full;
    }

    /// Returns whether the client's broker applies the quotas, instead of the leader. That holds for Writes, because
    /// only their broker can recognise a delivery of delayed records. Those already count for the quota, and would
    /// never leave it if it refused them.
    public static boolean isCheckedAtOrigin(String transactionalId) {
        return new TransactionalId(transactionalId).isWriter();
    }

    /// Returns the quota error for an append to the topic, or empty if its quotas have room.
    public Optional<Problem> problem(String topic) {
        return problem(topic, _ -> true);
    }

    /// Returns the quota error for a dead letter, if any. Dead letters may use up to twice the quota.
    ///
    /// @param trimmed the job's topic, if it frees no room until the job is copied. A quota that covers it may have
    ///     been far exceeded from the start, so letters may then double that first use.
    public Optional<Problem> letterProblem(String topic, Optional<String> trimmed) {
        return problem(topic, one -> {
            long first = trimmed.filter(one.limit().topics()::includes).isPresent()
                    ? firstUsedBytes.getOrDefault(one.limit(), 0L)
                    : 0;
            return one.usedBytes() / LETTER_FACTOR
                    >= Math.max(first, one.limit().max());
        });
    }

    private Optional<Problem> problem(String topic, Predicate<Full> refuses) {
        return refusal(topic, refuses)
                .map(one -> QuotaProblems.storedBytes(topic, one.pattern(), one.usedBytes(), one.maxBytes()));
    }

    Optional<AppendRefusal> refusal(CheckedBatch batch) {
        var append = batch.append();
        return append.peer().isEmpty()
                        && isCheckedAtOrigin(append.transactionalId().orElse(""))
                ? Optional.empty()
                : refusal(batch.topic(), _ -> true).map(refusal -> refusal);
    }

    private Optional<AppendRefusal.QuotaFull> refusal(String topic, Predicate<Full> refuses) {
        var known = full;
        // A prefix may match the mirror's state, without which no checkpoint and no failover could be stored.
        if (known.isEmpty() || InternalTopics.isReadOnly(topic)) {
            return Optional.empty();
        }
        return known.stream()
                .filter(one -> one.limit().topics().includes(topic) && refuses.test(one))
                .findFirst()
                .map(one -> new AppendRefusal.QuotaFull(
                        one.limit().topics().pattern(),
                        one.usedBytes(),
                        one.limit().max()));
    }
}
