package io.weirlog.server.topic;

import io.grpc.Context;
import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.SwitchOffRules;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.ReplicaDownloads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the archives that were switched off, once all replicas are complete. The leader of a topic's first partition
/// keeps asking them. Thread-safe.
public final class PendingSwitchOffs implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(PendingSwitchOffs.class);
    private static final long PAUSE_MILLIS = 1_000;
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final TopicLookup topics;
    private final ReplicaDownloads downloads;
    private final MetadataClient metadata;
    private final ScheduledExecutorService timers;
    private final Executor executor;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// @param executor runs blocking tasks
    public PendingSwitchOffs(
            TopicLookup topics,
            ReplicaDownloads downloads,
            MetadataClient metadata,
            ScheduledExecutorService timers,
            Executor executor) {
        this.topics = topics;
        this.downloads = downloads;
        this.metadata = metadata;
        this.timers = timers;
        this.executor = executor;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        if (image.topics().stream().anyMatch(PendingSwitchOffs::isPending)) {
            schedule();
        }
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        for (var event : events) {
            if (event instanceof MetadataEvent.TopicConfigsChanged changed
                    && TopicConfigs.effective(changed.configs()).isSwitchingOff()) {
                schedule();
            }
        }
    }

    public static boolean isPending(TopicImage topic) {
        return TopicConfigs.effective(topic.configs()).isSwitchingOff();
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            var check = Scheduler.step("archive-switch-off", this::checkAll, this::scheduleNext);
            Timers.trySchedule(timers, PAUSE_MILLIS, () -> executor.execute(check));
        }
    }

    private void checkAll() {
        for (var topic : topics.image().topics()) {
            if (topic.partitions().getFirst().leader().equals(Optional.of(topics.self()))
                    && mayComplete(topic)
                    && downloads.check(topic.id(), ANSWER_MAX).isEmpty()) {
                complete(topic, ANSWER_MAX);
            }
        }
        scheduleNext();
    }

    private void scheduleNext() {
        isScheduled.set(false);
        onSnapshot(topics.image());
    }

    /// Ends the topic's archive if it was switched off and the replicas are complete in time. Blocks.
    void await(TopicImage topic, Duration time, Context call) {
        if (mayComplete(topic) && downloads.await(topic.id(), time, call).isEmpty()) {
            complete(topic, time);
        } else if (isPending(topic)) {
            LOG.info("topic {} keeps its archive until all replicas are present and have its records", topic.name());
        }
    }

    private boolean mayComplete(TopicImage topic) {
        var image = topics.image();
        return isPending(topic)
                && !image.holdsRecords()
                && topic.partitions().stream()
                        .filter(one -> topic.archiveHead(one.partition())
                                .flatMap(ArchiveHead::contents)
                                .isPresent())
                        .flatMap(one -> one.replicas().stream())
                        .allMatch(id -> image.broker(id)
                                .filter(broker -> !broker.fenced())
                                .isPresent());
    }

    /// Proposes the end of the archive. If the proposal fails, the next check repeats it.
    private void complete(TopicImage checked, Duration time) {
        boolean isDone = metadata.propose(SwitchOffRules.completion(Uuids.newRequestId(), checked))
                .handle((reply, _) -> reply instanceof MetadataReply.Done)
                .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (isDone) {
            LOG.info("topic {}: its replicas are complete, and its archive is off", checked.name());
        }
    }
}
