package io.weirlog.server.partition;

import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.QuotaProblems;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.Optional;

/// The quotas on stored bytes that have no room, as this broker knows them. Thread-safe. While there is none, an
/// append pays for reading one field.
public final class StorageQuotas {
    private volatile List<Full> full = List.of();

    public record Full(TopicLimit limit, long usedBytes) {}

    public void set(List<Full> newFull) {
        full = List.copyOf(newFull);
    }

    /// In the order of their prefixes.
    public List<Full> full() {
        return full;
    }

    /// Returns whether the client's broker applies the quotas, instead of the leader. That holds for Writes, because
    /// only their broker can recognise a delivery of delayed records. Those already count for the quota, and would
    /// never leave it if it refused them.
    public static boolean isCheckedAtOrigin(String transactionalId) {
        return new TransactionalId(transactionalId).isWriter();
    }

    /// Empty if the topic has room.
    public Optional<Problem> problem(String topic) {
        return problem(topic, 0);
    }

    /// Counts only the full quotas that are used at least `factor` times.
    public Optional<Problem> problem(String topic, int factor) {
        return refusal(topic, factor)
                .map(one -> QuotaProblems.storedBytes(topic, one.pattern(), one.usedBytes(), one.maxBytes()));
    }

    Optional<AppendRefusal> refusal(CheckedBatch batch) {
        var append = batch.append();
        return append.peer().isEmpty()
                        && isCheckedAtOrigin(append.transactionalId().orElse(""))
                ? Optional.empty()
                : refusal(batch.topic(), 0).map(refusal -> refusal);
    }

    private Optional<AppendRefusal.QuotaFull> refusal(String topic, int factor) {
        var known = full;
        if (known.isEmpty()) {
            return Optional.empty();
        }
        return known.stream()
                .filter(one -> one.limit().topics().includes(topic)
                        && (factor == 0
                                || one.usedBytes() / factor >= one.limit().max()))
                .findFirst()
                .map(one -> new AppendRefusal.QuotaFull(
                        one.limit().topics().pattern(),
                        one.usedBytes(),
                        one.limit().max()));
    }
}
