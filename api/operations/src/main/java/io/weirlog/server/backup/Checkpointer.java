package io.weirlog.server.backup;

import io.grpc.Deadline;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads checkpoints, deletes old ones, and starts the sweeps that this allows.
///
/// The broker in service with the lowest id does the work. The next two step in while checkpoints are overdue. Two
/// writers do no harm, because each key is unique and sorts by its metadata index.
public final class Checkpointer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
    private static final int CANDIDATES = 3;
    private static final long SURVEY_MILLIS_MIN = 30_000;
    private static final long DELAYS_MILLIS_MIN = 10_000;
    private static final long STOP_MILLIS_MAX = 500;

    private final BackupContext context;
    private final Sweep sweep;
    private final SweepSchedule sweeps;
    private final LongSupplier trustedMillis;
    private final long intervalMillis;
    private final ScheduledExecutorService writer = Timers.named("weirlog-checkpoint");
    private final ScheduledExecutorService sweeper = Timers.named("weirlog-sweep");

    /// The oldest checkpoint, once all earlier ones are deleted (A4). The sweeper's thread takes it.
    private final AtomicReference<Optional<CheckpointKey>> floor = new AtomicReference<>(Optional.empty());

    private volatile long currentMillis;

    /// Deletes the objects that neither `floor`, the oldest kept checkpoint, nor later metadata refer to.
    @FunctionalInterface
    public interface Sweep {
        void run(MetadataImage floor, Set<String> sparedPrefixes) throws IOException;
    }

    /// @param trustedMillis the time by which checkpoints expire; it does not jump ahead with the wall clock
    public Checkpointer(BackupContext context, Sweep sweep, SweepSchedule sweeps, LongSupplier trustedMillis) {
        this.trustedMillis = trustedMillis;
        this.context = context;
        this.sweep = sweep;
        this.sweeps = sweeps;
        currentMillis = context.clock().millis();
        intervalMillis = context.config().checkpointInterval().toMillis();
        var _ = Scheduler.every(Duration.ofMillis(intervalMillis), writer, "archive-checkpoint", this::tick);
        var _ = Scheduler.every(Duration.ofMillis(intervalMillis), sweeper, "archive-sweep", this::sweepIfDue);
    }

    /// Returns for how long this broker has been a candidate without seeing a new checkpoint.
    public double ageSeconds() {
        return Math.max(0, context.clock().millis() - currentMillis) / 1e3;
    }

    private void tick() {
        var image = context.image();
        int rank = image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .limit(CANDIDATES)
                .map(BrokerImage::id)
                .toList()
                .indexOf(context.topics().self());
        if (rank != 0 || image.archivePrefix().isEmpty() || image.holdsRecords()) {
            sweeps.upToDate();
        }
        if (rank < 0 || image.archivePrefix().isEmpty() || image.isRehearsing()) {
            currentMillis = context.clock().millis();
            return;
        }
        try {
            var keys = context.own().checkpoints();
            if (!keys.isEmpty()) {
                currentMillis = keys.getLast().millis();
            }
            if (rank == 0 || context.clock().millis() - currentMillis > (rank + 1) * intervalMillis) {
                context.ownership().check();
                var written = upload(context, keys, Optional.empty(), briefEffort(context));
                var all = Stream.concat(keys.stream(), Stream.of(written.key()))
                        .sorted(Comparator.comparing(CheckpointKey::text))
                        .toList();
                // A restore uses the last checkpoint in key order, which is not the new one after a metadata rollback.
                currentMillis = all.getLast().millis();
                prune(all, written, trustedMillis.getAsLong());
            }
        } catch (IOException | RuntimeException e) {
            warn("the archive's checkpoint", e);
        }
    }

    /// @param keys the keys of the existing checkpoints
    public static CheckpointKey write(BackupContext context, List<CheckpointKey> keys) throws IOException {
        return upload(context, keys, Optional.empty(), briefEffort(context)).key();
    }

    /// A step that fails must not hold up the checkpoint, and a large backlog is copied over several.
    private static DelayCopy.Effort briefEffort(BackupContext context) {
        long millis = Math.max(
                DELAYS_MILLIS_MIN, context.config().checkpointInterval().toMillis() / 2);
        return new DelayCopy.Effort(() -> Deadline.after(millis, TimeUnit.MILLISECONDS), Duration.ZERO);
    }

    /// @param delaysOf the checkpoint whose delayed records the new one continues, if not its predecessor's
    static Checkpoint upload(
            BackupContext context, List<CheckpointKey> listed, Optional<Checkpoint> delaysOf, DelayCopy.Effort effort)
            throws IOException {
        var backup = context.own();
        long intervalMillis = context.config().checkpointInterval().toMillis();
        var survey = new ReaderSurvey(
                context.services(), Deadline.after(Math.max(SURVEY_MILLIS_MIN, intervalMillis), TimeUnit.MILLISECONDS));
        survey.run()
                .ifPresent(why -> LOG.warn("the checkpoint repeats earlier offsets of some groups or queues: {}", why));
        // Refresh the metadata now, so that they show the deletion of each topic whose offsets the survey missed.
        var image = context.newestImage();
        if (image.isRehearsing()) {
            throw new IOException("a rehearsal is not archived: end it with weirlog mirror demote");
        }
        var keys = predecessors(backup, listed, image);
        var previous = backup.newest(keys, LOG::warn);
        var body = CheckpointRecord.newBuilder()
                .setMetadata(SnapshotCodec.chunks(image.state().withoutRequests()))
                .setUploadIntervalMillis(context.config().interval().toMillis())
                .setCheckpointIntervalMillis(intervalMillis)
                .setSchemas(savedSchemas(context, backup));
        if (previous.isPresent()) {
            PinnedCheckpoints.addTo(
                    body, backup, previous.get(), keys, image, context.clock().millis());
        }
        // The time precedes the scan, so that a slow writer's checkpoint sorts before a flush with later jobs.
        var key = CheckpointKey.of(
                backup.name(),
                image.index(),
                context.clock().millis(),
                ThreadLocalRandom.current().nextInt());
        var copied = delaysOf.filter(one -> one.key().text().startsWith(CheckpointKey.folder(backup.name())))
                .or(() -> previous)
                .map(one -> one.body().getDelays())
                .orElse(CheckpointDelays.getDefaultInstance());
        var delays = DelayCopy.next(context, backup, image, copied, effort);
        var readers = survey.mergedWith(previous.map(Checkpoint::readers).orElse(List.of()), image);
        var lagging = PartitionEnds.lagging(context.services(), image);
        delays.ifPresent(copy -> body.setDelays(DelayDepartures.settle(copy, lagging, image)));
        if (!body.getDelays().getProblem().isEmpty()) {
            LOG.warn(
                    "the checkpoint may lack the latest delayed jobs: {}",
                    body.getDelays().getProblem());
        }
        var checkpoint = new Checkpoint(key, body.build(), readers)
                .continuing(previous, lagging, image)
                .namingKept(keys, context.ownership().keepMillis());
        context.store().put(key.text(), ObjectStore.Body.of(checkpoint.encode()));
        return checkpoint;
    }

    /// Returns the last object of the registry's copy. An earlier one serves while the coordinator does not answer,
    /// because each upload of records has waited for its schemas.
    private static String savedSchemas(BackupContext context, BackupFolder backup) throws IOException {
        try {
            return context.schemas().save(true).orElse("");
        } catch (IOException e) {
            LOG.warn("the checkpoint repeats earlier schemas: {}", e.getMessage());
            var keys = backup.schemas().keys();
            return keys.isEmpty() ? "" : keys.last();
        }
    }

    /// Returns the earlier checkpoints, listed anew if the metadata have changed. A flush may just have written the
    /// last checkpoint before an operator's mistake, and only the next checkpoint can protect it
    /// ([PinnedCheckpoints]).
    private static List<CheckpointKey> predecessors(
            BackupFolder backup, List<CheckpointKey> listed, MetadataImage image) throws IOException {
        // Ignore keys that were listed before the cluster moved to a new folder: they belong to another history.
        var keys = listed.stream()
                .filter(key -> key.text().startsWith(CheckpointKey.folder(backup.name())))
                .toList();
        if (!keys.isEmpty() && keys.getLast().index() >= image.index()) {
            return keys;
        }
        return backup.checkpoints().stream()
                .filter(key -> key.index() <= image.index())
                .toList();
    }

    private void prune(List<CheckpointKey> keys, Checkpoint newest, long nowMillis) throws IOException {
        // The cluster may have moved to a new folder since the listing.
        var own = CheckpointKey.folder(context.own().name());
        if (context.image().isRecovering()
                || !keys.stream().allMatch(key -> key.text().startsWith(own))) {
            return;
        }
        long keepMillis = context.ownership().keepMillis();
        for (var key : CheckpointRetention.expired(
                keys,
                nowMillis,
                keepMillis,
                context.config().interval().toMillis(),
                one -> newest.landmark(one).isPresent())) {
            context.store().delete(key.text());
        }
        var oldest = CheckpointRetention.floor(keys, nowMillis, keepMillis);
        floor.set(oldest);
        if (oldest.isEmpty()) {
            sweeps.upToDate();
        }
    }

    private void sweepIfDue() {
        var key = floor.getAndSet(Optional.empty());
        if (key.isEmpty() || !sweeps.isDue()) {
            return;
        }
        try {
            var checkpoint = context.own().read(key.get(), LOG::warn);
            var image = checkpoint.isPresent() ? checkpoint.get().image() : MetadataImage.EMPTY;
            if (image.archivePrefix().equals(context.image().archivePrefix())
                    && !context.image().isRecovering()) {
                context.ownership().check();
                sweeps.begin();
                var spared = AdoptedBackups.expire(context.store(), image);
                // Catch up first, so that the sweep sees the topics restored from checkpoints that are now deleted.
                context.ownership().catchUp();
                sweep.run(image, spared);
                sweepSchemas(checkpoint.orElseThrow().body().getSchemas());
                if (DelayedTopic.TOPIC.in(image).isPresent()) {
                    new DelayChunks(context.own()).sweep(key.get());
                }
                sweeps.upToDate();
            }
        } catch (IOException | RuntimeException e) {
            sweeps.failed(String.valueOf(RestoreProblems.of(e).getMessage()));
            warn("the archive's sweep", e);
        }
    }

    /// Deletes the copies of the registry that no checkpoint names. A later checkpoint can name an earlier copy than
    /// the floor's, if two brokers wrote at once.
    private void sweepSchemas(String ofFloor) throws IOException {
        var own = context.own();
        if (ofFloor.isEmpty() || !own.schemas().hasSeriesBefore(ofFloor)) {
            return;
        }
        var named = new TreeSet<>(List.of(ofFloor));
        for (var key : own.checkpoints()) {
            own.read(key, LOG::warn)
                    .map(checkpoint -> checkpoint.body().getSchemas())
                    .filter(name -> !name.isEmpty())
                    .ifPresent(named::add);
        }
        own.schemas().deleteBefore(named.first());
    }

    private void warn(String task, Exception failure) {
        if (!writer.isShutdown() && context.ownership().conflict().isEmpty()) {
            LOG.warn(
                    "{} failed and will be repeated: {}",
                    task,
                    RestoreProblems.of(failure).getMessage());
        }
    }

    @Override
    public void close() {
        writer.shutdownNow();
        sweeper.shutdownNow();
        try {
            writer.awaitTermination(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
            sweeper.awaitTermination(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
