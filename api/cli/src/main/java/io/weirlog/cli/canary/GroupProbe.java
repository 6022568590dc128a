package io.weirlog.cli.canary;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Groups;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Checks a group coordinator by committing the readers' positions. The group has no members, so canaries can share it.
final class GroupProbe extends Probe {
    private final Groups groups;
    private final CanaryOptions options;
    private final List<PartitionProbe> partitions;
    private volatile boolean committed;

    /// @param partitions a live, thread-safe list
    GroupProbe(Groups groups, CanaryOptions options, List<PartitionProbe> partitions) {
        super("group", options.clock());
        this.groups = groups;
        this.options = options;
        this.partitions = partitions;
    }

    @Override
    void step() {
        var positions = new HashMap<PartitionRef, GroupPosition>();
        partitions.forEach(
                probe -> probe.position().ifPresent(next -> positions.put(probe.partition, GroupPosition.of(next))));
        if (!positions.isEmpty()) {
            commit(positions);
        }
        LockSupport.parkNanos((isWorking() ? options.refresh() : options.interval()).toNanos());
    }

    private void commit(Map<PartitionRef, GroupPosition> positions) {
        try {
            var refused = groups.commit(options.topic(), positions);
            // The trouble of a single partition is for its own probe to report.
            if (refused.size() == positions.size()) {
                throw refused.values().iterator().next();
            }
            availability.succeeded(clock.nanos());
            committed = true;
        } catch (WeirlogException e) {
            availability.failed(Failure.of(e));
        }
    }

    boolean isWorking() {
        return committed && availability.error().isEmpty();
    }

    /// Deletes the offsets, which would otherwise look like those of a stuck consumer.
    void deleteOffsets() {
        if (committed && !partitions.isEmpty()) {
            groups.deleteOffsets(
                    options.topic(),
                    partitions.stream().map(probe -> probe.partition).toList());
        }
    }
}
