package io.weirlog.server.recovery;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.directory.StoredLogs;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.queue.QueuesTopic;
import io.weirlog.server.schema.SchemaKind;
import io.weirlog.server.transaction.TransactionsTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A broker's part in a recovery: it detects rolled-back metadata, reports its logs, and confirms that it has set
/// discarded ones aside.
public final class BrokerRecovery implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRecovery.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final List<CoordinatorTopic> INTERNAL_TOPICS = List.of(
            OffsetsTopic.TOPIC, TransactionsTopic.TOPIC, QueuesTopic.TOPIC, DelayedTopic.TOPIC, SchemaKind.TOPIC);

    private final BrokerId self;
    private final MetadataFeed feed;
    private final MetadataClient client;
    private final ReplicaManager partitions;
    private final ScheduledExecutorService timers;
    private final Executor executor;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /// The newest metadata that this listener has received.
    private volatile MetadataImage followed = MetadataImage.EMPTY;
    /// The last index at which this broker had nothing left to do.
    private volatile long settledIndex;

    /// @param executor runs blocking tasks
    public BrokerRecovery(
            BrokerId self,
            MetadataFeed feed,
            MetadataClient client,
            ReplicaManager partitions,
            ScheduledExecutorService timers,
            Executor executor) {
        this.self = self;
        this.feed = feed;
        this.client = client;
        this.partitions = partitions;
        this.timers = timers;
        this.executor = executor;
    }

    /// The latest position on this broker's disks that the metadata do not contain.
    public Optional<HistoryPosition> unknownPosition(MetadataImage image) {
        return partitions.disks().marks().found().stream()
                .flatMap(mark -> HistoryPosition.parse(mark).stream())
                .filter(position -> !image.relationTo(position).isPast())
                .max(Comparator.comparingLong(HistoryPosition::index));
    }

    /// Runs after the registration, and before any log is opened or moved. The feed includes the registration by then,
    /// and so everything that was ever committed in its history. It blocks only during a recovery.
    ///
    /// @return false if the controllers did not answer; the call must then be repeated
    public boolean reportAtStart(BrokerEpoch epoch) throws IOException, NodeStartException {
        var image = feed.image();
        var seen = unknownPosition(image);
        if (seen.isEmpty() && !image.isRecovering()) {
            return true;
        }
        var logs = partitions.disks().stored().all();
        // A broker without logs may move to another quorum.
        seen = seen.filter(position ->
                !logs.isEmpty() || position.origin() == image.history().origin());
        try {
            if (seen.isPresent()) {
                LOG.warn(
                        "the metadata went back: this broker has followed another history, up to index {}. It reports its {} logs for a recovery (M5)",
                        seen.get().index(),
                        logs.size());
                propose(new HistoryRequest.Open(seen, partitions.clock().wallMillis()));
            } else if (!image.isRecovering()) {
                return true;
            }
            requireAllDirectories();
            if (seen.isPresent()) {
                reportByHistory(epoch, image, seen.get(), logs);
            } else if (image.history().recovery().wantsReportOf(self)) {
                report(epoch, false, logs.stream().map(BrokerRecovery::found).toList(), true);
            }
        } catch (CompletionException e) {
            LOG.warn(
                    "waiting to report this broker's logs: {}", Futures.cause(e).getMessage());
            return false;
        } catch (Refused e) {
            throw new NodeStartException("the cluster refuses this broker's logs: " + e.getMessage(), e);
        }
        rename(logs);
        return true;
    }

    /// An offline directory may hold the only complete log of a partition, so only an operator may go on without it.
    private void requireAllDirectories() throws NodeStartException {
        if (!feed.image().history().recovery().awaited().contains(self)) {
            return;
        }
        for (var directory : partitions.disks().dataDirectories().entrySet()) {
            if (directory.getValue().isPresent()) {
                throw new NodeStartException(
                        "the cluster's recovery needs the logs in " + directory.getKey()
                                + ", which is offline: " + directory.getValue().get()
                                + ". Repair it. To go on without it, run weirlog recovery continue, or take it out of data.dirs");
            }
        }
    }

    /// Reports the logs of the current and of a foreign metadata history separately. A broker has both if an offline
    /// directory returns after its other directories have followed the recovery.
    private void reportByHistory(
            BrokerEpoch epoch, MetadataImage image, HistoryPosition seen, List<StoredLogs.Log> logs) throws Refused {
        var own = new ArrayList<HistoryRequest.FoundLog>();
        var foreign = new ArrayList<HistoryRequest.FoundLog>();
        for (var log : logs) {
            var marks = partitions.disks().marks().foundBeside(log);
            boolean isOwn = !marks.isEmpty()
                    && marks.stream()
                            .allMatch(mark -> HistoryPosition.parse(mark)
                                    .filter(at -> at.index() > seen.index()
                                            && image.relationTo(at).isPast())
                                    .isPresent());
            (isOwn ? own : foreign).add(found(log));
        }
        if (!own.isEmpty()) {
            report(epoch, false, own, false);
        }
        report(epoch, true, foreign, true);
    }

    /// Renames the logs of topics that were adopted under another name. A log with a topic's original name goes first,
    /// because another one may need that name.
    private void rename(List<StoredLogs.Log> logs) throws IOException {
        for (var log : logs) {
            var name =
                    feed.image().topic(log.id().topicId()).map(TopicImage::name).orElse(log.topic());
            if (!name.equals(log.topic())) {
                partitions.disks().stored().rename(log, name);
            }
        }
    }

    private void report(BrokerEpoch epoch, boolean isForeign, List<HistoryRequest.FoundLog> logs, boolean isLast)
            throws Refused {
        int from = 0;
        do {
            int to = Math.min(logs.size(), from + HistoryRequest.ITEMS_MAX);
            propose(new HistoryRequest.Report(
                    self, epoch, isForeign, logs.subList(from, to), isLast && to == logs.size()));
            from = to;
        } while (from < logs.size());
    }

    private static HistoryRequest.FoundLog found(StoredLogs.Log log) {
        var internal = INTERNAL_TOPICS.stream()
                .filter(topic -> topic.name().equals(log.topic()))
                .findFirst();
        return new HistoryRequest.FoundLog(
                log.id(),
                log.topic(),
                log.lastEpoch().map(LeaderEpoch::value).orElse(0),
                internal.map(CoordinatorTopic::partitions).orElse(0),
                internal.map(topic -> topic.configsFor(1)).orElse(Map.of()));
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        if (image.history().hasHadRecovery() && !followed.history().hasHadRecovery() && !timers.isShutdown()) {
            var _ = Scheduler.every(INTERVAL, timers, "recovery-reports", this::tick);
        }
        if (image.isRecovering() && !followed.isRecovering()) {
            LOG.warn("a recovery is open: retention, compaction and balancing wait until an operator ends it (M6)");
        }
        followed = image;
    }

    private void tick() {
        if (followed.index() != settledIndex && isBusy.compareAndSet(false, true)) {
            executor.execute(() -> {
                try {
                    follow(followed);
                } catch (IOException | CompletionException | Refused e) {
                    LOG.debug("a step of the recovery failed, and will be repeated", e);
                } finally {
                    isBusy.set(false);
                }
            });
        }
    }

    private void follow(MetadataImage image) throws IOException, Refused {
        var stored = partitions.disks().stored();
        if (image.history().recovery().wantsReportOf(self)) {
            report(image.broker(self).orElseThrow().epoch(), false, hostedLogs(image), true);
        }
        var discarded =
                image.partitions(partition -> partition.review().discarded().contains(self));
        var gone = new ArrayList<HistoryRequest.ReviewVerdict>();
        for (var id : discarded) {
            var name = image.topic(id.topicId()).orElseThrow().name() + "-" + id.partition();
            if (gone.size() < HistoryRequest.ITEMS_MAX && partitions.view(id).isEmpty() && stored.isGone(name)) {
                long partitionEpoch = image.partition(id).orElseThrow().partitionEpoch();
                gone.add(new HistoryRequest.ReviewVerdict(
                        id, partitionEpoch, HistoryRequest.Step.SET_ASIDE, self, List.of()));
            }
        }
        if (!gone.isEmpty()) {
            propose(new HistoryRequest.Settle(gone));
        } else if (discarded.isEmpty()) {
            settledIndex = image.index();
        }
    }

    /// A running broker reports from memory. The whole cluster waits for it, and one of its disks may hang.
    private List<HistoryRequest.FoundLog> hostedLogs(MetadataImage image) {
        var stored = partitions.disks().stored();
        return image.partitions(partition -> partition.isHostedBy(self)).stream()
                .map(id -> new HistoryRequest.FoundLog(
                        id, image.topic(id.topicId()).orElseThrow().name(), 0, 0, Map.of()))
                .filter(log -> stored.has(log.topic() + "-" + log.id().partition()))
                .toList();
    }

    private void propose(HistoryRequest request) throws Refused {
        if (client.propose(new MetadataCommand.AlterHistory(Uuids.newRequestId(), request))
                        .join()
                instanceof MetadataReply.Rejected(var _, var message)) {
            throw new Refused(message);
        }
    }

    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }
}
