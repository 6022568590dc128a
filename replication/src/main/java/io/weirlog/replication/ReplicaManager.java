package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerStats;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.MarkerAppend;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.LeaderLink;
import io.weirlog.replication.link.LeaderLinks;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.replication.partition.Backfill;
import io.weirlog.replication.partition.BackfillRoom;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.IsrProposals;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.RepairQueue;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.replication.scrub.Scrubber;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point for appends to the replicas on this broker and for reads of them. It also wires and closes the parts
/// that do the other work: [ReplicaAssignments], [HostedPartitions], [ReplicaDisks] and [ReplicaRepairs].
public final class ReplicaManager implements AutoCloseable {
    /// What one partition sends to a follower in one message, unless a single batch is larger.
    private static final int STREAM_SHARE_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaManager.class);

    private static final long STREAM_WINDOW_BYTES = 4 << 20;

    private final ReplicaManagerConfig config;
    private final HostServices services;
    private final ReplicationStats stats;
    private final TopicTraffic traffic = new TopicTraffic();
    private final FollowerStreams followers;
    private final HostedPartitions hosted;
    private final ReplicaDisks disks;
    private final ReplicaAssignments assignments;
    private final ReplicaRepairs repairs;
    private final DirectoryMoves moves;
    private final PartitionLogs logs;
    /// Runs the streams to and from other brokers.
    private final Execution.Pool streamers;

    private final DeleteRecordsQueue deletions = new DeleteRecordsQueue();
    private final ProducerLookups producerLookups = new ProducerLookups();
    private final Execution execution;
    private final PeriodicTasks periodic;
    private volatile Optional<ArchiveCache> archiveCache = Optional.empty();
    private volatile ArchiveGuard archiveGuard = (_, wanted, _) -> wanted.to();
    private final Scrubber scrubber;

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private volatile boolean unclean;

    /// @see #ReplicaManager(BrokerId, Storage, ReplicaManagerConfig, ReplicationClock, ReplicaTransport,
    ///     IsrController, Execution)
    public ReplicaManager(
            BrokerId self,
            Storage storage,
            ReplicaManagerConfig config,
            ReplicationClock clock,
            ReplicaTransport transport,
            IsrController controller)
            throws IOException {
        this(
                self,
                storage,
                config,
                clock,
                transport,
                controller,
                config.dataDirectories().size() == 1 ? ThreadedExecution.HANDING_OVER : ThreadedExecution.SEPARATE);
    }

    /// @param transport to the brokers that lead what this one follows
    /// @param controller grants changes of in-sync sets
    /// @param execution runs all of its work
    /// @throws IOException if a newer version wrote the data directories
    public ReplicaManager(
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
        this.stats = new ReplicationStats(clock::nanoTime);
        var janitor = execution.timer();
        var ticks = execution.timer();
        var hosts = new ConcurrentHashMap<TopicPartition, PartitionHost>();
        this.disks = new ReplicaDisks(storage, config, clock, execution, hosts.values(), failure::complete);
        this.hosted = new HostedPartitions(hosts, config, clock, execution, failure::complete);
        this.logs = new PartitionLogs(self, disks, config, clock, execution, janitor);
        this.streamers = execution.pool(Execution.Job.STREAM, config.shards());
        this.services = new HostServices(
                self,
                clock,
                disks.syncer,
                transport,
                new LeaderLinks(transport, LeaderLink.Timing.DEFAULT, streamers::executeSoon, execution::random),
                new IsrProposals(controller),
                config.replicaLagMax(),
                disks.failures,
                config.room(),
                new RepairQueue(),
                new RepairQueue(Backfill.PER_DIRECTORY_MAX),
                new BackfillRoom(
                        config.room(), () -> hosts.values().stream().flatMap(host -> host.soundLog().stream())),
                () -> archiveCache,
                () -> archiveGuard,
                disks.watermarks,
                disks.tails,
                stats);
        this.followers = new FollowerStreams(
                new LocalLeaders(hosted, stats),
                new ReplicationStream.Limits(
                        STREAM_WINDOW_BYTES,
                        STREAM_SHARE_BYTES,
                        config.reassignmentBytesPerSecond().isPresent()),
                new FollowerStream.Threads(streamers::executeSoon, streamers, transport.timer(ticks)),
                clock::nanoTime);
        this.moves = new DirectoryMoves(
                new DirectoryMove.Services(disks, hosted, logs, config, execution, ticks),
                clock,
                this::reassignmentBytesPerSecond);
        this.assignments = new ReplicaAssignments(hosted, disks.directories, services, logs, moves, execution);
        this.repairs = new ReplicaRepairs(hosted, transport);
        this.periodic = new PeriodicTasks(janitor, ticks, hosted, disks, services, followers);
        this.scrubber =
                new Scrubber(disks.storage, hosted.byId(), disks.directories, clock, execution, repairs::damaged);
        periodic.start(config, execution, logs::reportRecovery);
        logs.disposal().leftovers().finishDeletions();
    }

    public ReplicaAssignments assignments() {
        return assignments;
    }

    public HostedPartitions hosted() {
        return hosted;
    }

    public ReplicaDisks disks() {
        return disks;
    }

    public DirectoryMoves moves() {
        return moves;
    }

    public ReplicaRepairs repairs() {
        return repairs;
    }

    /// How far this broker is with the partitions that it had when it started.
    public RecoveryState recovery() {
        return logs.progress().state();
    }

    /// The partitions that this broker had are open: what is opened from now on is its daily work.
    public void recovered() {
        logs.progress().end();
        scrubber.partitionsOpened();
        var state = recovery();
        LOG.info(
                "{} partitions are open after {} ms",
                state.partitions(),
                state.elapsed().toMillis());
    }

    /// The streams from brokers that follow what this one leads.
    public FollowerStreams followers() {
        return followers;
    }

    /// Completes with the cause if a shard has died or no data directory is left: the node should then stop.
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    public Scrubber scrubber() {
        return scrubber;
    }

    /// What compaction has done, and how things stand.
    public CleanerStats cleanerStats() {
        return logs.cleanerStats();
    }

    /// Frees what waits for a data directory that is late: appends to partitions that are led elsewhere by now, and
    /// the credit of streams that other directories share. To be called at each look of its `DiskWatch`.
    public void bypass(Path folder) {
        hosted.abandonAppends(folder);
        if (config.dataDirectories().size() > 1) {
            services.links().renewStalled(services.nowMillis());
        }
    }

    /// How a partition is doing; empty if this broker does not host it.
    public Optional<PartitionStatus> status(TopicPartition id) {
        return hosted.find(id).map(PartitionHost::status);
    }

    /// What replication has done.
    public ReplicationStats replicationStats() {
        return stats;
    }

    /// What clients write and read. Whoever serves them counts it here.
    public TopicTraffic traffic() {
        return traffic;
    }

    /// How much each follower's broker may still be sent before it has dealt with what is under way.
    public Map<BrokerId, Long> followerCreditBytes() {
        return followers.creditBytes();
    }

    /// What the partition shows to readers; empty if this broker does not host it.
    public Optional<PartitionView> view(TopicPartition id) {
        return hosted.find(id).map(PartitionHost::view);
    }

    /// Whether this broker's replica is in sync, as far as this broker has followed the metadata.
    public boolean isInSync(TopicPartition id) {
        return hosted.find(id).map(PartitionHost::isInSync).orElse(false);
    }

    /// Whether another broker leads a partition that this one hosts, as far as this broker has followed the metadata.
    public boolean isLedElsewhere(TopicPartition id) {
        return hosted.find(id)
                .flatMap(host -> host.assignment().leader())
                .filter(leader -> !leader.equals(services.self()))
                .isPresent();
    }

    /// Whether this broker leads the partition with fewer replicas in sync than `min.insync.replicas`, as far as it
    /// has followed the metadata.
    public boolean isUnderMinInSync(TopicPartition id) {
        return hosted.find(id).map(host -> host.status().underMinInSync()).orElse(false);
    }

    /// Appends one batch. The result comes through the command's completion, possibly before this returns.
    public void append(TopicPartition id, AppendCommand command) {
        var host = hosted.find(id);
        if (hosted.isClosing()) {
            command.refuse(new AppendRefusal.ShuttingDown());
        } else if (host.isEmpty()) {
            command.refuse(new AppendRefusal.NotLeader(Optional.empty(), new LeaderEpoch(0)));
        } else {
            host.get().offer(command);
        }
    }

    /// Ends a producer's transaction in a partition that this broker leads. Repeating it is harmless.
    ///
    /// @param epochRises whether the producer has a newer epoch with each transaction; see
    ///     [io.weirlog.log.MarkerResult]
    /// @param deadlineNanos on the clock of these partitions: when to answer at the latest
    /// @return completes once the marker is committed, or cannot be written by this broker; on the owner's thread,
    ///     which must not be blocked, or before this returns
    public CompletableFuture<MarkerAppendResult> appendMarker(
            TopicPartition id, TransactionMarker marker, boolean epochRises, long deadlineNanos) {
        var append = new MarkerAppend(marker, epochRises);
        append(id, append.command(services.clock().wallMillis(), deadlineNanos));
        return append.outcome();
    }

    /// Deletes the records before an offset in a partition that this broker leads; see [DeletionResult]. It comes on
    /// any thread, possibly before this returns.
    ///
    /// @param before empty: all below the high watermark
    public CompletableFuture<DeletionResult> deleteRecords(TopicPartition id, Optional<Offset> before) {
        var host = hosted.find(id);
        if (hosted.isClosing()) {
            return CompletableFuture.completedFuture(new DeletionResult.ShuttingDown());
        }
        return host.isPresent()
                ? deletions.ask(host.get(), before)
                : CompletableFuture.completedFuture(new DeletionResult.NotLeader());
    }

    /// What the log of a partition knows of its producers, by producer id; empty unless this broker leads it. On the
    /// owner's thread, or before this returns.
    public CompletableFuture<Optional<List<ProducerTable.Entry>>> producers(TopicPartition id) {
        return hosted.find(id)
                .map(producerLookups::ask)
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /// Whether this broker still led the partition in `epoch` when this was called. Then nobody had begun a later
    /// epoch, and what was read of the partition before the call was complete. So read first, then ask, and only
    /// then tell a client what must not be taken back, such as a gap in its sequence or the log's latest offset.
    ///
    /// Costs a message to each in-sync follower and one back; all who ask meanwhile share the next round. Needs no
    /// controller, which is asked only where followers do not answer.
    ///
    /// @param epoch under which it was read
    /// @return false: another broker leads, or nobody could tell in time. Completes on the owner's thread, or
    ///     before this returns
    public CompletableFuture<Boolean> confirmLeader(TopicPartition id, LeaderEpoch epoch, Duration timeout) {
        var deadlineNanos = services.clock().nanoTime() + timeout.toNanos();
        return hosted.find(id)
                .map(host -> host.confirmLeader(epoch, deadlineNanos))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /// Wakes the reader once the partition's high watermark passes `at`, or its role ends. It may be woken at once,
    /// and on any thread: `wake` must not block.
    public Watch watch(TopicPartition id, Offset at, Runnable wake) {
        return watch(id, host -> host.watch(at, wake), wake);
    }

    /// As [#watch], for readers of committed records: once the partition's last stable offset passes `at`.
    public Watch watchStable(TopicPartition id, Offset at, Runnable wake) {
        return watch(id, host -> host.watchStable(at, wake), wake);
    }

    private Watch watch(TopicPartition id, Function<PartitionHost, Runnable> watch, Runnable wake) {
        var host = hosted.find(id);
        if (host.isPresent()) {
            return watch.apply(host.get())::run;
        }
        wake.run();
        return () -> {};
    }

    /// Lets readers and repairs reach archived records. The node calls it before it serves clients.
    public void readArchiveThrough(ArchiveCache cache) {
        archiveCache = Optional.of(cache);
    }

    /// Makes replicas ask before they delete archived records. The node calls it before it assigns partitions.
    public void guardLocalCopies(ArchiveGuard guard) {
        archiveGuard = guard;
    }

    public BackfillRoom backfillRoom() {
        return services.backfillRoom();
    }

    /// Empty on a broker without an archive.
    public Optional<ArchiveCache> archiveCache() {
        return archiveCache;
    }

    /// A reader's wait that can be called off.
    @FunctionalInterface
    public interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    /// What is sent at most to replicas that are being added; empty if there is no bound.
    public OptionalLong reassignmentBytesPerSecond() {
        return periodic.moveRate();
    }

    /// Changes [#reassignmentBytesPerSecond], also for running moves.
    public void throttleMoves(OptionalLong bytesPerSecond) {
        periodic.throttleMoves(bytesPerSecond);
    }

    /// Changes the rate of compaction, also for running cleanings. Empty: no limit.
    public void throttleCleaner(OptionalLong bytesPerSecond) {
        logs.throttleCleaner(bytesPerSecond);
    }

    /// Refuses new appends, waits for the acknowledgements under way, then closes all logs cleanly.
    @Override
    public void close() {
        if (hosted.isClosing()) {
            return;
        }
        hosted.startClosing();
        unclean |= !moves.close();
        periodic.stop();
        scrubber.close();
        awaitQuiet();
        followers.close();
        services.links().close();
        // Openings first: each hands its log to a shard, and a shard that has closed would lose it.
        logs.stop(config.closeGrace().toMillis() + 1000);
        if (hosted.size() > 0) {
            disks.watermarks.keepOnly(hosted.byId().keySet());
        }
        periodic.noteAllWatermarks();
        List<CompletableFuture<Optional<PartitionLog>>> released = new ArrayList<>();
        for (var host : hosted.all()) {
            unclean |= host.view() instanceof PartitionView.Failed;
            var log = new CompletableFuture<Optional<PartitionLog>>();
            released.add(log);
            host.later(() -> log.complete(host.release()));
        }
        hosted.closeOwners();
        disks.syncer.close();
        streamers.shutdown();
        for (var log : released) {
            unclean |= !log.isDone(); // Its owner has died, or hangs.
            log.getNow(Optional.empty()).ifPresent(logs.disposal()::close);
        }
        disks.syncer.closeJournals();
        disks.logStorage.close();
        hosted.clear();
    }

    /// Whether [#close] has left all logs as they should be: nothing of them has to be recovered.
    public boolean closedCleanly() {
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
