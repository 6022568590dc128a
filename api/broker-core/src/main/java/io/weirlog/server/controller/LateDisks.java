package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.DiskDelay;
import io.weirlog.metadata.controller.DiskShortage;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.core.DiskHealth;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.partition.DiskReserve;
import io.weirlog.server.peer.BrokerLinks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/// Handles slow disks on a broker: reports its slow directories in heartbeats, keeps them from delaying the others, and
/// keeps the replicas that the active controller names out of the in-sync sets. It also reports a lack of space, and
/// connects [BrokerLinks] with the heartbeats.
public final class LateDisks implements BrokerLifecycleManager.Subject {
    /// How long replicas stay barred from in-sync sets unless a controller repeats it. This outlasts an election.
    private static final long BAR_MILLIS = 3_000;

    private final BrokerMetadataPublisher broker;
    private final ReplicaManager partitions;
    private final Map<Path, DiskWatch> directories;
    private final DiskReserve reserve;
    private final BrokerLinks links;
    private final LongSupplier nowMillis;
    private final Executor executor;
    private final AtomicReference<Bar> bar = new AtomicReference<>(Bar.NONE);

    private record Bar(Map<BrokerId, Set<TopicPartition>> replicas, long untilMillis) {
        static final Bar NONE = new Bar(Map.of(), Long.MAX_VALUE);
    }

    /// @param executor runs one task at a time. A task may wait for the thread that follows the metadata
    public LateDisks(
            BrokerMetadataPublisher broker,
            ReplicaManager partitions,
            Map<Path, DiskWatch> directories,
            DiskReserve reserve,
            BrokerLinks links,
            LongSupplier nowMillis,
            Executor executor) {
        this.broker = broker;
        this.partitions = partitions;
        this.directories = new LinkedHashMap<>(directories);
        this.reserve = reserve;
        this.links = links;
        this.nowMillis = nowMillis;
        this.executor = executor;
    }

    @Override
    public long metadataIndex() {
        return broker.appliedIndex();
    }

    @Override
    public List<DiskDelay> slowDirectories() {
        var slow = new ArrayList<DiskDelay>();
        directories.forEach((directory, watch) -> {
            var verdict = watch.verdict();
            state(verdict.state())
                    .ifPresent(state -> slow.add(new DiskDelay(
                            state, verdict.delayMillis(), partitions.hosted().in(directory))));
        });
        return slow;
    }

    @Override
    public List<DiskShortage> scarceDirectories() {
        return reserve.rooms().stream()
                .filter(room -> room.full() || !reserve.mayMoveIn(room.folder(), 0))
                .map(room -> new DiskShortage(room.full(), partitions.hosted().in(room.folder())))
                .toList();
    }

    private static Optional<DiskDelay.State> state(DiskHealth.State state) {
        return switch (state) {
            case PROMPT -> Optional.empty();
            case SLOW -> Optional.of(DiskDelay.State.SLOW);
            case LATE -> Optional.of(DiskDelay.State.LATE);
            case RECOVERING -> Optional.of(DiskDelay.State.RECOVERING);
        };
    }

    @Override
    public void bar(Map<BrokerId, Set<TopicPartition>> replicas) {
        var before = bar.getAndSet(new Bar(replicas, nowMillis.getAsLong() + BAR_MILLIS));
        if (!before.replicas().equals(replicas)) {
            applyBar();
        }
    }

    @Override
    public Optional<LinkReport> links() {
        return links.report();
    }

    @Override
    public void demote(List<Demotion> demotions) {
        links.demote(demotions);
    }

    /// Whether the active controller bars replicas of this broker, because other brokers are much faster.
    public boolean isOutpaced(BrokerId self) {
        return bar.get().replicas().containsKey(self);
    }

    private void applyBar() {
        executor.execute(() -> broker.bar(bar.get().replicas()));
    }

    /// Ends expired bans from in-sync sets and bypasses slow directories. Call it after each check of the directories.
    public void tick() {
        var current = bar.get();
        if (nowMillis.getAsLong() >= current.untilMillis() && bar.compareAndSet(current, Bar.NONE)) {
            applyBar();
        }
        directories.forEach((directory, watch) -> {
            if (watch.verdict().state() == DiskHealth.State.LATE) {
                partitions.bypass(directory);
            }
        });
    }
}
