package io.weirlog.replication.scrub;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all of a broker's logs again and again, to find damage before a reader meets it, and while another replica
/// still has a good copy (L3). Thread-safe.
public final class Scrubber {
    /// The maximum number of requested scrubs that run at once.
    static final int REQUESTS_MAX = 16;

    /// The most requested scrubs to remember, running or finished. A caller whose result is gone starts over, so
    /// results must outlast the scrubs of all callers that wait.
    private static final int REMEMBERED_MAX = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long CLOSE_MILLIS_MAX = 2_000;

    private final Storage storage;
    private final Map<TopicPartition, PartitionHost> hosted;
    private final DataDirectories directories;
    private final ReplicationClock clock;
    private final Execution execution;
    private final BiConsumer<TopicPartition, OffsetRange> damaged;
    /// The requested scrubs, oldest first.
    private final Map<RequestKey, RequestedScrub> requests = new LinkedHashMap<>();

    private final Map<Path, DirectoryScrubber> scrubbers = new LinkedHashMap<>();
    private boolean isRecurring;
    private volatile boolean partitionsAreOpen;

    private record RequestKey(UUID id, TopicId topic) {}

    /// @param hosted a live view of the broker's partitions
    /// @param damaged see `ReplicaRepairs.damaged`
    public Scrubber(
            Storage storage,
            Map<TopicPartition, PartitionHost> hosted,
            DataDirectories directories,
            ReplicationClock clock,
            Execution execution,
            BiConsumer<TopicPartition, OffsetRange> damaged) {
        this.storage = storage;
        this.hosted = hosted;
        this.directories = directories;
        this.clock = clock;
        this.execution = execution;
        this.damaged = damaged;
    }

    /// Must be called once. Passes begin only after `ReplicaManager.recovered`, so that they miss no partition.
    public synchronized void start(ScrubConfig config) {
        isRecurring = config.bytesPerSecond().isPresent();
        for (var folder : directories.online()) {
            var scrubber = new DirectoryScrubber(
                    new ScrubPasses(storage, folder, () -> hostsIn(folder, hosted.values()), clock),
                    execution.timer(),
                    config,
                    new DirectoryScrubber.Dependencies(
                            clock,
                            () -> partitionsAreOpen
                                    && directories.problem(folder).isEmpty(),
                            damaged));
            scrubbers.put(folder, scrubber);
            scrubber.wake(partitionsAreOpen ? skippedIn(folder, hosted.values()) : List.of());
        }
    }

    /// Changes the rate and the interval. A running pass continues at the new rate.
    public synchronized void reconfigure(ScrubConfig config) {
        isRecurring = config.bytesPerSecond().isPresent();
        scrubbers.values().forEach(scrubber -> scrubber.reconfigure(config));
    }

    public synchronized void partitionsOpened() {
        partitionsAreOpen = true;
        scrubbers.forEach((folder, scrubber) -> scrubber.wake(skippedIn(folder, hosted.values())));
    }

    /// Takes a replica whose recovery has skipped batches. A log may open after the start, as on a full disk.
    public synchronized void openedUnread(PartitionHost host) {
        if (partitionsAreOpen) {
            directories
                    .folderOf(host.name())
                    .ifPresent(folder -> Optional.ofNullable(scrubbers.get(folder))
                            .ifPresent(scrubber -> scrubber.wake(skippedIn(folder, List.of(host)))));
        }
    }

    /// A power failure can damage synced bytes on a disk that lies, so they are validated soon after the start.
    private List<ReplicaScrub> skippedIn(Path folder, Collection<PartitionHost> hosts) {
        var scrubs = new ArrayList<ReplicaScrub>();
        for (var host : hostsIn(folder, hosts)) {
            host.soundLog()
                    .flatMap(log -> log.recovery().skipped())
                    .ifPresent(range -> scrubs.add(new ReplicaScrub(host, range.from(), Optional.of(range.to()))));
        }
        return scrubs;
    }

    private List<PartitionHost> hostsIn(Path folder, Collection<PartitionHost> hosts) {
        return hosts.stream()
                .filter(host -> directories.folderOf(host.name()).equals(Optional.of(folder)))
                .toList();
    }

    /// Returns whether the scrubber runs periodic passes.
    public synchronized boolean isRecurring() {
        return isRecurring;
    }

    public synchronized ScrubStats stats(Path folder) {
        var scrubber = scrubbers.get(folder);
        return scrubber == null ? ScrubStats.NONE : scrubber.stats();
    }

    /// Starts a scrub of these partitions now, or finds the one with this id. Returns at once.
    ///
    /// While too many scrubs are running, a new one makes no progress: a later call starts it.
    public synchronized RequestedScrub.Progress request(UUID id, TopicId topic, Collection<Integer> partitions) {
        var key = new RequestKey(id, topic);
        var scrub = requests.get(key);
        if (scrub == null) {
            var distinct = new TreeSet<>(partitions);
            scrub = new RequestedScrub(distinct.size());
            if (makeRoom()) {
                requests.put(key, scrub);
                distribute(scrub, topic, distinct);
            }
        }
        return scrub.progress();
    }

    private boolean makeRoom() {
        if (requests.values().stream().filter(scrub -> !scrub.isDone()).count() >= REQUESTS_MAX) {
            return false;
        }
        var oldest = requests.values().iterator();
        while (requests.size() >= REMEMBERED_MAX && oldest.hasNext()) {
            if (oldest.next().isDone()) {
                oldest.remove();
            }
        }
        return true;
    }

    private void distribute(RequestedScrub scrub, TopicId topic, Collection<Integer> partitions) {
        var shares = new LinkedHashMap<DirectoryScrubber, List<PartitionHost>>();
        for (int partition : partitions) {
            var host = Optional.ofNullable(hosted.get(new TopicPartition(topic, partition)));
            var scrubber = host.flatMap(one -> directories.folderOf(one.name())).map(scrubbers::get);
            if (scrubber.isPresent()) {
                shares.computeIfAbsent(scrubber.get(), _ -> new ArrayList<>()).add(host.orElseThrow());
            } else {
                scrub.ended(partition, false);
            }
        }
        shares.forEach((scrubber, hosts) -> scrubber.request(hosts, scrub));
    }

    /// Saves the checkpoints. It waits only briefly for a disk that hangs.
    public void close() {
        var running = takeScrubbers();
        if (running.isEmpty()) {
            return;
        }
        var finished = CompletableFuture.allOf(
                running.stream().map(DirectoryScrubber::finish).toArray(CompletableFuture<?>[]::new));
        try {
            if (!execution.await(finished, CLOSE_MILLIS_MAX)) {
                LOG.warn("the scrubber stops without saving its position");
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a scrubber always finishes", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.forEach(DirectoryScrubber::stop);
        }
    }

    private synchronized List<DirectoryScrubber> takeScrubbers() {
        var running = List.copyOf(scrubbers.values());
        scrubbers.clear();
        return running;
    }
}
