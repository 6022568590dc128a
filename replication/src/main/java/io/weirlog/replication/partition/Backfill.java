package io.weirlog.replication.partition;

import io.weirlog.common.Backoff;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogBackfill;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.cache.ArchivedLog;
import io.weirlog.log.cache.NotCachedException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads the archived records that a replica lacks and its local retention keeps, one [segment][LogBackfill] at a
/// time and the newest first. Only an in-sync replica does so, because its log is known to continue the archive.
///
/// Any thread may call [#progress]. Only the owner thread may call the other methods.
public final class Backfill {
    /// The most parallel downloads per data directory. They share the cache and the store's connections with readers.
    public static final int PER_DIRECTORY_MAX = 2;

    private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);
    private static final Backoff RETRY = new Backoff(200, 15_000);

    private final PartitionContext host;
    private final HostServices services;
    private final ReplicaLog log;
    private final RoleManager roles;
    private final PublishedView published;
    private final LogMaintenance maintenance;

    private boolean isRunning;
    private int failures;
    private long retryMillis = Long.MIN_VALUE;
    private volatile Optional<String> failure = Optional.empty();

    /// @param missingOffsets an upper bound of the archived offsets that the replica has yet to get
    /// @param retention the retention by which they are counted
    public record Progress(long missingOffsets, Optional<LocalRetention> retention, Optional<String> failure) {}

    Backfill(
            PartitionContext host,
            HostServices services,
            ReplicaLog log,
            RoleManager roles,
            PublishedView published,
            LogMaintenance maintenance) {
        this.host = host;
        this.services = services;
        this.log = log;
        this.roles = roles;
        this.published = published;
        this.maintenance = maintenance;
    }

    /// Empty while the log is not open.
    public Optional<Progress> progress() {
        return log.current().map(open -> {
            var retention = open.config().localRetention();
            // A log that does not continue the archive will start over, perhaps at the archive's end.
            var missing = open.tier()
                    .head()
                    .filter(_ -> !open.tier().continuesArchive())
                    .map(head -> head.end().value() - head.start().value())
                    .orElseGet(() -> missingOffsets(open));
            return new Progress(missing, retention, failure.filter(_ -> missing > 0));
        });
    }

    private long missingOffsets(PartitionLog open) {
        return open.tier().missingOffsets(services.clock().wallMillis());
    }

    boolean needsTicks() {
        return !isRunning
                && log.current().filter(open -> missingOffsets(open) > 0).isPresent();
    }

    void tick() {
        if (!needsTicks()
                || services.nowMillis() < retryMillis
                || !mayChange(log.current().orElseThrow())) {
            return;
        }
        var job = new Job(log.current().orElseThrow());
        isRunning = true;
        if (services.backfills().enter(job.target.directory(), () -> job.onOwner(job::begin))) {
            job.run(job::begin);
        }
    }

    private boolean mayChange(PartitionLog target) {
        return log.current().equals(Optional.of(target))
                && !published.isFailed()
                && !roles.isLogBusy()
                && !target.config().keepsLocalStart()
                && host.assignment().metadata().inSync().contains(services.self())
                && roles.current()
                        .filter(role -> !(role instanceof FollowerRole follower) || follower.isFollowing())
                        .isPresent();
    }

    /// The download of one segment. Its steps run one after the other.
    private final class Job {
        private final PartitionLog target;
        private @Nullable LogBackfill segment;

        Job(PartitionLog target) {
            this.target = target;
        }

        void begin() throws IOException {
            if (mayChange(target)) {
                maintenance.run(() -> segment = target.backfill(
                                published.highWatermark(), services.clock().wallMillis())
                        .orElse(null));
            }
            var begun = segment;
            if (begun == null) {
                end(() -> {});
            } else {
                onDisk(() -> plan(begun));
            }
        }

        /// Uses the newest archive head at each step, because the archive's cleanup deletes older manifests.
        private ArchivedLog archive() throws IOException {
            var assignment = host.assignment();
            var head = assignment
                    .archive()
                    .filter(known -> known.contents().isPresent())
                    .orElseThrow(() -> new IOException("the archived records were deleted"));
            return services.archive()
                    .get()
                    .orElseThrow(() -> new IOException("the broker has no archive.url"))
                    .of(assignment.id(), assignment.leaderEpoch(), head);
        }

        private void plan(LogBackfill begun) throws IOException {
            var bytes = begun.plan(archive());
            if (bytes.isEmpty()) {
                end(this::succeeded);
                return;
            }
            var assignment = host.assignment();
            services.backfillRoom()
                    .require(
                            assignment.topic(),
                            assignment.metadata().replicas().size(),
                            target.directory(),
                            bytes.getAsLong());
            onDisk(() -> download(begun));
        }

        private void download(LogBackfill begun) throws IOException {
            if (begun.step(archive())) {
                onOwner(() -> install(begun));
            } else {
                onDisk(() -> download(begun));
            }
        }

        private void install(LogBackfill begun) throws IOException {
            if (mayChange(target)) {
                maintenance.run(begun::install);
                LOG.info(
                        "{}: after a download from the archive, the log begins at {}",
                        host.name(),
                        target.logStartOffset());
            }
            onDisk(() -> end(this::succeeded));
        }

        private void succeeded() {
            failures = 0;
            failure = Optional.empty();
            // If the log is damaged, wait for the next tick, because its repair needs the same temporary file names.
            if (target.repair().damaged().isEmpty()) {
                tick();
            }
        }

        private void failed(String cause) {
            failure = Optional.of(cause);
            retryMillis = services.nowMillis() + RETRY.millis(failures++);
            // The cause may last for months: failures 1, 2, 4 and so on are logged.
            if (Integer.bitCount(failures) == 1) {
                LOG.warn("{}: its archived records cannot be downloaded now: {}", host.name(), cause);
            }
        }

        private void end(Runnable outcome) {
            release();
            services.backfills().leave(target.directory());
            host.later(() -> {
                isRunning = false;
                outcome.run();
            });
        }

        private void release() {
            if (segment != null) {
                segment.close();
                segment = null;
            }
        }

        private void onDisk(OwnerThread.Step step) {
            try {
                host.runOnDisk(target.directory(), () -> run(step));
            } catch (RejectedExecutionException e) {
                release();
            }
        }

        void onOwner(OwnerThread.Step step) {
            if (!host.later(() -> run(step))) {
                release();
            }
        }

        void run(OwnerThread.Step step) {
            try {
                step.run();
            } catch (NotCachedException miss) {
                var _ = miss.download().watch(() -> onDisk(step));
            } catch (LogClosedException e) {
                end(() -> {});
            } catch (IOException e) {
                end(() -> failed(String.valueOf(e.getMessage())));
            } catch (RuntimeException | InternalError e) {
                LOG.error("{}: a download from the archive failed", host.name(), e);
                end(() -> failed(e.toString()));
            }
        }
    }
}
