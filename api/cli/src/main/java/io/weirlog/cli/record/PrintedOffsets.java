package io.weirlog.cli.record;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Commits the offsets of printed records, and advances past any following offsets that have no record.
final class PrintedOffsets implements RebalanceListener {
    private final Map<PartitionRef, GroupPosition> printed = new HashMap<>();
    /// The positions that were flushed but not yet committed.
    private final Map<PartitionRef, GroupPosition> flushed = new HashMap<>();

    /// The last known position in each assigned partition.
    private final Map<PartitionRef, Long> positions = new HashMap<>();

    void printed(ConsumerRecord record) {
        printed.put(record.partitionRef(), GroupPosition.after(record));
    }

    /// Marks the printed records as flushed, and therefore safe to commit.
    void flushed() {
        flushed.putAll(printed);
        printed.clear();
    }

    /// Takes the positions of a consumer whose records were all flushed: they may lie beyond markers and gaps.
    void reached(GroupConsumer consumer) {
        positions.replaceAll((partition, before) -> {
            long position = consumer.position(partition).orElse(before);
            if (position > before) {
                flushed.put(partition, GroupPosition.of(position));
            }
            return position;
        });
    }

    void commit(GroupConsumer consumer) {
        if (flushed.isEmpty()) {
            return;
        }
        try {
            consumer.commit(flushed);
        } catch (WeirlogException e) {
            // The next poll reports the lost partitions, and their new owner prints the records again.
            if (e.reason() != ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED) {
                throw e;
            }
        }
        flushed.clear();
    }

    @Override
    public void onAssigned(GroupConsumer consumer, Set<PartitionRef> partitions) {
        partitions.forEach(partition ->
                positions.put(partition, consumer.position(partition).orElse(0)));
    }

    @Override
    public void onRevoked(GroupConsumer consumer, Set<PartitionRef> partitions) {
        commit(consumer);
        positions.keySet().removeAll(partitions);
    }

    /// The partitions' new owner prints the uncommitted records again.
    @Override
    public void onLost(GroupConsumer consumer, Set<PartitionRef> partitions) {
        printed.keySet().removeAll(partitions);
        flushed.keySet().removeAll(partitions);
        positions.keySet().removeAll(partitions);
    }
}
