package io.weirlog.server.coordinator;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.CoordinatorMemory;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.scheduler.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The coordinators of one kind on this broker: one for each partition of their topic that it leads, as the metadata
/// say. Thread-safe.
///
/// @param <Q> what they can be asked
/// @param <R> what they answer, refusals among it
public final class Coordinators<Q, R> implements MetadataListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinators.class);

    private final BrokerId self;
    private final CoordinatorKind<Q, R> kind;
    private final Dependencies dependencies;
    private final CoordinatorMemory memory;
    /// Guarded by this object.
    private final Map<TopicPartition, Coordinator<Q, R>> running = new HashMap<>();
    /// Of partitions whose coordinators ended by themselves. Guarded by this object.
    private final Map<TopicPartition, ReloadBackoff> backoffs = new HashMap<>();
    /// Coordinators read it on their own threads.
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private boolean closed;

    /// What all coordinators of a broker have in common.
    ///
    /// @param executor runs what may block
    /// @param timers for short tasks that do not block
    /// @param decompressedBytesMax of one batch
    public record Dependencies(
            CoordinatorPartitions partitions,
            ReplicationClock clock,
            Executor executor,
            ScheduledExecutorService timers,
            int decompressedBytesMax) {}

    public Coordinators(BrokerId self, CoordinatorKind<Q, R> kind, Dependencies dependencies) {
        this.self = self;
        this.kind = kind;
        this.dependencies = dependencies;
        this.memory = new CoordinatorMemory(kind.memoryBytes(), kind.topic().partitions());
    }

    public CoordinatorKind<Q, R> kind() {
        return kind;
    }

    /// Asks the coordinator of what `id` names, if that is here. Nothing goes to other brokers.
    ///
    /// The answer comes in the coordinator's turn, which must not be held up. It may take as long as the partition
    /// lacks in-sync replicas, so whoever waits needs a deadline.
    public CompletableFuture<Answer<R>> ask(String id, Q request) {
        return kind.topic()
                .in(image)
                .map(topic -> ask(CoordinatorTopic.partitionOf(id, topic), request))
                .orElseGet(() -> CompletableFuture.completedFuture(new Answer.NotCoordinator<>()));
    }

    /// As above, of the partition's coordinator.
    public CompletableFuture<Answer<R>> ask(TopicPartition partition, Q request) {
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

    /// Refuses what cannot be asked of the partition's coordinator here, and says why.
    public synchronized R loading(TopicPartition partition) {
        var coordinator = running.get(partition);
        return coordinator == null
                ? kind.loading(Duration.ZERO, "this broker does not coordinate it yet")
                : coordinator.loading();
    }

    /// Partitions that this broker has to coordinate, and cannot yet.
    ///
    /// @param since how long ago the first of them began
    public record Loading(int partitions, Duration since) {}

    public synchronized Loading loading() {
        var unready = running.values().stream()
                .map(Coordinator::unready)
                .filter(state -> !state.isOver())
                .toList();
        var now = dependencies.clock().nanoTime();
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
        follow(now, events.stream().anyMatch(Coordinators::concernsTopics));
        if (events.stream().anyMatch(Coordinators::concernsLeaders)) {
            followLeaders();
        }
    }

    private static boolean concernsTopics(MetadataEvent event) {
        return switch (event) {
            case MetadataEvent.TopicCreated _,
                    MetadataEvent.TopicDeleted _,
                    MetadataEvent.PartitionsCreated _,
                    MetadataEvent.HistoryChanged _ -> true;
            case MetadataEvent.PartitionChanged _,
                    MetadataEvent.ProducerIdsAllocated _,
                    MetadataEvent.RebalanceChanged _,
                    MetadataEvent.ArchiveHeadChanged _,
                    MetadataEvent.ArchivePrefixesChanged _,
                    MetadataEvent.ArchivesForgotten _,
                    MetadataEvent.RestoreAdvanced _,
                    MetadataEvent.BrokerChanged _,
                    MetadataEvent.BrokerUnregistered _,
                    MetadataEvent.SettingsChanged _,
                    MetadataEvent.GenerationsChanged _,
                    MetadataEvent.DirectoriesAssigned _,
                    MetadataEvent.BrokerRegistered _,
                    MetadataEvent.TopicConfigsChanged _,
                    MetadataEvent.ControllerRegistered _,
                    MetadataEvent.ControllerUnregistered _,
                    MetadataEvent.FeatureLevelFinalized _,
                    MetadataEvent.AccessChanged _ -> false;
        };
    }

    private static boolean concernsLeaders(MetadataEvent event) {
        return event instanceof MetadataEvent.PartitionChanged || concernsTopics(event);
    }

    private void follow(MetadataImage now, boolean topicsChanged) {
        // What the kind prepares is as new as the image, or newer, for whoever reads both.
        kind.follow(now, topicsChanged);
        image = now;
        if (topicsChanged) {
            running.values().forEach(Coordinator::topicsChanged);
        }
    }

    /// Ends what this broker does not lead any more in that epoch, and begins what it leads now.
    private void followLeaders() {
        var led = new HashSet<TopicPartition>();
        kind.topic().in(image).ifPresent(topic -> {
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

    /// @param again whether one that has ended by itself has waited long enough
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
        var now = dependencies.clock().nanoTime();
        var since = current == null || current.unready().isOver()
                ? now
                : current.unready().sinceNanos();
        var coordinator = new Coordinator<>(
                leadership, kind, dependencies, memory.open(), () -> image, since, () -> ended(partition));
        running.put(partition, coordinator);
        coordinator.begin();
    }

    private void end(TopicPartition partition) {
        var former = running.remove(partition);
        if (former != null) {
            former.close();
        }
    }

    /// One that has ended by itself is followed by another, as long as this broker leads the partition.
    private synchronized void ended(TopicPartition partition) {
        var current = running.get(partition);
        if (closed || current == null || !current.hasEnded()) {
            return;
        }
        var nowNanos = dependencies.clock().nanoTime();
        var now = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        var wait = backoffs.computeIfAbsent(
                        partition,
                        // Partitions that failed together differ by their ids, brokers by their clocks.
                        _ -> new ReloadBackoff(new SplittableRandom(partition.hashCode() ^ nowNanos), now))
                .nextMillis(now);
        try {
            var step = Scheduler.step("coordinator-reload", () -> again(partition), () -> ended(partition));
            var _ = dependencies.timers().schedule(step, wait, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the node stops", e);
        }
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
        running.values().forEach(Coordinator::close);
        running.clear();
        backoffs.clear();
    }
}
