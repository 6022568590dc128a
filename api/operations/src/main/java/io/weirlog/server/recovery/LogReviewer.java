package io.weirlog.server.recovery;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.LogReview;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.status.LogProbes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [LogReview] on the active controller, a thousand partitions at a time. All progress is in the metadata, so the
/// next controller simply continues. It has a thread of its own, because it waits for brokers.
public final class LogReviewer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReviewer.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final long ANSWER_SECONDS_MAX = 5;

    private final Supplier<QuorumRole> role;
    private final EraGate quorum;
    private final Supplier<MetadataImage> metadata;
    private final LogProbes brokers;
    private final ScheduledExecutorService thread = Timers.named("weirlog-recovery");
    private List<TopicPartition> due = List.of();
    private long scannedIndex;

    public LogReviewer(Supplier<QuorumRole> role, EraGate quorum, Supplier<MetadataImage> metadata, LogProbes brokers) {
        this.role = role;
        this.quorum = quorum;
        this.metadata = metadata;
        this.brokers = brokers;
        var _ = Scheduler.every(INTERVAL, thread, "log-review", this::tick);
    }

    private void tick() {
        // An idle controller also needs an era, to recognise heartbeats from another history.
        var _ = quorum.open();
        var image = metadata.get();
        if (!image.history().hasHadRecovery() || !(role.get() instanceof QuorumRole.Active)) {
            return;
        }
        if (image.index() != scannedIndex) {
            scannedIndex = image.index();
            due = image.partitions(partition -> LogReview.isDue(image, partition));
        }
        due.stream().gather(Gatherers.windowFixed(HistoryRequest.ITEMS_MAX)).forEach(this::review);
    }

    /// Each round takes the newest metadata. Otherwise a broker that has died would cost every round a timeout.
    private void review(List<TopicPartition> scanned) {
        var image = metadata.get();
        var ids = scanned.stream()
                .filter(id -> image.partition(id)
                        .filter(partition -> LogReview.isDue(image, partition))
                        .isPresent())
                .toList();
        if (ids.isEmpty() || !(role.get() instanceof QuorumRole.Active)) {
            return;
        }
        var verdicts = new ArrayList<HistoryRequest.ReviewVerdict>();
        brokers.ask(image, ids)
                .forEach((id, logs) -> new LogReview(image, id, logs).verdict().ifPresent(verdicts::add));
        // Drop the verdicts about a broker that has restarted since its answer, because it may have lost records.
        var now = metadata.get();
        verdicts.removeIf(verdict -> !now.broker(verdict.broker()).equals(image.broker(verdict.broker())));
        if (verdicts.isEmpty()) {
            return;
        }
        verdicts.stream()
                .filter(verdict -> verdict.step() == HistoryRequest.Step.CONFLICT)
                .map(HistoryRequest.ReviewVerdict::id)
                .forEach(id -> LOG.warn(
                        "two histories have written {}-{}: it has no leader until an operator chooses a log (M6)",
                        image.topic(id.topicId()).orElseThrow().name(),
                        id.partition()));
        var command = new MetadataCommand.AlterHistory(Uuids.newRequestId(), new HistoryRequest.Settle(verdicts));
        var outcome = quorum.submit(CommandCodec.encode(command))
                .completeOnTimeout(new Submission.Unknown("no answer"), ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        LOG.debug("the recovery has compared the logs of {} partitions: {}", verdicts.size(), outcome);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
