package io.weirlog.replication;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import io.weirlog.replication.directory.Placement;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.Backfill;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.Shard;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// The partitions of a broker and the shards that own them. Thread-safe, but only one thread may add and remove
/// partitions.
public final class HostedPartitions {
    /// The heap of a replica without an open log.
    public static final long REPLICA_BYTES = 3_000;

    /// Each data directory has its own shards, because a hung disk blocks a shard with all its partitions.
    private final Map<Path, List<Shard>> owners = new LinkedHashMap<>();
    private final List<Shard> shards = new ArrayList<>();
    private final Map<TopicPartition, PartitionHost> hosts;
    private final ShardPlacement<Shard> placed = new ShardPlacement<>();
    /// Owners with a tick in their queue. An owner whose disk hangs gets no second one.
    private final Set<Shard> ticking = ConcurrentHashMap.newKeySet();

    /// Partitions with a retention task in their owner's queue. They get no second one.
    private final Set<PartitionHost> retaining = ConcurrentHashMap.newKeySet();

    private final Ledger heap;
    private final Ledger files;
    /// The partitions of a start are charged in advance, so that the first logs leave room for all of them.
    private int expected;

    private int charged;
    private volatile boolean closing;

    /// @param hosts an empty concurrent map, which this object fills
    /// @param onDeath called if an owner dies of an error, after which its partitions no longer respond
    HostedPartitions(
            Map<TopicPartition, PartitionHost> hosts,
            ReplicaManagerConfig config,
            ReplicationClock clock,
            Execution execution,
            Consumer<Throwable> onDeath) {
        this.hosts = hosts;
        this.heap = config.account().heap();
        this.files = config.account().files();
        var folders = config.dataDirectories();
        var ofEach = Math.ceilDiv(config.shards(), folders.size());
        for (var folder : folders) {
            var own = new ArrayList<Shard>();
            for (var i = 0; i < ofEach; i++) {
                own.add(new Shard(
                        shards.size() + i,
                        config.shardInboxAppendsMax(),
                        clock,
                        execution.onDisk(folder.path()),
                        onDeath));
            }
            owners.put(folder.path(), own);
            shards.addAll(own);
        }
    }

    // Lookup.

    Optional<PartitionHost> find(TopicPartition id) {
        return Optional.ofNullable(hosts.get(id));
    }

    /// Returns a live view of all hosted partitions.
    Collection<PartitionHost> all() {
        return hosts.values();
    }

    Map<TopicPartition, PartitionHost> byId() {
        return Collections.unmodifiableMap(hosts);
    }

    /// The partition's open log, if it is in service or only waits for room on its disk.
    public Optional<PartitionLog> soundLog(TopicPartition id) {
        return find(id).flatMap(PartitionHost::soundLog);
    }

    public List<PartitionView> views() {
        return all().stream().map(PartitionHost::view).toList();
    }

    /// The bytes of the logs that this broker leads, by topic; 0 where it only follows.
    public Map<TopicId, Long> ledBytes() {
        return sumOfLed(leading -> leading.log().sizeBytes());
    }

    /// The number of readable offsets in the logs that this broker leads, by topic.
    public Map<TopicId, Long> ledOffsets() {
        return sumOfLed(leading -> leading.log()
                .gaps()
                .between(leading.start().value(), leading.highWatermark().value()));
    }

    private Map<TopicId, Long> sumOfLed(ToLongFunction<PartitionView.Leading> measure) {
        var sums = new HashMap<TopicId, Long>();
        for (var host : all()) {
            var led = host.view() instanceof PartitionView.Leading leading ? measure.applyAsLong(leading) : 0;
            sums.merge(host.assignment().id().topicId(), led, Long::sum);
        }
        return sums;
    }

    public List<PartitionStatus> statuses() {
        return all().stream().map(PartitionHost::status).toList();
    }

    public Set<TopicPartition> ids() {
        // Avoid `Set.copyOf` here; `TopicPartition` explains why.
        return Collections.unmodifiableSet(new HashSet<>(hosts.keySet()));
    }

    public int size() {
        return hosts.size();
    }

    List<TopicPartition> of(TopicId topic) {
        return placed.partitionsOf(topic);
    }

    /// Chooses the shard of a partition that is about to be added.
    Shard place(PartitionAssignment assignment, Placement placement) {
        var candidates = placement instanceof Placement.In(var directory) ? shardsOf(directory) : shards;
        return placed.place(assignment.id(), assignment.metadata().replicas().getFirst(), candidates);
    }

