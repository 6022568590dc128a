package io.weirlog.replication;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.OwnerBusyException;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.trash.Copies;
import io.weirlog.replication.trash.DiskRoom;
import io.weirlog.replication.trash.Holdings;
import io.weirlog.replication.trash.Trash;
import io.weirlog.replication.trash.TrashPolicy;
import io.weirlog.replication.trash.TrashUpkeep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the upkeep of the [Trash], and erases records from all files that have them: the trash, the logs and the
/// journals. It compares the files with the metadata again and again, so a broker that was away needs no message.
///
/// Each data directory has a timer, so that a hung disk does not delay the others. It rewrites one file at a time on a
/// disk thread, because an eviction must not wait for that.
public final class TrashKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(TrashKeeper.class);

    private static final long TICK_MILLIS = 250;
    private static final int TICKS_PER_CHECK = 4;
    /// Each attempt to erase may read a whole segment.
    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    private final ReplicaDisks disks;
    private final Trash trash;
    private final HostedPartitions hosted;
    private final PartitionLogs logs;
    private final DiskSpace room;
    private final ReplicationClock clock;
    private final Execution execution;
    private final Holdings holdings;
    private final List<Disk> all;
    private final List<Execution.Timer> timers = new ArrayList<>();
    /// When each failed erasure may be tried again.
    private final Map<TopicPartition, Long> retryNanos = new ConcurrentHashMap<>();

    private volatile ToLongFunction<Path> neededBytes = _ -> 0;

    TrashKeeper(
            ReplicaDisks disks,
            HostedPartitions hosted,
            PartitionLogs logs,
            DiskSpace room,
            ReplicationClock clock,
            Execution execution) {
        this.execution = execution;
        this.disks = disks;
        this.trash = disks.trash();
        this.hosted = hosted;
        this.logs = logs;
        this.room = room;
        this.clock = clock;
        this.holdings = new Holdings(trash, hosted::soundLog);
        trash.copies().useReplicas(id -> replica(hosted, id));
        this.all = disks.directories.online().stream()
                .map(root -> new Disk(root, new TrashUpkeep(trash, root)))
                .toList();
    }

    private static Optional<Copies.Replica> replica(HostedPartitions hosted, TopicPartition id) {
        var view = hosted.find(id).map(PartitionHost::view).orElse(null);
        return view instanceof PartitionView.Open open
                ? Optional.of(new Copies.Replica(
                        StorageFailures.folderOf(open.log().directory()),
                        open.highWatermark().value(),
                        open.log().syncedOffset().value()))
                : Optional.empty();
    }

    void start() {
        for (var disk : all) {
            var timer = execution.timer();
            timers.add(timer);
            timer.every(TICK_MILLIS, "trash", disk::tick);
        }
    }

    void stop() {
        timers.forEach(Execution.Timer::stop);
    }

    /// Evicts from the trash, now and from now on, while a data directory lacks room.
    ///
    /// @param lackingBytes returns how many more bytes should be free on the disk of a data directory
    public void makeRoom(ToLongFunction<Path> lackingBytes) {
        all.forEach(disk -> disk.upkeep.evict(lackingBytes.applyAsLong(disk.root)));
        neededBytes = lackingBytes;
        trash.copies().useRoom(root -> -lackingBytes.applyAsLong(root));
    }

    /// Makes room for a restore's copy without an eviction, and returns the room; empty unless its log is open.
    public Optional<Long> makeRoomForCopy(TopicPartition copy, long wantedBytes) {
        return replica(hosted, copy).map(open -> room().make(open.folder(), wantedBytes));
    }

    public DiskRoom room() {
        return new DiskRoom(trash);
    }

    public Holdings holdings() {
        return holdings;
    }

    /// Waits until the logs of the partitions that are no longer hosted are in the trash, or deleted, and until
    /// the owners of the others have tried to follow their archives' starts.
    ///
    /// @return false on timeout
    public boolean awaitDisposals(Predicate<TopicPartition> concerned, Duration timeout) throws InterruptedException {
        try {
            var done = CompletableFuture.allOf(disposals(concerned), hosted.settled(behindArchive(concerned)));
            return execution.await(done, timeout.toMillis());
        } catch (ExecutionException e) {
            throw new IllegalStateException("a host always leaves its directory", e);
        }
    }

    private CompletableFuture<Void> disposals(Predicate<TopicPartition> concerned) {
        return logs.whenLeft(host -> concerned.test(host.assignment().id())
                && !hosted.find(host.assignment().id()).equals(Optional.of(host)));
    }

    /// Returns the partitions whose archive has moved its start past records that are still in their logs. No topic
    /// serves these, and they enter the trash only once the replica has a role and knows that they are committed.
    private List<TopicPartition> behindArchive(Predicate<TopicPartition> concerned) {
        return hosted.byId().keySet().stream()
                .filter(concerned)
                .filter(id -> hosted.soundLog(id)
                        .filter(log -> !log.config().held()
                                && log.logStartOffset().isBefore(log.tier().start())
                                && log.logStartOffset().isBefore(log.logEndOffset()))
                        .isPresent())
                .toList();
    }

    /// Whether deleted records of these partitions may lie in a data directory or a log that is out of service, or have
    /// yet to leave their log.
    public boolean mayHoldMore(Predicate<TopicPartition> concerned) {
        return trash.isPartlyUnknown()
                || !behindArchive(concerned).isEmpty()
                || holdings.partitions().stream()
                        .filter(concerned)
                        .anyMatch(id -> hosted.find(id).isPresent()
                                && hosted.soundLog(id).isEmpty());
    }

    /// Whether a file may still have erased records of these partitions. It does not wait for a disk.
    public boolean isErasing(Predicate<TopicPartition> concerned) {
        var policy = trash.policy();
        // The checks follow the way of the records, which may move from a log into the trash meanwhile.
        return policy.isHeld()
                || policy.erasedBefore().entrySet().stream()
                        .anyMatch(erased ->
                                concerned.test(erased.getKey()) && !isErased(erased.getKey(), erased.getValue()))
                || !disposals(concerned).isDone()
                || logs.disposal().leftovers().isDeleting()
                || trash.isPartlyUnknown()
                || all.stream()
                        .anyMatch(disk -> disk.upkeep.isErasing(concerned) || disk.journalHasErased(policy, concerned));
    }

    private boolean isErased(TopicPartition id, Offset before) {
        return hosted.find(id).isEmpty()
                || hosted.soundLog(id)
                        .filter(log -> log.erasure().isDone(before))
                        .isPresent();
    }

    private final class Disk {
        final Path root;
        final TrashUpkeep upkeep;
        private final AtomicBoolean isRewriting = new AtomicBoolean();
        private TrashPolicy checked = TrashPolicy.UNKNOWN;
        private int ticks;

        Disk(Path root, TrashUpkeep upkeep) {
            this.root = root;
            this.upkeep = upkeep;
        }

        void tick() {
            if (disks.directories.problem(root).isPresent()) {
                return;
            }
            upkeep.evict(trash.bytes(root) == 0 ? 0 : neededBytes.applyAsLong(root));
            var policy = trash.policy();
            ticks = (ticks + 1) % TICKS_PER_CHECK;
            if (ticks == 0 || !policy.equals(checked)) {
                checked = policy;
                upkeep.expire();
                disks.syncer.wipeJournal(root, journalHasErased(policy, _ -> true));
                rewrite();
            }
        }

        boolean journalHasErased(TrashPolicy policy, Predicate<TopicPartition> concerned) {
            return disks.syncer.journaledOffsets(root).entrySet().stream()
                    .anyMatch(first ->
                            concerned.test(first.getKey()) && first.getValue() < policy.erasedEnd(first.getKey()));
        }

        /// Goes through everything that is due once, one file after another.
        private void rewrite() {
            var policy = trash.policy();
            if (policy.isHeld() || policy.erasedBefore().isEmpty() || isRewriting.get()) {
                return;
            }
            var nowNanos = clock.nanoTime();
            retryNanos.values().removeIf(nanos -> nanos - nowNanos <= 0);
            var tasks = new ArrayList<>(upkeep.erasures(disks.logRoom.work(), bytes -> room.mayWrite(root, bytes)));
            policy.erasedBefore().forEach((id, before) -> erasure(id, before).ifPresent(tasks::add));
            if (tasks.isEmpty()) {
                return;
            }
            isRewriting.set(true);
            try {
                logs.runOnDiskOf(root, () -> runAll(tasks));
            } catch (RejectedExecutionException e) {
                LOG.debug("{}: the next start erases the rest", root);
            }
        }

        private void runAll(List<Runnable> tasks) {
            try {
                for (var i = 0;
                        i < tasks.size()
                                && !hosted.isClosing()
                                && !trash.policy().isHeld();
                        i++) {
                    tasks.get(i).run();
                }
            } finally {
                isRewriting.set(false);
            }
        }

        private Optional<Runnable> erasure(TopicPartition id, Offset before) {
            var host = hosted.find(id).orElse(null);
            var log = host == null ? null : host.soundLog().orElse(null);
            if (host == null
                    || log == null
                    || !StorageFailures.folderOf(log.directory()).equals(root)
                    || log.config().held()
                    || retryNanos.containsKey(id)) {
                return Optional.empty();
            }
            var end = before.isBefore(log.logStartOffset()) ? before : log.logStartOffset();
            return log.erasure().isDone(end) ? Optional.empty() : Optional.of(() -> erase(host, log, end));
        }

        private void erase(PartitionHost host, PartitionLog log, Offset end) {
            try {
                log.erasure()
                        .run(
                                end,
                                new HostedLog(host, log, trash),
                                bytes -> !hosted.isClosing() && room.mayWrite(root, bytes));
            } catch (OwnerBusyException | LogClosedException e) {
                LOG.debug("{}: its records are erased later", host.name(), e);
            } catch (IOException e) {
                if (!hosted.isClosing()) {
                    LOG.warn("{}: the records before {} are erased later: {}", host.name(), end, e.toString());
                }
                retryNanos.put(host.assignment().id(), clock.nanoTime() + RETRY_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
