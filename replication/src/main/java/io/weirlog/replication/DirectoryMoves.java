package io.weirlog.replication;

import io.weirlog.common.Backoff;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The wanted moves between a broker's data directories: those that were requested, and those out of evacuated
/// directories. [DirectoryMover] carries them out.
///
/// Thread-safe. The lock is never held while a disk works.
public final class DirectoryMoves implements DirectoryMover.Demand {
    /// Requests for replicas that are not here yet are refused once requests outnumber hosted replicas by this many.
    private static final int EARLY_REQUESTS_MAX = 10_000;

    private static final long EARLY_REQUEST_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Backoff RETRY = new Backoff(1_000, 60_000);

    private final HostedPartitions hosted;
    private final DataDirectories directories;
    private final ReplicaManagerConfig config;
    private final ReplicationClock clock;
    private final DirectoryMover mover;
    private volatile OptionalLong ownRate = OptionalLong.empty();
    private final Map<TopicPartition, Request> requests = new LinkedHashMap<>();
    private final Map<PartitionHost, Failure> failures = new HashMap<>();
    /// The remaining results of the last search for due moves. A search before each attempt would take quadratic time
    /// while thousands of moves keep failing.
    private final Queue<PartitionHost> due = new ArrayDeque<>();

    private Set<Path> evacuated = Set.of();

    /// The answer to a request.
    public enum Outcome {
        DONE,
        MOVING,
        /// The broker has no such replica. If it gets one soon, it creates it in the directory.
        NO_REPLICA,
        CORDONED,
        /// One of the broker's directories is offline.
        OFFLINE,
        NO_SPACE,
        TOO_MANY
    }

    private record Request(Path target, long atNanos) {}

    private record Failure(String problem, int retries, long retryAtNanos) {}

    /// @param bytesPerSecond the present limit; empty if there is none
    DirectoryMoves(DirectoryMove.Services services, ReplicationClock clock, Supplier<OptionalLong> bytesPerSecond) {
        this.hosted = services.hosted();
        this.directories = services.disks().directories;
        this.config = services.config();
        this.clock = clock;
        this.mover = new DirectoryMover(this, services, clock, () -> {
            var own = ownRate;
            return own.isPresent() ? own : bytesPerSecond.get();
        });
    }

    /// Sets the rate limit of moves between directories. If it is empty, the limit of moves between brokers applies.
    public void throttle(OptionalLong bytesPerSecond) {
        ownRate = bytesPerSecond;
    }

    /// Applies the cordons of the metadata, which name directories by their ids.
    public synchronized void cordon(Collection<UUID> cordonedIds, Collection<UUID> evacuatedIds) {
        directories.cordon(folders(cordonedIds));
        evacuated = folders(evacuatedIds);
        if (!evacuated.isEmpty()) {
            mover.wake();
        }
    }

    private Set<Path> folders(Collection<UUID> ids) {
        return config.dataDirectories().stream()
                .filter(directory -> directory.id().filter(ids::contains).isPresent())
                .map(DataDirectory::path)
                .collect(Collectors.toSet());
    }

    public synchronized boolean isEvacuated(Path folder) {
        return evacuated.contains(folder);
    }

    /// Asks for a replica to be in one of the data directories, in place of any earlier request. Returns at once.
    public synchronized Outcome request(TopicPartition id, Path target) {
        var host = hosted.find(id);
        if (host.flatMap(this::folderOf).equals(Optional.of(target)) && !isRunning(id)) {
            requests.remove(id);
            return Outcome.DONE;
        }
        var isNew = !requested(id).equals(Optional.of(target))
                && !host.flatMap(this::folderOf).equals(Optional.of(target));
        if (hasOfflineDirectory()) {
            return Outcome.OFFLINE;
        } else if (isNew && directories.isCordoned(target)) {
            return Outcome.CORDONED;
        } else if (isNew
                && !config.room()
                        .mayMoveIn(
                                target,
                                host.map(known -> known.status().sizeBytes()).orElse(0L))) {
            return Outcome.NO_SPACE;
        } else if (isNew && host.isEmpty() && requests.size() >= hosted.size() + EARLY_REQUESTS_MAX) {
            return Outcome.TOO_MANY;
        }
        requests.put(id, new Request(target, clock.nanoTime()));
        mover.wake();
        return host.isPresent() ? Outcome.MOVING : Outcome.NO_REPLICA;
    }

