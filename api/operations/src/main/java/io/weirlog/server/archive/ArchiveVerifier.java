package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.Timers;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [VerifyMachine] for each archived partition of which this broker has a replica. It shares its owner thread
/// with the [ArchiveUploader].
public final class ArchiveVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveVerifier.class);
    private static final int ROUNDS_MAX = 2;
    private static final int REQUESTS_MAX = 100;

    /// @param intervalMillis the time between a leader's verifications of a partition
    /// @param ownsFolder whether the broker has confirmed that its cluster owns the folder in the store
    public record Setup(BrokerId self, UploadConfig uploads, long intervalMillis, BooleanSupplier ownsFolder) {}

    /// An operator's request to verify and repair now.
    ///
    /// @param suspects offsets whose objects are read in full
    public record Request(
            UUID id, Predicate<TopicPartition> partitions, List<Offset> suspects, Optional<OffsetRange> givenUp) {}

    /// @param metadataIndex the metadata index on which `partitions` is based
    /// @param repairIndex the metadata index of this broker's latest repair
    public record Progress(List<ArchiveHealth> partitions, long metadataIndex, long repairIndex) {}

    private record Watched(ArchivedReplica replica, VerifyMachine machine) {}

    private final Setup setup;
    private final OwnTopics topics;
    private final ArchiveUploader.Ports ports;
    private final Executor owner;
    private final Executor workers;
    private final LocalCopyGuard guard;
    private final LogRateLimiter warnings = new LogRateLimiter(10, Duration.ofMinutes(1));
    private final Map<TopicPartition, Offset> failedReads = new ConcurrentHashMap<>();
    private final SequencedSet<TopicPartition> waiting = new LinkedHashSet<>();
    private final SequencedSet<TopicPartition> urgent = new LinkedHashSet<>();
    private final SequencedSet<UUID> requests = new LinkedHashSet<>();
    private Map<TopicPartition, Watched> watched = Map.of();
    private long watchedIndex;
    private long repairIndex;
    private boolean ownedFolder;
    private int rounds;
    private volatile List<ArchiveHealth> health = List.of();

    /// @param workers runs [#threads] blocking tasks at once
    public ArchiveVerifier(Setup setup, ArchiveUploader.Ports ports, Executor owner, Executor workers) {
        this.setup = setup;
        this.topics = new OwnTopics(setup.self());
        this.ports = ports;
        this.owner = task -> Timers.tryExecute(owner, task);
        this.workers = task -> Timers.tryExecute(workers, task);
        this.guard = new LocalCopyGuard(this, setup, ports, this.owner, this.workers);
    }

    /// Returns the thread count that keeps a long repair from delaying local retention.
    public static int threads(UploadConfig uploads) {
        return ROUNDS_MAX + uploads.checksMax();
    }

    public ArchiveGuard guard() {
        return guard;
    }

    /// Returns the state at the last tick. Thread-safe.
    public List<ArchiveHealth> health() {
        return health;
    }

    /// Reports that an object was missing or damaged when this offset was read. Thread-safe.
    public void readFailed(TopicPartition id, Offset offset) {
        failedReads.put(id, offset);
    }

    /// Starts a request unless its id is known, and returns its progress. Thread-safe.
    public CompletableFuture<Progress> request(Request request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    refresh();
                    if (requests.add(request.id())) {
                        watched.values().stream()
                                .filter(one ->
                                        request.partitions().test(one.replica().id()))
                                .forEach(one -> one.machine().request(request.suspects(), request.givenUp()));
                    }
                    if (requests.size() > REQUESTS_MAX) {
                        requests.removeFirst();
                    }
                    tick();
                    return new Progress(
                            health.stream()
                                    .filter(one -> request.partitions().test(one.partition()))
                                    .toList(),
                            watchedIndex,
                            repairIndex);
                },
                owner);
    }

    /// Starts the work that is due. Runs on the owner thread.
    public void tick() {
        refresh();
        boolean owns = setup.ownsFolder().getAsBoolean();
        failedReads.keySet().retainAll(watched.keySet());
        watched.forEach((id, one) -> {
            Optional.ofNullable(failedReads.remove(id)).ifPresent(one.machine()::readFailed);
            if (owns && !ownedFolder) {
                one.machine().storeReturned();
            }
            if (one.machine().isDue(nowMillis(), watchedIndex)) {
                (one.machine().isUrgent() ? urgent : waiting).add(id);
            }
        });
        ownedFolder = owns;
        startRounds();
        guard.tick();
        health = watched.values().stream()
                .map(one -> one.machine()
                        .health(one.replica().id(), guard.failure(one.replica().id()), nowMillis()))
                .toList();
    }

    private void refresh() {
        var image = ports.image().get();
        if (image.index() == watchedIndex || image.archivePrefix().isEmpty()) {
            return;
        }
        var current = new LinkedHashMap<TopicPartition, Watched>();
        topics.in(image).stream()
                .flatMap(topic ->
                        ArchivedReplica.of(setup.self(), image.archivePrefix().get(), topic))
                .forEach(replica -> {
                    var machine = machine(replica.id())
                            .orElseGet(() -> new VerifyMachine(setup.uploads(), setup.intervalMillis()));
                    machine.observe(replica.head(), replica.leads(), replica.compacted(), nowMillis());
                    current.put(replica.id(), new Watched(replica, machine));
                });
        watched = current;
        watchedIndex = image.index();
    }

    private void startRounds() {
        while (rounds < ROUNDS_MAX && !(urgent.isEmpty() && waiting.isEmpty())) {
            var one = watched.get((urgent.isEmpty() ? waiting : urgent).removeFirst());
            if (one == null || !one.machine().isDue(nowMillis(), watchedIndex)) {
                continue;
            }
            var task = one.machine().start(nowMillis());
            if (setup.ownsFolder().getAsBoolean()) {
                rounds++;
                workers.execute(() -> run(one, task));
            } else {
                one.machine().failed("the broker cannot use its cluster's folder in the store", nowMillis());
            }
        }
    }

    private void run(Watched one, VerifyMachine.Task task) {
        var round = new VerifyRound(setup.uploads(), ports, one.replica(), task);
        try {
            var result = round.run();
            result.repaired()
                    .ifPresentOrElse(
                            head -> commit(one, task, result, head), () -> endRound(() -> verified(one, task, result)));
        } catch (IOException e) {
            endRound(() -> {
                if (task.repairs() && round.isOvertaken()) {
                    one.machine().overtaken(watchedIndex, nowMillis());
                } else {
                    one.machine().failed(String.valueOf(e.getMessage()), nowMillis());
                }
            });
        } catch (RuntimeException | InternalError | LinkageError e) {
            LOG.debug("the verification of {} failed", one.replica(), e);
            endRound(() -> one.machine().failed(e.toString(), nowMillis()));
        }
    }

    private void verified(Watched one, VerifyMachine.Task task, VerifyRound.Result result) {
        one.machine().verified(task, result, nowMillis());
        if (task.repairs()
                && !result.unrepaired().isEmpty()
                && warnings.take(ports.clock().nanoTime()).isPresent()) {
            var loss = result.unrepaired().getFirst();
            LOG.warn("{}: the archive lacks the offsets {}: {}", one.replica(), loss.offsets(), loss.problem());
        }
    }

    private void commit(Watched one, VerifyMachine.Task task, VerifyRound.Result result, ArchiveHead head) {
        var replica = one.replica();
        var change =
                new ArchiveRequest.HeadChange(replica.id(), replica.partition().leaderEpoch(), head);
        var _ = ports.commit(List.of(change))
                .whenComplete((reply, _) -> endRound(() -> {
                    if (!(reply instanceof MetadataReply.Batch answer)) {
                        one.machine().failed("the controllers did not commit the repair", nowMillis());
                    } else if (answer.results().getFirst() instanceof ItemResult.Accepted) {
                        LOG.warn(
                                "{}: its archive is repaired: {}",
                                replica,
                                result.found().getLast().problem());
                        result.givenUp()
                                .forEach(gap -> LOG.warn("{}: the offsets {} are given up on request", replica, gap));
                        repairIndex = Math.max(repairIndex, answer.index());
                        one.machine().repaired(task, result, answer.index(), nowMillis());
                    } else {
                        one.machine().overtaken(answer.index(), nowMillis());
                    }
                }));
    }

    private void endRound(Runnable outcome) {
        owner.execute(() -> {
            rounds--;
            outcome.run();
            startRounds();
        });
    }

    /// Runs on the owner thread.
    Optional<VerifyMachine> machine(TopicPartition id) {
        return Optional.ofNullable(watched.get(id)).map(Watched::machine);
    }

    /// Whether a repair may need the local copy of these offsets. Runs on the owner thread.
    boolean needs(TopicPartition id, OffsetRange offsets) {
        return failedReads.containsKey(id)
                || machine(id).filter(machine -> machine.needs(offsets)).isPresent();
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime());
    }
}
