package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerStats;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.cache.ArchiveCache;
import io.weirlog.log.storage.Storage;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.MarkerAppend;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.StreamSilence;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.replication.partition.BackfillRoom;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.replication.scrub.Scrubber;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point for appends to the replicas on this broker and for reads of them. It also hands out the parts that
/// do the other work, such as [ReplicaAssignments], [HostedPartitions], [ReplicaDisks] and [ReplicaRepairs].
public final class ReplicaManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaManager.class);

    private final ReplicaManagerConfig config;
    private final ReplicationParts parts;
    private final HostServices services;
    private final HostedPartitions hosted;
    private final TopicTraffic traffic = new TopicTraffic();
    private final DeleteRecordsQueue deletions = new DeleteRecordsQueue();
    private final ProducerLookups producerLookups = new ProducerLookups();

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
                new ThreadedExecution(config.dataDirectories().size()));
    }

    /// @param transport connects to the leaders of the partitions that this broker follows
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
        this.parts = new ReplicationParts(self, storage, config, clock, transport, controller, execution);
        this.services = parts.services;
        this.hosted = parts.hosted;
    }

    /// Returns the node's account of its heap and its open files.
    public HeapAccount account() {
        return config.account();
    }

    /// Returns the clock of the partitions, by which the broker stamps and checks records.
    public ReplicationClock clock() {
        return services.clock();
    }

    public ReplicaAssignments assignments() {
        return parts.assignments;
    }

    public HostedPartitions hosted() {
        return hosted;
    }

    public boolean hasOneDisk() {
        return config.dataDirectories().size() == 1;
    }

    public ReplicaDisks disks() {
        return parts.disks;
    }

    public DirectoryMoves moves() {
        return parts.moves;
    }

    public TrashKeeper trashKeeper() {
        return parts.trashKeeper;
    }

    public ReplicaRepairs repairs() {
        return parts.repairs;
    }

    /// Returns the progress in opening the partitions that this broker had at startup.
    public RecoveryState recovery() {
        return parts.logs.progress().state();
    }

    /// Marks the end of startup, once all partitions that this broker had are open.
    public void recovered() {
        parts.logs.progress().end();
        hosted.expect(0);
        parts.scrubber.partitionsOpened();
        var state = recovery();
        LOG.info(
                "{} partitions are open after {} ms",
                state.partitions(),
                state.elapsed().toMillis());
    }

    /// Returns the streams to the followers of the partitions that this broker leads.
    public FollowerStreams followers() {
        return parts.followers;
    }

    /// Completes with the cause if a shard has died or no data directory is left: the node should then stop.
    public CompletableFuture<Throwable> failure() {
        return parts.failure.copy();
    }

    public Scrubber scrubber() {
        return parts.scrubber;
    }

    /// Returns the counters and current state of compaction.
    public CleanerStats cleanerStats() {
        return parts.logs.cleanerStats();
    }

    /// Releases work that is stuck on a late disk: appends to partitions that are now led elsewhere, and the credit of
    /// streams that other directories share. Call it at each check of the directory's `DiskWatch`.
    public void bypass(Path folder) {
        hosted.abandonAppends(folder);
        if (config.dataDirectories().size() > 1) {
            services.links().renewStalled(services.nowMillis());
        }
    }

    /// Returns the silence of the stream from a broker that leads partitions of this one.
    public StreamSilence silenceOf(BrokerId leader) {
        return services.links().silenceOf(leader);
    }

    /// Returns the partition's status; empty if this broker does not host it.
    public Optional<PartitionStatus> status(TopicPartition id) {
        return hosted.find(id).map(PartitionHost::status);
    }

    public ReplicationStats replicationStats() {
        return services.stats();
    }

    /// Returns the counters of client writes and reads. The code that serves a request updates them.
    public TopicTraffic traffic() {
        return traffic;
    }

    /// Returns the failed reads of clients. The code that serves a request updates them.
    public ReadFailures readFailures() {
        return parts.readFailures;
    }

    /// Returns the unused flow-control credit of each follower's stream, in bytes.
    public Map<BrokerId, Long> followerCreditBytes() {
        return parts.followers.creditBytes();
    }

    /// Returns the partition's published view; empty if this broker does not host it.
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
        return hosted.find(id).map(PartitionHost::isUnderMinInSync).orElse(false);
    }

    /// Appends one batch. The result comes through the command's completion, possibly before this returns.
    public void append(TopicPartition id, AppendCommand command) {
        var host = hosted.find(id);
        if (hosted.isClosing()) {
            command.refuse(new AppendRefusal.ShuttingDown());
        } else if (host.isEmpty()) {
            command.refuse(new AppendRefusal.NotLeader());
        } else {
            host.get().offer(command);
        }
    }

    /// Ends a producer's transaction in a partition that this broker leads. Repeating it is harmless.
    ///
    /// @param epochRises whether the producer has a newer epoch with each transaction; see
    ///     [io.weirlog.log.MarkerResult]
    /// @param deadlineNanos the deadline of the answer, on this manager's `ReplicationClock`
    /// @return a future that completes once the marker is committed, or this broker cannot write it. It completes
    ///     before this method returns or on the owner's thread, so callbacks must not block
    public CompletableFuture<MarkerAppendResult> appendMarker(
            TopicPartition id, TransactionMarker marker, boolean epochRises, long deadlineNanos) {
        var append = new MarkerAppend(marker, epochRises);
        append(id, append.command(services.clock().wallMillis(), deadlineNanos));
        return append.outcome();
    }

    /// Deletes the records before an offset in a partition that this broker leads; see [DeletionResult]. The result
    /// arrives on any thread, possibly before this returns.
    ///
    /// @param before the first offset to keep, or empty for the high watermark
    public CompletableFuture<DeletionResult> deleteRecords(TopicPartition id, Optional<Offset> before) {
        var host = hosted.find(id);
        if (hosted.isClosing()) {
            return CompletableFuture.completedFuture(new DeletionResult.ShuttingDown());
        }
        return host.isPresent()
                ? deletions.ask(host.get(), before)
                : CompletableFuture.completedFuture(new DeletionResult.NotLeader());
    }

    /// Starts a sync of the replica's log whatever its durability, and does not wait for it.
    ///
    /// @return the offset before which the log is durable already; empty unless it is open
    public Optional<Offset> flush(TopicPartition id) {
        return hosted.find(id).flatMap(PartitionHost::flush);
    }

    /// Returns the replica's producer state, by producer id; empty unless its log is open. Completes on the
    /// owner thread, or before this returns.
    public CompletableFuture<Optional<List<ProducerTable.Entry>>> producers(TopicPartition id) {
        return hosted.find(id)
                .map(producerLookups::ask)
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /// Confirms that this broker still led the partition in `epoch` at the time of the call. If so, no later epoch had
    /// begun, and anything read from the partition before the call was up to date. So read first, then confirm, and
    /// only then give a client a final answer, such as a sequence gap or the latest offset.
    ///
    /// It costs one round trip to each in-sync follower; calls that arrive meanwhile share the next round. The
    /// controller is asked only if the followers cannot give the proof.
    ///
    /// @param epoch the leader epoch in which the caller read the partition
    /// @return false if another broker leads, or no proof came in time. Completes on the owner thread, or before
    ///     this returns
    public CompletableFuture<Boolean> confirmLeader(TopicPartition id, LeaderEpoch epoch, Duration timeout) {
        return confirm(id, epoch, false, timeout);
    }

    /// As [#confirmLeader], and also confirms that every in-sync replica has the log start of the time of the call.
    public CompletableFuture<Boolean> confirmLogStart(TopicPartition id, LeaderEpoch epoch, Duration timeout) {
        return confirm(id, epoch, true, timeout);
    }

    private CompletableFuture<Boolean> confirm(
            TopicPartition id, LeaderEpoch epoch, boolean needsFollowers, Duration timeout) {
        var deadlineNanos = services.clock().nanoTime() + timeout.toNanos();
        return hosted.find(id)
                .map(host -> host.confirmLeader(epoch, needsFollowers, deadlineNanos))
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
        parts.archiveCache = Optional.of(cache);
    }

    /// Makes replicas ask `guard` before they delete archived records. The node calls it before it assigns partitions.
    public void guardLocalCopies(ArchiveGuard guard) {
        parts.archiveGuard = guard;
    }

    public BackfillRoom backfillRoom() {
        return services.backfillRoom();
    }

    /// Empty on a broker without an archive.
    public Optional<ArchiveCache> archiveCache() {
        return parts.archiveCache;
    }

    /// A reader's wait for records. Closing it cancels the wait.
    @FunctionalInterface
    public interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    /// Returns the rate limit for replicas that reassignments add; empty if there is none.
    public OptionalLong reassignmentBytesPerSecond() {
        return parts.moveRate();
    }

    /// Changes [#reassignmentBytesPerSecond], also for running moves.
    public void throttleMoves(OptionalLong bytesPerSecond) {
        parts.periodic.throttleMoves(bytesPerSecond);
    }

    /// Changes the rate of compaction, also for running cleanings. Empty: no limit.
    public void throttleCleaner(OptionalLong bytesPerSecond) {
        parts.logs.throttleCleaner(bytesPerSecond);
    }

    /// Refuses new appends, waits for pending acknowledgements, then closes all logs cleanly.
    @Override
    public void close() {
        parts.close();
    }

    /// Returns whether [#close] has closed all logs cleanly, so that none needs recovery.
    public boolean closedCleanly() {
        return parts.closedCleanly();
    }
}