    private boolean isRunning(TopicPartition id) {
        return mover.running().filter(move -> move.replica().id().equals(id)).isPresent();
    }

    /// The unfinished moves: the running one, then those with a problem.
    public synchronized List<MoveStatus> statuses() {
        var waiting = pending()
                .filter(host -> !isRunning(host.assignment().id()))
                .flatMap(host -> folderOf(host).stream()
                        .map(source -> new MoveStatus(
                                host.assignment(),
                                source,
                                requested(host.assignment().id()),
                                0,
                                Optional.ofNullable(failures.get(host)).map(Failure::problem))))
                .sorted(Comparator.comparing(status -> status.problem().isEmpty()));
        return Stream.concat(mover.running().stream(), waiting).toList();
    }

    /// Returns the directory requested for the replica, unless that directory has been cordoned since.
    synchronized Optional<Path> requested(TopicPartition id) {
        return Optional.ofNullable(requests.get(id))
                .map(Request::target)
                .filter(target -> !directories.isCordoned(target));
    }

    private Optional<Path> folderOf(PartitionHost host) {
        return directories.folderOf(host.name());
    }

    private Stream<PartitionHost> pending() {
        return isIdle() ? Stream.empty() : hosted.all().stream().filter(this::isPending);
    }

    private boolean isPending(PartitionHost host) {
        var id = host.assignment().id();
        return hosted.find(id).equals(Optional.of(host))
                && folderOf(host)
                        .filter(folder -> evacuated.contains(folder)
                                || !requested(id).orElse(folder).equals(folder))
                        .isPresent();
    }

    /// An offline directory may hold the original of an earlier move, and a restart cannot choose between two of them.
    private boolean hasOfflineDirectory() {
        return directories.online().size() < config.dataDirectories().size();
    }

    // Methods for the mover.

    @Override
    public synchronized boolean isIdle() {
        return requests.isEmpty() && evacuated.isEmpty();
    }

    @Override
    public synchronized Optional<PartitionHost> next() {
        for (var host = due.poll(); host != null; host = due.poll()) {
            if (isPending(host)) {
                return Optional.of(host);
            }
        }
        long now = clock.nanoTime();
        requests.entrySet()
                .removeIf(request -> hosted.find(request.getKey())
                        .map(host -> !isPending(host))
                        .orElse(now - request.getValue().atNanos() > EARLY_REQUEST_NANOS));
        failures.keySet().removeIf(host -> !isPending(host));
        pending()
                .filter(host -> {
                    var failure = failures.get(host);
                    return failure == null
                            ? !(host.view() instanceof PartitionView.Opening)
                            : now - failure.retryAtNanos() >= 0;
                })
                .forEach(due::add);
        return Optional.ofNullable(due.poll());
    }

    /// An evacuation tries another directory after each failure, because the last one may be the cause.
    @Override
    public synchronized Path chooseTarget(PartitionHost host, long sizeBytes) throws IOException {
        if (hasOfflineDirectory()) {
            throw new IOException("a data directory of this broker is offline");
        }
        var targets = directories.byPreference().stream()
                .filter(folder -> isWanted(host, folder) && config.room().mayMoveIn(folder, sizeBytes))
                .toList();
        if (targets.isEmpty()) {
            throw new IOException("no uncordoned target has space for its " + sizeBytes + " bytes");
        }
        return targets.get(retries(host) % targets.size());
    }

    @Override
    public synchronized boolean isWanted(PartitionHost host, Path target) {
        return isPending(host)
                && !hasOfflineDirectory()
                && !directories.isCordoned(target)
                && requested(host.assignment().id()).orElse(target).equals(target);
    }

    @Override
    public synchronized boolean failed(PartitionHost host, String problem) {
        int retries = retries(host);
        long retryAtNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY.millis(retries));
        return failures.put(host, new Failure(problem, retries + 1, retryAtNanos)) == null && isPending(host);
    }

    private int retries(PartitionHost host) {
        var failure = failures.get(host);
        return failure == null ? 0 : failure.retries();
    }

    /// See [DirectoryMover#close].
    boolean close() {
        return mover.close();
    }
}
