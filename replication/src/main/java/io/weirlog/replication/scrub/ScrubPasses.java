package io.weirlog.replication.scrub;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The recurring passes over one data directory: which replica is next, and the checkpoint from which a pass continues
/// after a restart. Only the directory's scrubbing thread may call it, except [#checkpoint].
final class ScrubPasses {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubPasses.class);
    private static final long SAVE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Storage storage;
    private final Path folder;
    private final Supplier<List<PartitionHost>> hosts;
    private final ReplicationClock clock;
    private volatile @Nullable ScrubCheckpoint checkpoint;
    private @Nullable ScrubCheckpoint saved;
    private long savedNanos;
    private boolean savingFails;
    /// The rest of the running pass. Partitions that arrive during a pass wait for the next one.
    private @Nullable Queue<ReplicaScrub> left;

    /// @param hosts returns the partitions in the directory
    ScrubPasses(Storage storage, Path folder, Supplier<List<PartitionHost>> hosts, ReplicationClock clock) {
        this.storage = storage;
        this.folder = folder;
        this.hosts = hosts;
        this.clock = clock;
    }

    /// Empty until the file has been read.
    Optional<ScrubCheckpoint> checkpoint() {
        return Optional.ofNullable(checkpoint);
    }

    /// Returns the checkpoint, and reads the file the first time.
    ScrubCheckpoint load() {
        var known = checkpoint;
        if (known == null) {
            try {
                saved = ScrubCheckpoint.read(storage, folder).orElse(null);
            } catch (IOException e) {
                LOG.warn("{}: the scrubber cannot read its checkpoint and starts over: {}", folder, e.toString());
            }
            known = saved != null ? saved : ScrubCheckpoint.first(clock.wallMillis());
            checkpoint = known;
            savedNanos = clock.nanoTime();
        }
        return known;
    }

    /// Returns the replica to read, and begins a pass if none is running. Empty when the pass has just ended.
    Optional<ReplicaScrub> current() {
        var known = load();
        var queue = left;
        if (queue == null) {
            known = known.position().isPresent() ? known : known.begun(clock.wallMillis());
            queue = replicasFrom(known.position().orElseThrow());
            left = queue;
        }
        var first = queue.peek();
        if (first == null) {
            left = null;
            checkpoint = known.completed(clock.wallMillis());
            save();
            return Optional.empty();
        }
        checkpoint = known;
        return Optional.of(first);
    }

    private Queue<ReplicaScrub> replicasFrom(ScrubCheckpoint.Position from) {
        return new ArrayDeque<>(hosts.get().stream()
                .filter(host -> host.name().compareTo(from.partition()) >= 0)
                .sorted(Comparator.comparing(PartitionHost::name))
                .map(host -> new ReplicaScrub(host, host.name().equals(from.partition()) ? from.offset() : Offset.ZERO))
                .toList());
    }

    /// Notes the position after a step in the current replica.
    void advanced(ReplicaScrub replica) {
        checkpoint = load().at(new ScrubCheckpoint.Position(replica.host().name(), replica.position()));
        if (clock.nanoTime() - savedNanos >= SAVE_NANOS) {
            save();
        }
    }

    void replicaEnded() {
        if (left != null) {
            left.remove();
        }
    }

    /// Saves the checkpoint. A failure only loses progress, and does not fail the disk: the logs' writes decide that.
    void save() {
        var known = checkpoint;
        savedNanos = clock.nanoTime();
        if (known == null || known.equals(saved)) {
            return;
        }
        try {
            known.write(storage, folder);
            saved = known;
            savingFails = false;
        } catch (IOException e) {
            if (!savingFails) {
                LOG.warn("{}: the scrubber cannot save its checkpoint: {}", folder, e.toString());
            }
            savingFails = true;
        }
    }
}
