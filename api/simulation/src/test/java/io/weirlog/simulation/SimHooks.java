package io.weirlog.simulation;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.weirlog.common.Backoff;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.archive.ArchiveSweeper;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.transaction.LocalMarkers;
import io.weirlog.server.transaction.LostMarkers;
import io.weirlog.simulation.runtime.Replaces;
import io.weirlog.simulation.runtime.SimClocks;
import io.weirlog.simulation.runtime.SimExecutor;
import io.weirlog.simulation.runtime.SimProcess;
import io.weirlog.v1.AbortTransactionRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Replaces the calls by which a broker would reach the real network or file system, and taps markers, sweeps and cuts.
/// It also replaces the threads of timers, and scales limits that no config sets.
public final class SimHooks {
    private SimHooks() {}

    @Replaces(NodeConnections.class)
    public static ManagedChannel open(NodeConnections connections, Endpoint address, ClientInterceptor... watchers) {
        var host = SimHost.running();
        var callee = host.cluster.node(Integer.parseInt(address.host().substring(1)));
        return new SimNodeChannel(
                host.cluster, host instanceof SimLife life ? life.number() : SimNetwork.CONTROLLER, callee);
    }

    @Replaces(File.class)
    public static long getTotalSpace(File directory) {
        return SimSmallDisks.LARGE_BYTES;
    }

    /// A simulated disk withholds no free blocks.
    @Replaces(File.class)
    public static long getFreeSpace(File directory) {
        return 0;
    }

    /// Each data directory is a device of its own.
    @Replaces(Files.class)
    public static Object getAttribute(Path directory, String name, LinkOption... options) {
        return directory;
    }

    @Replaces(Backoff.class)
    public static long jitteredMillis(Backoff backoff, int failures, RandomGenerator random) {
        return backoff.jitteredMillis(failures, SimProcess.current().random());
    }

    @Replaces(Timers.class)
    public static ScheduledExecutorService named(String threadName) {
        return new SimExecutor(SimProcess.current(), 1);
    }

    @Replaces(Timers.class)
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        return SimClocks.orTimeout(future, time, unit);
    }

    @Replaces(Timers.class)
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long time, TimeUnit unit) {
        return SimClocks.completeOnTimeout(future, value, time, unit);
    }

    /// The rounds of `retention.queue` are further apart than the faults of a run last.
    @Replaces(Scheduler.class)
    public static ScheduledFuture<?> every(Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        return Scheduler.every(name.equals("queue-retention") ? pause.dividedBy(8) : pause, timer, name, task);
    }

    /// Virtual timers are never late, so a tick needs no margin.
    @Replaces(Scheduler.class)
    public static long realTickNanos() {
        return 100_000_000;
    }

    /// The tasks keep the phases of their starts, as those of different machines do.
    @Replaces(Scheduler.class)
    public static long untilTickNanos() {
        return 0;
    }

    /// A run has few jobs, so its queue parks them early, and in tiny pages.
    @Replaces(QueueLimits.class)
    public static int waitingSlotsMax() {
        return Math.floorMod(SimHost.running().cluster.world.seed, 3);
    }

    @Replaces(QueueLimits.class)
    public static int pageBytesTarget() {
        SimHost.running().cluster.world.count("queue: page in use");
        return 3;
    }

    @Replaces(ArchiveSweeper.class)
    public static long sweep(ArchiveSweeper sweeper, MetadataImage floor, Set<String> spared) throws IOException {
        var cluster = SimHost.running().cluster;
        cluster.world.count("archive: sweep");
        cluster.archive.ifPresent(archive -> archive.oracle.needed.keepFrom(floor.index()));
        return sweeper.sweep(floor, spared);
    }

    @Replaces(KeptTails.class)
    public static void keep(KeptTails tails, TopicId topic, PartitionLog log, Offset from, KeptTails.Risk risk)
            throws IOException {
        tails.keep(topic, log, from, risk);
        var life = (SimLife) SimHost.running();
        if (life.cluster.isFirst() && topic.equals(ClusterSim.TOPIC)) {
            new KeptAsideCheck(life.cluster).keptAside(life, log, from);
        }
    }

    @Replaces(ReplicaManager.class)
    public static CompletableFuture<DeletionResult> deleteRecords(
            ReplicaManager partitions, TopicPartition id, Optional<Offset> before) {
        var life = (SimLife) SimHost.running();
        life.cluster
                .forkedTopics()
                .filter(topic -> topic.id().equals(id))
                .forEach(topic -> life.view(id)
                        .flatMap(PartitionView::openLog)
                        .ifPresent(log ->
                                topic.deletes(life, log, before.orElseThrow().value())));
        return partitions.deleteRecords(id, before);
    }

    @Replaces(LostMarkers.class)
    public static CompletableFuture<Void> abort(LostMarkers lost, AbortTransactionRequest request, CallRights rights) {
        return SimHost.running()
                .cluster
                .transactions
                .markers
                .operatorAborts(request.getProducerId(), () -> lost.abort(request, rights));
    }

    @Replaces(LocalMarkers.Log.class)
    public static CompletableFuture<MarkerAppendResult> appendMarker(
            LocalMarkers.Log log, TopicPartition id, TransactionMarker marker, boolean epochRises, long deadlineNanos) {
        var life = (SimLife) SimHost.running();
        Supplier<CompletableFuture<MarkerAppendResult>> write =
                () -> log.appendMarker(id, marker, epochRises, deadlineNanos);
        // The broker's routes pass the same marker on to a coordinator.
        return log.equals(life.broker().markers())
                ? life.cluster.transactions.markers.arrives(life, new SimMarkers.Sent(id, marker, epochRises), write)
                : write.get();
    }
}