    /// Gives a partition to a shard of the disk to which its directory has moved.
    void moved(PartitionHost host, Path directory) {
        host.shard().moveTo(placed.move(host.assignment().id(), shardsOf(directory)), host);
    }

    private List<Shard> shardsOf(Path directory) {
        return Objects.requireNonNull(owners.get(StorageFailures.folderOf(directory)), "a data directory in use");
    }

    /// The partitions in a data directory.
    public List<TopicPartition> in(Path folder) {
        var own = owners.getOrDefault(folder, List.of());
        return hosts.entrySet().stream()
                .filter(host -> own.contains(host.getValue().shard().current()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// Answers a data directory's pending appends to partitions that other brokers now lead, bypassing the owner
    /// threads.
    void abandonAppends(Path folder) {
        owners.getOrDefault(folder, List.of())
                .forEach(shard -> shard.abandon(
                        member -> member instanceof PartitionHost host ? host.ledElsewhere() : Optional.empty()));
    }

    void add(PartitionHost host) {
        hosts.put(host.assignment().id(), host);
        charge();
    }

    synchronized void expect(int partitions) {
        expected = partitions;
        charge();
    }

    private synchronized void charge() {
        int count = Math.max(expected, hosts.size());
        heap.charge(Holder.REPLICAS, (count - charged) * REPLICA_BYTES);
        files.replicasNeed(count);
        charged = count;
    }

    Optional<PartitionHost> remove(TopicPartition id) {
        placed.remove(id);
        var removed = Optional.ofNullable(hosts.remove(id));
        charge();
        return removed;
    }

    void clear() {
        hosts.clear();
        expect(0);
    }

    /// Completes once these partitions are open and have taken their latest assigned roles, or have failed to.
    CompletableFuture<Void> settled(Collection<TopicPartition> ids) {
        return CompletableFuture.allOf(ids.stream()
                .map(hosts::get)
                .filter(host -> host != null)
                .map(PartitionHost::settled)
                .toArray(CompletableFuture<?>[]::new));
    }

    // Tasks for the owners.

    /// Submits the task to the owner of each partition, unless the broker is closing. A dead owner is skipped.
    void tellAll(Consumer<PartitionHost> task) {
        for (var host : hosts.values()) {
            if (!closing) {
                host.later(() -> task.accept(host));
            }
        }
    }

    /// Returns how much of its archive a replica has yet to download; empty without an open log.
    public Optional<Backfill.Progress> backfill(TopicPartition id) {
        return Optional.ofNullable(hosts.get(id))
                .flatMap(host -> host.backfill().progress());
    }

    void applyRetention(long trustedMillis) {
        for (var host : hosts.values()) {
            if (!closing && retaining.add(host)) {
                host.later(() -> {
                    retaining.remove(host);
                    host.maintenance().applyRetention(trustedMillis);
                });
            }
        }
    }

    /// Queues a tick on each shard. A failure in one partition does not stop the ticks of the others.
    void tick(LongSupplier nowMillis) {
        for (var shard : shards) {
            if (!closing && ticking.add(shard)) {
                shard.executeIfAlive(() -> tick(shard, nowMillis.getAsLong()));
            }
        }
    }

    private void tick(Shard shard, long nowMillis) {
        ticking.remove(shard);
        shard.tickPartitions(nowMillis);
    }

    // Shutdown.

    boolean isClosing() {
        return closing;
    }

    /// Rejects new work from now on.
    void startClosing() {
        closing = true;
    }

    /// Completes once no append waits for an acknowledgement. Partitions whose owner has died are ignored.
    CompletableFuture<Void> quiet() {
        var signals = new ArrayList<CompletableFuture<Void>>();
        for (var host : hosts.values()) {
            var signal = new CompletableFuture<Void>();
            try {
                host.shard().execute(() -> host.whenQuiet(signal));
                signals.add(signal);
            } catch (RejectedExecutionException e) {
                // The owner is gone and cannot answer these appends, so do not wait for them.
            }
        }
        return CompletableFuture.allOf(signals.toArray(CompletableFuture<?>[]::new));
    }

    /// Lets the owner threads finish their queued work, and waits for them to end.
    void closeOwners() {
        shards.forEach(Shard::close);
    }
}
