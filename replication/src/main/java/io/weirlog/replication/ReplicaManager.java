package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerStats;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.MarkerAppend;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DirectoryGenerations;
import io.weirlog.replication.directory.FailedSyncs;
import io.weirlog.replication.directory.WatchedSyncs;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.LeaderLink;
import io.weirlog.replication.link.LeaderLinks;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.IsrProposals;
import io.weirlog.replication.partition.KnownWatermarks;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.RepairQueue;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.replication.scrub.Scrubber;
import io.weirlog.replication.sync.GroupedSyncs;
import io.weirlog.replication.sync.SyncScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages all replicas on this broker. It is the entry point for appends, reads and assignments.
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
    private final SyncScheduler syncer;
    private final GroupedSyncs logStorage;
    private final DataDirectories directories;
    private final DirectoryFailures failures;
    private final FailedSyncs failedSyncs;
    private final KnownWatermarks watermarks;
    private final DirectoryGenerations generations;
    private final PartitionLogs logs;
    private final LogDisposal disposal;
    /// Runs the streams to and from other brokers.
    private final Execution.Pool streamers;

    private final DeleteRecordsQueue deletions = new DeleteRecordsQueue();
    private final ProducerLookups producerLookups = new ProducerLookups();
    private final Execution execution;
    private final PeriodicTasks periodic;
    private final Scrubber scrubber;

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    /// By the thread that assigns.
    private int replicasTaken;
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
    /// @throws IOException if the data directories contradict each other
    public ReplicaManager(
            BrokerId self,
            Storage disks,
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
        this.directories = DataDirectories.scan(disks, config.dataDirectories());
        this.failedSyncs = FailedSyncs.read(disks, directories);
        var storage = new WatchedSyncs(disks, failedSyncs);
        this.watermarks = KnownWatermarks.read(storage, directories);
        this.hosted = new HostedPartitions(config, clock, execution, failure::complete);
        this.failures = new DirectoryFailures(directories, hosted.all(), clock::wallMillis, failure::complete);
        this.generations = new DirectoryGenerations(storage, directories, failures::failed);
        this.syncer = SyncScheduler.of(storage, directories.online(), config.sync(), execution, clock::nanoTime);
        this.logStorage = new GroupedSyncs(storage, directories.online(), config.sync());
        this.logs = new PartitionLogs(
                self,
                new PartitionLogs.Disk(logStorage, directories, failures, watermarks, failedSyncs),
                config,
                clock,
                execution,
                janitor);
        this.disposal = logs.disposal();
        this.streamers = execution.pool(Execution.Job.STREAM, config.shards());
        this.services = new HostServices(
                self,
                clock,
                syncer,
                transport,
                new LeaderLinks(transport, LeaderLink.Timing.DEFAULT, streamers::executeSoon, execution::random),
                new IsrProposals(controller),
                config.replicaLagMax(),
                failures,
                config.room(),
                new RepairQueue(),
                watermarks,
                stats);
        this.followers = new FollowerStreams(
                new LocalLeaders(hosted, stats),
                new ReplicationStream.Limits(
                        STREAM_WINDOW_BYTES,
                        STREAM_SHARE_BYTES,
                        config.reassignmentBytesPerSecond().isPresent()),
                new FollowerStream.Threads(streamers::executeSoon, streamers, transport.timer(ticks)),
                clock::nanoTime);
        this.periodic = new PeriodicTasks(
                janitor,
                ticks,
                new PeriodicTasks.Parts(hosted, directories, failures, services, followers, generations));
        this.scrubber = new Scrubber(storage, hosted.byId(), directories, clock, execution, this::damaged);
        periodic.start(config, execution, this::reportRecovery);
        logs.finishDeletions();
    }

    private void reportRecovery() {
        var progress = logs.progress();
        if (progress.wantsTotal()) {
            logs.measure();
        }
        progress.report().ifPresent(state -> LOG.info("recovered {}", state));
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

    /// Hosts a partition from now on, or gives one that is hosted its next role: opens or creates its log, then takes
    /// the role that the assignment gives. Returns at once; see [#awaitOpen]. Assignments come from one thread, in
    /// the order of the metadata.
    public void assign(PartitionAssignment assignment) {
        if (hosted.isClosing()) {
            return;
        }
        var known = hosted.find(assignment.id());
        if (known.isPresent()) {
            known.get().hand(assignment);
            return;
        }
        var placement = directories.place(assignment.displayName(), assignment.isNew());
        var host = new PartitionHost(
                assignment,
                hosted.shardOf(assignment.id(), placement),
                services,
                logs,
                StreamSession.afterReplicas(replicasTaken++));
        hosted.add(host);
        // So that whoever waits for it waits for its opening too.
        host.hand(assignment);
        logs.open(host, placement);
    }

    /// Deletes the logs of topics that were deleted while this broker was away. For the time before
    /// [#quarantineUnexpected].
    public void deleteLeftOver(Set<TopicId> deleted) {
        if (!deleted.isEmpty()) {
            logs.deleteLeftOver(deleted);
        }
    }

    /// Puts aside the directories of partitions that are not in `expected` (by display name), for an operator to
    /// look at. Expected ones that are not there count as lost (`ShortLog`). For the time before the first
    /// partition is assigned.
    public void quarantineUnexpected(Set<String> expected) {
        directories.expect(expected);
        disposal.quarantineUnexpected(expected);
    }

    /// Waits until these partitions are open and have taken the roles of the assignments so far, or have failed to.
    ///
    /// @return false if the time was not enough
    public boolean awaitOpen(Collection<TopicPartition> ids, long timeoutMillis) throws InterruptedException {
        try {
            return execution.await(hosted.settled(ids), timeoutMillis);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a partition always settles", e);
        }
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

    /// Names the page cache that has kept all that this broker wrote until now. While two lives of a broker name
    /// the same one, the first has lost nothing by being killed. After a failed sync the next life names another.
    ///
    /// @param bootId names the run of the machine's kernel
    public UUID pageCacheId(UUID bootId) {
        return failedSyncs.pageCacheId(bootId);
    }

    /// The generations of the data directories.
    public DirectoryGenerations generations() {
        return generations;
    }

    /// The data directories, with the reason of those that are out of service.
    public Map<Path, Optional<String>> dataDirectories() {
        return directories.states();
    }

    /// The size of a data directory's stray directories, as of its last checkpoint of the watermarks.
    public long strayBytes(Path folder) {
        return directories.strayBytes(folder);
    }

    /// The partitions in a data directory.
    public List<TopicPartition> in(Path folder) {
        return hosted.in(folder);
    }

    /// Frees what waits for a data directory that is late: appends to partitions that are led elsewhere by now, and
    /// the credit of streams that other directories share. To be called at each look of its `DiskWatch`.
    public void bypass(Path folder) {
        hosted.abandonAppends(folder);
        if (config.dataDirectories().size() > 1) {
            services.links().renewStalled(services.nowMillis());
        }
    }

    /// When each of those that failed in this life of the broker did so, since 1970.
    public Map<Path, Long> directoriesFailedAtMillis() {
        return failures.failedAtMillis();
    }

    /// What each partition shows to readers.
    public List<PartitionView> views() {
        return hosted.all().stream().map(PartitionHost::view).toList();
    }

    /// The bytes of the logs that this broker leads, by topic; 0 where it only follows.
    public Map<TopicId, Long> ledBytes() {
        var bytes = new HashMap<TopicId, Long>();
        for (var host : hosted.all()) {
            var led = host.view() instanceof PartitionView.Leading leading
                    ? leading.log().sizeBytes()
                    : 0;
            bytes.merge(host.assignment().id().topicId(), led, Long::sum);
        }
        return bytes;
    }

    /// How each partition is doing.
    public List<PartitionStatus> statuses() {
        return hosted.all().stream().map(PartitionHost::status).toList();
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

    /// The number of partitions hosted.
    public int size() {
        return hosted.ids().size();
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

    /// Reports that this broker's replica may be damaged within a range of offsets, in its batches or its indexes.
    /// The replica verifies the segments of that range, so a wrong or repeated report is harmless. For any thread;
    /// returns at once.
    public void damaged(TopicPartition id, OffsetRange range) {
        hosted.find(id).ifPresent(host -> host.repairs().reported(range));
    }

    /// Reports the same of the leader's replica, whose batches this broker has relayed. Returns at once.
    public void damagedAt(BrokerId leader, LeaderEpoch epoch, TopicPartition id, OffsetRange range) {
        // The leader validates what it reads for a repair.
        var _ = services.transport().fetch(leader, id, new RepairRequest(range, epoch, false));
    }

    /// The damage that this broker's replica has verified and not yet repaired.
    public ReplicaDamage damage(TopicPartition id) {
        return hosted.find(id).map(host -> host.repairs().damage()).orElse(ReplicaDamage.NONE);
    }

    /// Reads validated batches for the repair of another replica, in any role. Waits for the disk.
    public RepairAnswer readForRepair(TopicPartition id, RepairRequest request) {
        return hosted.find(id).map(host -> host.repairs().read(request)).orElseGet(RepairAnswer.Unavailable::new);
    }

    /// Gives up the [lost][ReplicaDamage#lost] ranges that lie wholly within a range. The replica asks the others once
    /// more, and puts batches without records in place of what they do not supply. Returns at once.
    ///
    /// @return the ranges that it gives up
    public List<OffsetRange> skipLost(TopicPartition id, OffsetRange within) {
        return hosted.find(id).map(host -> host.repairs().skip(within)).orElseGet(List::of);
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
    /// the owner's thread, or before this returns.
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

    /// A reader's wait that can be called off.
    @FunctionalInterface
    public interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    /// What is sent at most to replicas that are being added; empty if there is no bound.
    public OptionalLong reassignmentBytesPerSecond() {
        return config.reassignmentBytesPerSecond();
    }

    /// The partitions that are hosted now.
    public Set<TopicPartition> ids() {
        // Not `Set.copyOf`: see `TopicPartition`.
        return Collections.unmodifiableSet(new HashSet<>(hosted.ids()));
    }

    /// Stops hosting a topic's partitions and puts their directories aside, for a topic that is not in the metadata
    /// any more although nobody was seen to delete it (M3).
    public void setAside(TopicId topicId) {
        releaseTopic(topicId, disposal::setAside);
    }

    /// Stops hosting a deleted topic's partitions and deletes their logs.
    public void deleteTopic(TopicId topicId) {
        releaseTopic(topicId, disposal::delete);
    }

    /// Stops hosting a partition that belongs to other brokers now, and deletes its log.
    public void delete(TopicPartition id) {
        release(id, disposal::delete);
    }

    private void releaseTopic(TopicId topicId, Consumer<PartitionHost> disposal) {
        for (var id : List.copyOf(hosted.ids())) {
            if (id.topicId().equals(topicId)) {
                release(id, disposal);
            }
        }
    }

    private void release(TopicPartition id, Consumer<PartitionHost> disposal) {
        var host = hosted.remove(id);
        if (host.isPresent() && !hosted.isClosing()) {
            disposal.accept(host.get());
        }
    }

    /// Refuses new appends, waits for the acknowledgements under way, then closes all logs cleanly.
    @Override
    public void close() {
        if (hosted.isClosing()) {
            return;
        }
        hosted.startClosing();
        periodic.stop();
        scrubber.close();
        awaitQuiet();
        followers.close();
        services.links().close();
        // Openings first: each hands its log to a shard, and a shard that has closed would lose it.
        logs.stop(config.closeGrace().toMillis() + 1000);
        if (!hosted.ids().isEmpty()) {
            watermarks.keepOnly(hosted.ids());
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
        syncer.close();
        streamers.shutdown();
        for (var log : released) {
            unclean |= !log.isDone(); // Its owner has died, or hangs.
            log.getNow(Optional.empty()).ifPresent(disposal::close);
        }
        logStorage.close();
        hosted.clear();
    }

    /// Whether [#close] has left all logs as they should be: nothing of them has to be recovered.
    public boolean closedCleanly() {
        return hosted.isClosing() && !unclean && !disposal.leftUnclean();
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
