package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.LeaderLink;
import io.weirlog.replication.link.LeaderLinks;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.WindowMemory;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.replication.partition.Backfill;
import io.weirlog.replication.partition.BackfillRoom;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.IsrProposals;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.RepairQueue;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.replication.scrub.Scrubber;
import io.weirlog.replication.sync.DiskShutdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Wires the parts that replicate a broker's partitions, starts their recurring work, and closes them in order.
final class ReplicationParts {
    /// The maximum bytes of one partition in a message to a follower, unless a single batch is larger.
    private static final int STREAM_SHARE_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationParts.class);

    /// The initial window of a stream, which followers of every version accept.
    private static final long STREAM_WINDOW_BYTES = 4 << 20;

    final HostServices services;
    final ReadFailures readFailures;
    final FollowerStreams followers;
    final HostedPartitions hosted;
    final ReplicaDisks disks;
    final ReplicaAssignments assignments;
    final ReplicaRepairs repairs;
    final DirectoryMoves moves;
    final PartitionLogs logs;
    final PeriodicTasks periodic;
    final Scrubber scrubber;
    final TrashKeeper trashKeeper;
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /// The archive starts after the replicas, so the node sets this and the guard later.
    volatile Optional<ArchiveCache> archiveCache = Optional.empty();

    volatile ArchiveGuard archiveGuard = (_, wanted, _) -> wanted.to();

    private final ReplicaManagerConfig config;
    private final Execution execution;
    /// Runs the streams to and from other brokers.
    private final Execution.Pool streamers;

    private final BacklogThreads loaders;
    private volatile boolean unclean;

    ReplicationParts(
            BrokerId self,
            Storage storage,
            ReplicaManagerConfig config,
            ReplicationClock clock,
            ReplicaTransport transport,
            IsrController controller,
            Execution execution)
            throws IOException {
        this.config = config;
        this.execution = execution;
        var stats = new ReplicationStats(clock::nanoTime);
        var janitor = execution.timer();
        var ticks = execution.timer();
        var hosts = new ConcurrentHashMap<TopicPartition, PartitionHost>();
        this.readFailures = new ReadFailures(clock::nanoTime, hosts::containsKey);
        this.disks = new ReplicaDisks(storage, config, clock, execution, hosts.values(), failure::complete);
        this.hosted = new HostedPartitions(hosts, config, clock, execution, failure::complete);
        this.logs = new PartitionLogs(self, disks, config, clock, execution, janitor, controller, stats);
        this.streamers = execution.pool(Execution.Job.STREAM, config.shards());
        this.loaders = new BacklogThreads(hosted, config, execution, streamers);
        var windows = new WindowMemory(execution.heapBytes());
        this.services = new HostServices(
                self,
                clock,
                disks.syncer,
                transport,
                new LeaderLinks(
                        transport, LeaderLink.Timing.DEFAULT, streamers::executeSoon, execution::random, windows),
                new IsrProposals(controller),
                config.replicaLagMax(),
                disks.failures,
                config.room(),
                new RepairQueue(),
                new RepairQueue(Backfill.PER_DIRECTORY_MAX),
                new BackfillRoom(
                        config.room(),
                        () -> hosts.values().stream().flatMap(host -> host.soundLog().stream()),
                        clock::nanoTime),
                () -> archiveCache,
                () -> archiveGuard,
                disks.watermarks,
                disks.tails,
                stats,
                config.account());
        // A stream to a follower may read any disk, so with several it must not borrow a thread that serves only one.
        Executor sending = config.dataDirectories().size() == 1 ? streamers::executeSoon : streamers;
        this.followers = new FollowerStreams(
                new LocalLeaders(hosted, stats, clock),
                new ReplicationStream.Limits(
                        STREAM_WINDOW_BYTES,
                        STREAM_SHARE_BYTES,
                        config.reassignmentBytesPerSecond().isPresent()),
                new FollowerStream.Threads(sending, streamers, loaders::of, transport.timer(ticks)),
                windows,
                clock::nanoTime);
        this.moves = new DirectoryMoves(
                new DirectoryMove.Services(disks, hosted, logs, config, execution, ticks), clock, this::moveRate);
        this.assignments = new ReplicaAssignments(hosted, disks, services, logs, moves, execution);
        this.repairs = new ReplicaRepairs(hosted, transport);
        this.periodic = new PeriodicTasks(janitor, ticks, hosted, disks, services, followers);
        this.scrubber =
                new Scrubber(disks.storage, hosted.byId(), disks.directories, clock, execution, repairs::damaged);
        logs.whenOpenedUnread(scrubber::openedUnread);
        periodic.start(config, execution, logs::reportRecovery);
        ticks.every(RoomKeeper.INTERVAL_MILLIS, "room", new RoomKeeper(disks.logRoom, hosted, logs)::tick);
        this.trashKeeper = new TrashKeeper(disks, hosted, logs, config.room(), clock, execution);
        trashKeeper.start();
        logs.disposal().leftovers().finishDeletions();
    }

    OptionalLong moveRate() {
        return periodic.moveRate();
    }

    void close() {
        if (hosted.isClosing()) {
            return;
        }
        hosted.startClosing();
        unclean |= !moves.close();
        periodic.stop();
        trashKeeper.stop();
        scrubber.close();
        awaitQuiet();
        followers.close();
        services.links().close();
        // Finish opening logs first: each is handed to a shard, and a closed shard would lose it.
        logs.stop(config.closeGrace().toMillis() + 1000);
        if (hosted.size() > 0) {
            disks.watermarks.keepOnly(hosted.byId().keySet());
        }
        periodic.noteAllWatermarks();
        List<CompletableFuture<Optional<PartitionLog>>> released = new ArrayList<>();
        for (var host : hosted.all()) {
            // A log without room was never opened. An unclean stop would cost its replica the right to lead.
            unclean |= host.view() instanceof PartitionView.Failed failed
                    && failed.cause() != PartitionView.Failed.Cause.NODE_FULL;
            var log = new CompletableFuture<Optional<PartitionLog>>();
            released.add(log);
            host.later(() -> log.complete(host.release()));
        }
        hosted.closeOwners();
        disks.syncer.close();
        streamers.shutdown();
        loaders.shutdown();
        var closing = new ArrayList<PartitionLog>();
        for (var log : released) {
            unclean |= !log.isDone(); // The log's owner has died or hangs.
            log.getNow(Optional.empty()).ifPresent(closing::add);
        }
        unclean |= !DiskShutdown.closeAll(closing, disks.logStorage, execution);
        disks.syncer.closeJournals();
        disks.logStorage.close();
        hosted.clear();
    }

    boolean closedCleanly() {
        return hosted.isClosing() && !unclean && !logs.disposal().leftUnclean();
    }

    private void awaitQuiet() {
        try {
            if (!execution.await(hosted.quiet(), config.closeGrace().toMillis())) {
                LOG.warn("closing with appends that are not acknowledged yet: their producers get an error");
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
