package io.weirlog.replication.scrub;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.ByteThrottle;
import io.weirlog.log.LogScrub;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.ScrubFinding;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.scheduler.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scrubs one data directory on a timer of its own, so that a hung disk delays no other. Each run of the timer reads
/// one chunk. Requested scrubs go first, then the segments that recovery has skipped, then the recurring pass.
final class DirectoryScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryScrubber.class);
    /// A small read costs a disk about as much as one of this size. So the rate also bounds the number of reads.
    private static final long READ_COST_BYTES_MIN = 64 << 10;
    /// The longest sleep of an idle scrubber, because the wall clock may jump meanwhile.
    private static final long IDLE_MILLIS_MAX = 60_000;
    private static final long WAIT_MILLIS = 100;
    private static final long RETRY_MILLIS = 10_000;

    private final ScrubPasses passes;
    private final Execution.Timer timer;
    private final Dependencies dependencies;
    private final LongAdder readBytes = new LongAdder();
    private final LongAdder damagedSegments = new LongAdder();
    private final LongAdder damagedIndexes = new LongAdder();

    // Only the timer's thread uses these fields.
    private final Queue<Requested> requests = new ArrayDeque<>();
    private final Queue<ReplicaScrub> skipped = new ArrayDeque<>();
    private ScrubConfig config;
    private Optional<ByteThrottle> passThrottle;
    private ByteThrottle requestThrottle;
    private @Nullable ByteBuffer buffer;
    /// Counts the scheduled runs. Only the latest one does anything.
    private long runs;

    /// @param mayPass whether the directory is in service, and the broker has opened its partitions
    /// @param damaged see `ReplicaRepairs.damaged`
    record Dependencies(
            ReplicationClock clock, BooleanSupplier mayPass, BiConsumer<TopicPartition, OffsetRange> damaged) {}

    private record Requested(ReplicaScrub replica, RequestedScrub scrub) {
        int partition() {
            return replica.host().assignment().id().partition();
        }
    }

    DirectoryScrubber(ScrubPasses passes, Execution.Timer timer, ScrubConfig config, Dependencies dependencies) {
        this.passes = passes;
        this.timer = timer;
        this.dependencies = dependencies;
        use(config);
    }

    private void use(ScrubConfig next) {
        var nowNanos = dependencies.clock().nanoTime();
        config = next;
        passThrottle = ByteThrottle.of(next.bytesPerSecond(), nowNanos);
        requestThrottle = new ByteThrottle(next.requestedBytesPerSecond(), nowNanos);
    }

    void reconfigure(ScrubConfig next) {
        timer.schedule(
                () -> {
                    if (!next.equals(config)) {
                        use(next);
                        runIn(0);
                    }
                },
                0);
    }

    /// @param unread the parts of logs that recovery has skipped, at most one for each replica
    void wake(List<ReplicaScrub> unread) {
        timer.schedule(
                () -> {
                    skipped.addAll(unread);
                    runIn(0);
                },
                0);
    }

    void request(List<PartitionHost> hosts, RequestedScrub scrub) {
        timer.schedule(
                () -> {
                    hosts.forEach(host -> requests.add(new Requested(new ReplicaScrub(host, Offset.ZERO), scrub)));
                    runIn(0);
                },
                0);
    }

    ScrubStats stats() {
        var known = passes.checkpoint();
        return new ScrubStats(
                known.map(ScrubCheckpoint::completedMillis).orElse(OptionalLong.empty()),
                known.map(one -> one.ageMillis(dependencies.clock().wallMillis()))
                        .orElse(0L),
                readBytes.sum(),
                damagedSegments.sum(),
                damagedIndexes.sum());
    }

    /// Completes once the checkpoint is saved and no more steps will run.
    CompletableFuture<@Nullable Void> finish() {
        var finished = new CompletableFuture<@Nullable Void>();
        timer.schedule(
                () -> {
                    runs++;
                    if (passThrottle.isPresent() && dependencies.mayPass().getAsBoolean()) {
                        passes.save();
                    }
                    finished.complete(null);
                },
                0);
        return finished;
    }

    void stop() {
        timer.stop();
    }

    private void runIn(long millis) {
        var run = ++runs;
        Runnable latest = () -> {
            if (run == runs) {
                runIn(step());
            }
        };
        timer.schedule(Scheduler.step("scrub", latest, () -> runIn(RETRY_MILLIS)), millis);
    }

    /// Returns the pause before the next step.
    private long step() {
        try {
            var requested = requests.peek();
            if (requested != null) {
                return stepOfRequest(requested);
            }
            return skipped.isEmpty() ? stepOfPass() : stepOfSkipped();
        } catch (IOException e) {
            LOG.warn("the scrubber pauses: {}", e.toString());
            return RETRY_MILLIS;
        }
    }

    private long stepOfRequest(Requested requested) throws IOException {
        return switch (advance(requested.replica())) {
            case ReplicaScrub.Result.Read(var step) -> {
                requested.scrub().read(requested.partition(), step);
                yield pauseAfter(step, requestThrottle);
            }
            case ReplicaScrub.Result.Waits _ -> WAIT_MILLIS;
            case ReplicaScrub.Result.Ended(var isWhole) -> {
                requests.remove();
                requested.scrub().ended(requested.partition(), isWhole);
                yield 0;
            }
        };
    }

    private long stepOfSkipped() throws IOException {
        return switch (advance(skipped.element())) {
            case ReplicaScrub.Result.Read(var step) -> pauseAfter(step, requestThrottle);
            case ReplicaScrub.Result.Waits _ -> WAIT_MILLIS;
            case ReplicaScrub.Result.Ended _ -> {
                skipped.remove();
                yield 0;
            }
        };
    }

    private long stepOfPass() throws IOException {
        if (!dependencies.mayPass().getAsBoolean()) {
            return IDLE_MILLIS_MAX;
        }
        var dueInMillis = passes.load()
                .dueInMillis(
                        dependencies.clock().wallMillis(), config.interval().toMillis());
        if (passThrottle.isEmpty() || dueInMillis > 0) {
            return passThrottle.isEmpty() ? IDLE_MILLIS_MAX : Math.min(dueInMillis, IDLE_MILLIS_MAX);
        }
        var replica = passes.current();
        if (replica.isEmpty()) {
            return 0;
        }
        return switch (advance(replica.get())) {
            case ReplicaScrub.Result.Read(var step) -> {
                passes.advanced(replica.get());
                yield pauseAfter(step, passThrottle.get());
            }
            case ReplicaScrub.Result.Waits _ -> WAIT_MILLIS;
            case ReplicaScrub.Result.Ended _ -> {
                passes.replicaEnded();
                yield 0;
            }
        };
    }

    private ReplicaScrub.Result advance(ReplicaScrub replica) throws IOException {
        try {
            var outcome = replica.step(this::buffer);
            if (outcome instanceof ReplicaScrub.Result.Read(var step)) {
                readBytes.add(step.bytes());
                step.finding().ifPresent(finding -> report(replica.host(), finding));
            }
            return outcome;
        } catch (RuntimeException | InternalError e) {
            // The JVM reports an unreadable mapped page as `InternalError`. One log must not stop the others.
            LOG.error("{} cannot be scrubbed", replica.host().name(), e);
            return new ReplicaScrub.Result.Ended(false);
        }
    }

    private void report(PartitionHost host, ScrubFinding finding) {
        switch (finding.kind()) {
            case BATCHES -> {
                LOG.error("{}: the scrubber found damage: {}", host.name(), finding.problem());
                dependencies.damaged().accept(host.assignment().id(), finding.offsets());
                damagedSegments.increment();
            }
            case INDEX -> {
                LOG.warn("{}: the scrubber found a damaged index: {}", host.name(), finding.problem());
                damagedIndexes.increment();
            }
        }
    }

    private long pauseAfter(LogScrub.Step step, ByteThrottle throttle) {
        var costBytes = Math.max(step.bytes(), step.reads() * READ_COST_BYTES_MIN);
        return TimeUnit.NANOSECONDS.toMillis(
                throttle.take(costBytes, dependencies.clock().nanoTime()));
    }

    private ByteBuffer buffer() {
        if (buffer == null) {
            buffer = LogScrub.newBuffer();
        }
        return buffer;
    }
}
