package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.RestoredTopics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs an [UploadMachine] for each archived partition that this broker leads.
///
/// The owner thread makes all decisions. Partitions with work wait in one queue, a bounded number of rounds run
/// concurrently, and finished rounds share one proposal. Only a running round holds a manifest or a file.
public final class ArchiveUploader {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveUploader.class);

    @FunctionalInterface
    public interface Schemas {
        /// Blocks until the store has all schemas that were acknowledged before this call.
        void save() throws IOException;
    }

    /// The uploader's dependencies, which must be thread-safe.
    ///
    /// @param appendedBytes all that clients have appended at this broker
    public record Ports(
            ObjectStore store,
            MetadataClient metadata,
            Supplier<MetadataImage> image,
            Function<TopicPartition, Optional<PartitionView>> views,
            LongSupplier appendedBytes,
            ReplicationClock clock,
            RandomGenerator random,
            Schemas schemas) {
        Optional<PartitionView.Leading> leading(TopicPartition partition, LeaderEpoch epoch) {
            return views.apply(partition).orElse(null) instanceof PartitionView.Leading view
                            && view.epoch().equals(epoch)
                    ? Optional.of(view)
                    : Optional.empty();
        }

        CompletableFuture<MetadataReply> commit(List<ArchiveRequest.HeadChange> changes) {
            var id = new RequestId(new UUID(random.nextLong(), random.nextLong()));
            return metadata.propose(new MetadataCommand.AlterArchive(id, new ArchiveRequest.Commit(changes)));
        }

        Optional<PartitionView.Leading> leading(UploadRound.Target target) {
            return leading(target.partition(), target.epoch());
        }
    }

    private record Led(UploadRound.Target target, UploadMachine machine) {}

    private record Commit(Led led, ArchiveRequest.HeadChange change) {}

    private record Due(UploadMachine.Work work, LogFacts facts) {}

    private final UploadConfig config;
    private final Ports ports;
    private final BrokerId self;
    private final OwnTopics topics;
    private final UploadPace pace;
    private final ArchiveVerifier verifier;
    private final Executor owner;
    private final Executor uploads;
    private final LogRateLimiter warnings = new LogRateLimiter(3, Duration.ofMinutes(1));
    private final SequencedSet<Led> waiting = new LinkedHashSet<>();
    private final Deque<Commit> commits = new ArrayDeque<>();
    private Map<TopicPartition, Led> led = Map.of();
    private long ledIndex;
    private int rounds;
    private boolean proposing;
    private volatile List<ArchiveLag> lags = List.of();

    /// @param owner runs one task at a time
    /// @param uploads runs the steps that wait for the disk or the store
    public ArchiveUploader(
            BrokerId self,
            UploadConfig config,
            Ports ports,
            ArchiveVerifier verifier,
            Executor owner,
            Executor uploads) {
        this.verifier = verifier;
        this.config = config;
        this.ports = ports;
        this.owner = owner;
        this.uploads = uploads;
        this.self = self;
        this.topics = new OwnTopics(self);
        this.pace = new UploadPace(config.roundBytes(), now().millis());
    }

    /// Returns the lag of each archived partition that this broker led at the last tick. Thread-safe.
    public List<ArchiveLag> lags() {
        return lags;
    }

    /// @param end the offset that the archive must reach
    public record Flushing(TopicPartition partition, Offset end, Optional<String> obstacle) {}

    /// Uploads these partitions without the usual wait, and reports those that this broker uploads. Thread-safe.
    public CompletableFuture<List<Flushing>> flush(List<TopicPartition> partitions) {
        try {
            return CompletableFuture.supplyAsync(() -> flushAll(partitions), owner);
        } catch (RejectedExecutionException stopping) {
            return CompletableFuture.completedFuture(List.of());
        }
    }

    private List<Flushing> flushAll(List<TopicPartition> partitions) {
        var flushing = partitions.stream()
                .flatMap(id -> Optional.ofNullable(led.get(id)).flatMap(this::flushOne).stream())
                .toList();
        startRounds();
        propose();
        return flushing;
    }

    private Optional<Flushing> flushOne(Led one) {
        var id = one.target().partition();
        return ports.leading(one.target()).map(view -> {
            var end = view.log().logEndOffset();
            one.machine().flush(end, now());
            schedule(one);
            var head = ports.image().get().archiveHead(id);
            var archiveEnd = head.map(ArchiveHead::end).orElse(end);
            // A backup with other records at the log's offsets must not finish the flush.
            var goal = head.filter(known -> !end.isAfter(archiveEnd)
                            && ArchiveLag.coveredEnd(view.log(), known).isBefore(end))
                    .map(_ -> archiveEnd.plus(1))
                    .orElse(end);
            return new Flushing(id, goal, one.machine().obstacle(archiveEnd, LogFacts.uploadLimit(view)));
        });
    }

    /// Starts the work that is due. Runs on the owner thread.
    public void tick() {
        var image = ports.image().get();
        if (image.index() != ledIndex) {
            ledIndex = image.index();
            image.archivePrefix().ifPresent(prefix -> findLed(image, prefix));
        }
        waiting.removeIf(one -> !isCurrent(one));
        commits.removeIf(commit -> !isCurrent(commit.led()));
        led.values().forEach(this::schedule);
        lags = led.values().stream().flatMap(one -> lag(one, image).stream()).toList();
        var backlogs = lags.stream().mapToLong(ArchiveLag::bytes).filter(bytes -> bytes >= config.roundBytes());
        pace.measure(ports.appendedBytes().getAsLong(), backlogs.sum(), now().millis());
        startRounds();
        propose();
    }

    private void findLed(MetadataImage image, String prefix) {
        var topicsFolder = ArchiveKey.topicsFolder(prefix);
        var found = new LinkedHashMap<TopicPartition, Led>();
        for (var own : topics.in(image)) {
            var topic = own.topic();
            if (!isUploaded(topic) || image.isRehearsing()) {
                continue;
            }
            boolean compacted = TopicConfigs.effective(topic.configs()).isCompacted();
            for (var partition : own.hosted()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                var epoch = partition.leaderEpoch();
                var known = led.get(id);
                if (known != null
                        && known.target().epoch().equals(epoch)
                        && known.target().folder().startsWith(topicsFolder)
                        && known.target().compacted() == compacted) {
                    found.put(id, known);
                } else if (partition.leader().equals(Optional.of(self))) {
                    var folder =
                            ArchiveKey.partitionFolder(prefix, topic.archive().id(), id.partition());
                    found.put(
                            id,
                            new Led(new UploadRound.Target(id, epoch, folder, compacted), new UploadMachine(config)));
                }
            }
        }
        led = found;
    }

    private static boolean isUploaded(TopicImage topic) {
        var configs = TopicConfigs.effective(topic.configs());
        return configs.isArchived() && !RestoredTopics.defersUploads(topic);
    }

    private boolean isCurrent(Led one) {
        return one.equals(led.get(one.target().partition()));
    }

    private Optional<Due> due(Led one) {
        var target = one.target();
        var image = ports.image().get();
        var head = image.archiveHead(target.partition());
        var verification = verifier.machine(target.partition());
        if (verification.filter(VerifyMachine::pausesUploads).isPresent()) {
            return Optional.empty();
        }
        verification.ifPresent(machine -> one.machine().renew(machine.damagedBackupVersion()));
        return ports.leading(target)
                .map(view -> LogFacts.of(
                        view,
                        head,
                        target.compacted(),
                        image.isRecovering(),
                        ports.clock().trustedMillis()))
                .flatMap(facts -> one.machine().next(head, facts, now(image)).map(work -> new Due(work, facts)));
    }

    private void schedule(Led one) {
        due(one).ifPresent(due -> {
            switch (due.work()) {
                case UploadMachine.Round _ -> waiting.add(one);
                case UploadMachine.Begin(var head) -> {
                    one.machine().started(due.facts(), now());
                    commit(one, head);
                }
            }
        });
    }

    private void startRounds() {
        for (var queue = waiting.iterator(); rounds < config.roundsMax() && queue.hasNext(); ) {
            var one = queue.next();
            // The head may have changed while the partition waited.
            if (due(one).orElse(null) instanceof Due(UploadMachine.Round work, var facts)) {
                var now = now();
                if (pace.defers(rounds, now.millis()) && one.machine().mayWait(work, facts, now)) {
                    continue;
                }
                one.machine().started(facts, now);
                rounds++;
                var round = new UploadRound(config, ports, one.target(), work.base());
                Timers.tryExecute(uploads, () -> step(one, round, now.millis()));
            }
            queue.remove();
        }
    }

    private void step(Led one, UploadRound round, long beganMillis) {
        try {
            round.step()
                    .ifPresentOrElse(
                            head -> endRound(() -> {
                                pace.roundEnded(beganMillis, now().millis());
                                commit(one, head);
                            }),
                            () -> Timers.tryExecute(uploads, () -> step(one, round, beganMillis)));
        } catch (IOException e) {
            if (Loss.isCause(e)) {
                verifier.readFailed(one.target().partition(), round.start());
            }
            endRound(() -> failed(one, String.valueOf(e.getMessage())));
        } catch (RuntimeException | InternalError | LinkageError e) {
            // An unreadable page of a memory-mapped index throws InternalError.
            LOG.debug("an upload of {} failed", one.target().partition(), e);
            endRound(() -> failed(one, e.toString()));
        }
    }

    private void endRound(Runnable outcome) {
        Timers.tryExecute(owner, () -> {
            rounds--;
            outcome.run();
            startRounds();
            propose();
        });
    }

    private void failed(Led one, String cause) {
        var machine = one.machine();
        machine.failed(cause, config.retry().jitteredMillis(machine.failures(), ports.random()), now());
        var id = one.target().partition();
        if (ports.leading(one.target()).isPresent()
                && warnings.take(ports.clock().nanoTime()).isPresent()) {
            var name = ports.image().get().topicName(id.topicId());
            LOG.warn("{}-{} cannot be archived now, so its records stay on the disks: {}", name, id.partition(), cause);
        }
    }

    private void commit(Led one, ArchiveHead head) {
        commits.add(new Commit(
                one,
                new ArchiveRequest.HeadChange(
                        one.target().partition(), one.target().epoch(), head)));
    }

    private void propose() {
        if (proposing || commits.isEmpty()) {
            return;
        }
        var batch = new ArrayList<Commit>();
        while (!commits.isEmpty() && batch.size() < MetadataLimits.HEADS_PER_COMMAND_MAX) {
            batch.add(commits.remove());
        }
        proposing = true;
        var _ = ports.commit(batch.stream().map(Commit::change).toList())
                .whenComplete((reply, failure) -> Timers.tryExecute(owner, () -> {
                    proposing = false;
                    if (reply instanceof MetadataReply.Batch answer) {
                        answered(batch, answer);
                    } else {
                        stalled(
                                batch,
                                String.valueOf(
                                        failure == null
                                                ? reply
                                                : Futures.cause(failure).getMessage()));
                    }
                }));
    }

    private void answered(List<Commit> batch, MetadataReply.Batch answer) {
        for (int i = 0; i < batch.size(); i++) {
            var one = batch.get(i).led();
            one.machine().answered(answer.index(), now());
            if (answer.results().get(i) instanceof ItemResult.Accepted && isCurrent(one)) {
                schedule(one);
            }
        }
        startRounds();
        propose();
    }

    /// The next tick proposes the same heads again. Their versions prevent a second commit.
    private void stalled(List<Commit> batch, String cause) {
        batch.forEach(commit -> commit.led().machine().stalled("the controllers did not commit the upload: " + cause));
        commits.addAll(batch);
    }

    private Optional<ArchiveLag> lag(Led one, MetadataImage image) {
        var id = one.target().partition();
        return ports.leading(one.target()).map(view -> {
            var end = image.archiveHead(id)
                    .map(head -> ArchiveLag.coveredEnd(view.log(), head))
                    .orElseGet(view.log()::logStartOffset);
            long records =
                    view.log().gaps().between(end.value(), view.highWatermark().value());
            return new ArchiveLag(
                    id,
                    records,
                    records == 0 ? 0 : view.log().bytesFrom(end),
                    one.machine().behindMillis(now(image)),
                    one.machine().failure());
        });
    }

    private UploadMachine.Now now() {
        return now(ports.image().get());
    }

    private UploadMachine.Now now(MetadataImage image) {
        return new UploadMachine.Now(
                TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime()),
                ports.clock().wallMillis(),
                image.index());
    }
}
