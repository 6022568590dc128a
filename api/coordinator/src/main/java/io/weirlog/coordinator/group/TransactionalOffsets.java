package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Offsets that transactions commit: pending until the transaction ends, whichever coordinator there is by then.
///
/// Each transaction of a producer has a number, which rises. What has ended is remembered for a while: a commit that
/// was on its way for long must not stay pending for ever, and a late copy of an end must not touch the transaction
/// after it (P5).
final class TransactionalOffsets {
    private final GroupStore store;
    private final SubscribedTopics topics;
    private final GroupMemory memory;

    TransactionalOffsets(GroupStore store, SubscribedTopics topics, GroupMemory memory) {
        this.memory = memory;
        this.store = store;
        this.topics = topics;
    }

    /// Refuses what belongs to a transaction that has ended here.
    Optional<GroupReply.Refused> ended(GroupRequest.Transaction transaction) {
        return store.ended(transaction.producerId())
                .filter(last -> transaction.number() <= last.transaction())
                .map(_ -> RequestChecks.refused(
                        GroupError.TRANSACTION_ENDED,
                        "the transaction has ended: these offsets are not committed with it"));
    }

    /// Refuses what depends on offsets that a transaction may change when it ends.
    Optional<GroupReply.Refused> unstable(GroupId id, Predicate<TopicPartition> concerned) {
        return store.group(id)
                .flatMap(group -> group.pending().values().stream()
                        .flatMap(offsets -> offsets.keySet().stream())
                        .filter(concerned)
                        .findFirst())
                .map(partition -> RequestChecks.refused(
                        GroupError.OFFSETS_PENDING,
                        "a transaction that has not ended may change offset %s of group '%s': try again"
                                .formatted(topics.topics().text(partition), id)));
    }

    Optional<GroupReply.Refused> unstable(GroupId id, Collection<TopicPartition> concerned) {
        var partitions = new TreeSet<>(concerned);
        return unstable(id, partitions::contains);
    }

    /// What the transaction would commit for a partition.
    Optional<CommittedOffset> pending(GroupId id, TopicPartition partition, GroupRequest.Transaction transaction) {
        return store.group(id)
                .map(group -> group.pending(transaction.producerId()).get(partition))
                .filter(pending -> pending.transaction() == transaction.number())
                .map(PendingOffset::offset);
    }

    /// Keeps an offset until the transaction ends.
    void put(
            GroupId id,
            TopicPartition partition,
            GroupRequest.Transaction transaction,
            CommittedOffset offset,
            Changes changes) {
        var latest = store.existing(id).pending().values().stream()
                .flatMap(offsets -> Optional.ofNullable(offsets.get(partition)).stream())
                .mapToLong(PendingOffset::order)
                .max();
        var pending = new PendingOffset(transaction.number(), latest.orElse(0) + 1, offset);
        changes.put(new GroupRecord.OffsetPending(id, transaction.producerId(), partition, pending));
    }

    /// Drops what is pending for a partition that has just got a later offset: of two commits the later one counts,
    /// whenever the transaction of the other ends. Otherwise a member that was paused would take its group back.
    ///
    /// @param order of the later one
    void outdate(GroupId id, TopicPartition partition, long order, Changes changes) {
        var pending = store.existing(id).pending();
        if (pending.isEmpty()) {
            return;
        }
        for (var producer : List.copyOf(pending.keySet())) {
            var older = store.existing(id).pending(producer).get(partition);
            if (older != null && older.order() < order) {
                changes.put(new GroupRecord.PendingRemoved(id, producer, partition));
            }
        }
    }

    /// Commits what the producer's transaction has pending in all groups here, or drops it.
    ///
    /// What is lost with the coordinator is still pending, and the end comes again.
    GroupReply end(GroupRequest.EndTransaction end, Changes changes) {
        var last = store.ended(end.producerId());
        if (last.isPresent() && end.transaction() <= last.get().transaction()) {
            return new GroupReply.TransactionEnded(last.get().transaction());
        }
        for (var id : List.copyOf(store.groupsWithPending(end.producerId()))) {
            var pending =
                    List.copyOf(store.existing(id).pending(end.producerId()).entrySet());
            for (var each : pending) {
                var offset = each.getValue();
                if (offset.transaction() > end.transaction()) {
                    continue; // The end comes so late that it was forgotten.
                }
                // What an earlier transaction has left came after its end.
                if (end.commits() && offset.transaction() == end.transaction()) {
                    var committed = offset.offset().at(changes.now().wallMillis());
                    changes.put(new GroupRecord.OffsetCommitted(id, each.getKey(), committed));
                    outdate(id, each.getKey(), offset.order(), changes);
                }
                changes.put(new GroupRecord.PendingRemoved(id, end.producerId(), each.getKey()));
                changes.endPart();
            }
        }
        changes.put(new GroupRecord.TransactionEnded(
                end.producerId(),
                new LastTransaction(end.transaction(), changes.now().wallMillis())));
        forgetSurplus(changes);
        changes.endPart();
        return new GroupReply.TransactionEnded(end.transaction());
    }

    /// A large surplus, as after an upgrade, goes in several steps.
    private void forgetSurplus(Changes changes) {
        long keptMax = Math.max(memory.endedTransactionsMax(), store.endedCount() - GroupConfig.RECORDS_PER_TICK);
        while (store.endedCount() > keptMax) {
            store.firstEnded().ifPresent(producer -> changes.put(new GroupRecord.EndForgotten(producer)));
        }
    }

    /// Forgets what ended so long ago that nothing of it is on its way any more.
    void forgetOld(Changes changes) {
        var before = changes.now().wallMillis() - GroupConfig.ENDED_TRANSACTION_MILLIS;
        var oldest = store.firstEnded();
        while (oldest.flatMap(store::ended)
                        .filter(last -> last.endMillis() <= before)
                        .isPresent()
                && !changes.isLarge()) {
            changes.put(new GroupRecord.EndForgotten(oldest.get()));
            changes.endPart();
            oldest = store.firstEnded();
        }
    }
}
