package io.weirlog.server.coordinator;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.memory.HeapAccount;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.RestoredTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The coordinators of one kind on this broker: one for each partition of their topic that it leads, as the metadata
/// say. Thread-safe.
///
/// @param <Q> the request type
/// @param <R> the reply type, which includes refusals
public final class Coordinators<Q, R> implements MetadataListener, AutoCloseable {
    private final BrokerId self;
    private final CoordinatorKind<Q, R> kind;
    private final Dependencies dependencies;
    private final CoordinatorMemory memory;
    private final HeapAccount.Registration report;
    /// Guarded by this object.
    private final Map<TopicPartition, Coordinator<Q, R>> running = new HashMap<>();
    /// The reload delays of partitions whose coordinators ended by themselves. Guarded by this object.
    private final Map<TopicPartition, ReloadBackoff> backoffs = new HashMap<>();
    /// The pauses by partition number, which outlive their coordinators. Guarded by this object.
    private final Map<Integer, ExpiryPause> pauses = new HashMap<>();
    /// Coordinators read this field on their own threads.
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private boolean closed;

    /// The dependencies that all coordinators of a broker share.
    ///
    /// @param executor runs tasks that may block
    /// @param timers for short tasks that do not block
    /// @param newestImage may be ahead of the image that the coordinators have been told of
    /// @param caughtUp completes once `newestImage` has every acknowledged change, or fails within seconds
    public record Dependencies(
            CoordinatorPartitions partitions,
            Executor executor,
            ScheduledExecutorService timers,
            HeapAccount account,
            Supplier<MetadataImage> newestImage,
            Supplier<CompletableFuture<Void>> caughtUp) {}

    public Coordinators(BrokerId self, CoordinatorKind<Q, R> kind, Dependencies dependencies) {
        this.self = self;
        this.kind = kind;
        this.dependencies = dependencies;
        var account = dependencies.account();
        this.memory =
                new CoordinatorMemory(kind.memoryBytes(), kind.topic().partitions(), account.heap(), kind.holder());
        this.report = account.reportOwnLimit(kind.holder(), () -> {
            var use = memory.fullest();
            return kind.ownLimit(use.bytes(), use.bytesMax());
        });
    }

    public CoordinatorKind<Q, R> kind() {
        return kind;
    }

    /// Sends the request to the coordinator of `id`, if it runs on this broker. The request is never forwarded.
    ///
    /// The future completes in the coordinator's turn, so callbacks must not block. For a short request that may be
    /// on a network thread or a sync thread ([CoordinatorMachine#isShort]). The future may stay pending while the
    /// partition lacks in-sync replicas, so callers need a deadline.
    public CompletableFuture<Answer<R>> ask(String id, Q request) {
        return kind.topic()
                .in(image)
                .map(topic -> ask(CoordinatorTopic.partitionOf(id, topic), request))
                .orElseGet(() -> CompletableFuture.completedFuture(new Answer.NotCoordinator<>()));
    }

    /// Like the method above, but selects the coordinator by its partition.
    public CompletableFuture<Answer<R>> ask(TopicPartition partition, Q request) {
        if (!kind.needsNewestMetadata(dependencies.newestImage().get(), request)) {
            return askNow(partition, request);
        }
        var unconfirmed = new Answer.Given<>(kind.loading(Duration.ZERO, "no controller confirms its metadata"));
        return dependencies
                .caughtUp()
                .get()
                .handle((_, failure) -> failure == null)
                .thenCompose(confirmed ->
                        confirmed ? askNow(partition, request) : CompletableFuture.completedFuture(unconfirmed));
    }

    private CompletableFuture<Answer<R>> askNow(TopicPartition partition, Q request) {
        Coordinator<Q, R> coordinator;
        synchronized (this) {
            coordinator = running.get(partition);
        }
        return coordinator == null
                ? CompletableFuture.completedFuture(new Answer.NotCoordinator<>())
                : coordinator.ask(request);
    }

    /// The partitions that this broker coordinates, loaded or not.
    public synchronized List<TopicPartition> partitions() {
        return running.keySet().stream().sorted().toList();
    }

    /// Returns a refusal that says why the partition's coordinator is not ready on this broker.
    public synchronized R loading(TopicPartition partition) {
        var coordinator = running.get(partition);
        return coordinator == null
                ? kind.loading(Duration.ZERO, "this broker does not coordinate it yet")
                : coordinator.loading();
    }

    /// Partitions that this broker has to coordinate, and cannot yet.
    ///
    /// @param since the longest time that one of them has been unready
    public record Loading(int partitions, Duration since) {}

    public synchronized Loading loading() {
        var unready = running.values().stream()
                .map(Coordinator::unready)
                .filter(state -> !state.isOver())
                .toList();
        var now = System.nanoTime();
        var longest =
                unready.stream().mapToLong(state -> now - state.sinceNanos()).max();
        return new Loading(unready.size(), Duration.ofNanos(longest.orElse(0)));
    }

    @Override
    public synchronized void onSnapshot(MetadataImage now) {
        follow(now, true);
        followLeaders();
    }

    @Override
    public synchronized void onEvents(MetadataImage now, List<MetadataEvent> events) {
        follow(
                now,
                events.stream().anyMatch(event -> concernsTopics(event) || changesImport(event, now))
                        || hasOtherTrash(now));
        if (events.stream().anyMatch(Coordinators::concernsLeaders)) {
            followLeaders();
        }
    }

