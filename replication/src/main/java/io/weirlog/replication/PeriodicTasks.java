package io.weirlog.replication;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DirectoryGenerations;
import io.weirlog.replication.directory.DirectoryReports;
import io.weirlog.replication.directory.HistoryMarks;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.ReassignmentThrottle;
import io.weirlog.replication.partition.HostServices;
import io.weirlog.replication.partition.PartitionView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The recurring work for a broker's partitions, and the timer that runs each task: retention, checkpoints of
/// the high watermarks, and the ticks of partitions and streams.
final class PeriodicTasks {
    private static final long LINK_TICK_MILLIS = 100;
    private static final long TICK_MILLIS = 500;

    private final Execution.Timer janitor;
    /// The timers that checkpoint the watermarks, one for each data directory.
    private final List<Execution.Timer> noting = new ArrayList<>();
    /// Runs the tasks that must not wait for a disk: followers treat a stream that is silent for some seconds as dead.
    private final Execution.Timer ticks;

    private final HostedPartitions hosted;
    private final DataDirectories directories;
    private final DirectoryFailures failures;
    private final HostServices services;
    private final FollowerStreams followers;
    private final DirectoryGenerations generations;
    private final DirectoryReports reports;
    private final HistoryMarks marks;
    private volatile OptionalLong moveRate = OptionalLong.empty();
    /// Null until the rate is limited for the first time.
    private @Nullable ReassignmentThrottle throttle;

    /// The logs also use `janitor`, and the streams `ticks`. [#stop] ends their tasks too.
    PeriodicTasks(
            Execution.Timer janitor,
            Execution.Timer ticks,
            HostedPartitions hosted,
            ReplicaDisks disks,
            HostServices services,
            FollowerStreams followers) {
        this.janitor = janitor;
        this.ticks = ticks;
        this.hosted = hosted;
        this.directories = disks.directories;
        this.failures = disks.failures;
        this.services = services;
        this.followers = followers;
        this.marks = disks.marks();
        this.reports = disks.reports();
        this.generations = disks.generations();
    }

    /// @param reportRecovery logs the progress of recovery, on the janitor's thread
    void start(ReplicaManagerConfig config, Execution execution, Runnable reportRecovery) {
        janitor.every(config.retentionInterval().toMillis(), "retention", this::applyRetention);
        for (var folder : directories.online()) {
            // Each directory has its own timer, so that a hung disk does not delay the others.
            var timer = execution.timer();
            noting.add(timer);
            marks.useTimer(folder, timer);
            timer.every(config.watermarkCheckpointInterval().toMillis(), "watermark-checkpoint", () -> {
                noteWatermarks(folder);
                directories.measureStrays(folder);
                services.tails().scan(folder);
            });
        }
        janitor.every(TICK_MILLIS, "directory-reports", reports::tick);
        janitor.every(TICK_MILLIS, "recovery-progress", reportRecovery);
        ticks.every(TICK_MILLIS, "partition-ticks", () -> hosted.tick(services::nowMillis));
        ticks.every(TICK_MILLIS, "follower-ticks", followers::tick);
        throttleMoves(config.reassignmentBytesPerSecond());
        ticks.every(LINK_TICK_MILLIS, "link-ticks", () -> services.links().tick(services.nowMillis()));
    }

    synchronized void throttleMoves(OptionalLong bytesPerSecond) {
        if (bytesPerSecond.equals(moveRate)) {
            return;
        }
        moveRate = bytesPerSecond;
        if (throttle != null) {
            bytesPerSecond.ifPresent(throttle::setRate);
        } else {
            var first = new ReassignmentThrottle(bytesPerSecond.orElseThrow(), services.clock()::nanoTime);
            ticks.every(LINK_TICK_MILLIS, "move-throttle", () -> allow(first));
            throttle = first;
        }
        followers.rateChanged(bytesPerSecond.isPresent());
    }

    /// Shares the links' tick, so it wakes no thread unless a move waits. A move also gets an allowance between ticks.
    private void allow(ReassignmentThrottle throttle) {
        if (followers.allow(throttle)) {
            ticks.schedule(() -> followers.allow(throttle), LINK_TICK_MILLIS / 2);
        }
    }

    OptionalLong moveRate() {
        return moveRate;
    }

    private void applyRetention() {
        var trustedMillis = services.clock().retentionMillis();
        hosted.applyRetention(trustedMillis);
    }

    /// Writes the checkpoints of all working data directories on the caller's thread, even after [#stop].
    void noteAllWatermarks() {
        directories.online().forEach(this::noteWatermarks);
    }

    private void noteWatermarks(Path folder) {
        directories.uncertain().forgetUnneeded();
        marks.store(folder);
        try {
            Map<TopicPartition, Supplier<PartitionView>> views = new HashMap<>();
            hosted.all().forEach(host -> views.put(host.assignment().id(), host::view));
            generations.checkpointed(folder, services.watermarks().write(folder, views));
        } catch (IOException e) {
            // Shutdown interrupts the timer's thread, and then writes the checkpoints once more.
            if (!hosted.isClosing()) {
                failures.failed(folder, e);
            }
        }
    }

    void stop() {
        // Files whose deletion is still scheduled are deleted when their logs are next opened.
        janitor.stop();
        noting.forEach(Execution.Timer::stop);
        ticks.stop();
    }
}