    private boolean changesImport(MetadataEvent event, MetadataImage now) {
        return event instanceof MetadataEvent.TopicConfigsChanged changed
                && !image.topic(changed.topicId())
                        .map(RestoredTopics::isImporting)
                        .equals(now.topic(changed.topicId()).map(RestoredTopics::isImporting));
    }

    /// Deleted topics and unfinished restores also leave the trash as a side effect of other events.
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same instance.
    private boolean hasOtherTrash(MetadataImage now) {
        var before = image.trash();
        var after = now.trash();
        return after != before
                && !(after.sources().equals(before.sources())
                        && after.deleted().keySet().equals(before.deleted().keySet()));
    }

    private static boolean concernsTopics(MetadataEvent event) {
        return switch (event) {
            case MetadataEvent.TopicCreated _,
                    MetadataEvent.TopicDeleted _,
                    MetadataEvent.TopicRenamed _,
                    MetadataEvent.PartitionsCreated _,
                    MetadataEvent.FeatureLevelFinalized _,
                    MetadataEvent.HistoryChanged _ -> true;
            case MetadataEvent.PartitionChanged _,
                    MetadataEvent.TopicConfigsChanged _,
                    MetadataEvent.ProducerIdsAllocated _,
                    MetadataEvent.SchemaIdsReserved _,
                    MetadataEvent.SchemaIdsLeaped _,
                    MetadataEvent.SiteChanged _,
                    MetadataEvent.RebalanceChanged _,
                    MetadataEvent.ArchiveHeadChanged _,
                    MetadataEvent.ArchivePrefixesChanged _,
                    MetadataEvent.ArchivesForgotten _,
                    MetadataEvent.TrashChanged _,
                    MetadataEvent.RestoreAdvanced _,
                    MetadataEvent.BrokerChanged _,
                    MetadataEvent.BrokerUnregistered _,
                    MetadataEvent.SettingsChanged _,
                    MetadataEvent.GenerationsChanged _,
                    MetadataEvent.DirectoriesAssigned _,
                    MetadataEvent.BrokerRegistered _,
                    MetadataEvent.ControllerRegistered _,
                    MetadataEvent.ControllerUnregistered _,
                    MetadataEvent.RoomRegistered _,
                    MetadataEvent.AccessChanged _ -> false;
        };
    }

    private static boolean concernsLeaders(MetadataEvent event) {
        return event instanceof MetadataEvent.PartitionChanged || concernsTopics(event);
    }

    private void follow(MetadataImage now, boolean topicsChanged) {
        // Update the kind first, so that a thread that reads both never finds the kind's data older than the image.
        kind.follow(now, topicsChanged);
        image = now;
        if (topicsChanged) {
            running.values().forEach(Coordinator::topicsChanged);
        }
    }

    /// Stops the coordinators whose leader epoch has ended, and starts one for each newly led partition.
    private void followLeaders() {
        var led = new HashSet<TopicPartition>();
        kind.topic().in(image).ifPresent(topic -> {
            memory.divideAmong((int) topic.partitions().stream()
                    .filter(partition -> partition.replicas().contains(self))
                    .count());
            for (var partition : topic.partitions()) {
                if (partition.leader().equals(Optional.of(self))) {
                    led.add(new TopicPartition(topic.id(), partition.partition()));
                }
            }
        });
        for (var partition : List.copyOf(running.keySet())) {
            if (!led.contains(partition)) {
                end(partition);
            }
        }
        backoffs.keySet().retainAll(led);
        led.forEach(partition -> begin(partition, false));
    }

    /// @param again whether to replace an ended coordinator of the same epoch, because its backoff has elapsed
    private void begin(TopicPartition partition, boolean again) {
        var leads = image.partition(partition).filter(found -> found.leader().equals(Optional.of(self)));
        if (closed || leads.isEmpty()) {
            return;
        }
        var leadership = new Leadership(partition, leads.get().leaderEpoch());
        var current = running.get(partition);
        if (current != null && current.leadership().equals(leadership) && !again) {
            return;
        }
        end(partition);
        var now = System.nanoTime();
        var since = current == null || current.unready().isOver()
                ? now
                : current.unready().sinceNanos();
        var coordinator = new Coordinator<>(
                leadership, kind, dependencies, memory.open(), () -> image, since, () -> ended(partition));
        running.put(partition, coordinator);
        coordinator.begin(pauses.computeIfAbsent(partition.partition(), _ -> new ExpiryPause()));
    }

    private void end(TopicPartition partition) {
        var former = running.remove(partition);
        if (former != null) {
            former.close();
        }
    }

    /// Schedules the replacement of a coordinator that ended by itself, while this broker leads the partition.
    private synchronized void ended(TopicPartition partition) {
        var current = running.get(partition);
        if (closed || current == null || !current.hasEnded()) {
            return;
        }
        var nowNanos = System.nanoTime();
        var now = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        var wait = backoffs.computeIfAbsent(
                        partition,
                        // The seed differs between partitions by their ids, and between brokers by their clocks.
                        _ -> new ReloadBackoff(new SplittableRandom(partition.hashCode() ^ nowNanos), now))
                .nextMillis(now);
        var step = Scheduler.step("coordinator-reload", () -> again(partition), () -> ended(partition));
        Timers.trySchedule(dependencies.timers(), wait, step);
    }

    private synchronized void again(TopicPartition partition) {
        var current = running.get(partition);
        if (current != null && current.hasEnded()) {
            begin(partition, true);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        report.close();
        running.values().forEach(Coordinator::close);
        running.clear();
        backoffs.clear();
    }
}
