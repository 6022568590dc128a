package io.weirlog.server.controller;

import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.Uuids;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the changes of [InternalTopicRules] while this node is the active controller, and adds replicas to the
/// growing topics of clients. Each check starts from the metadata, so a proposal that is lost or
/// refused is simply made again.
public final class InternalTopicMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InternalTopicMaintenance.class);

    /// How many topics grow at once, so that a new broker does not copy thousands from one leader.
    private static final int GROWTHS_MAX = 100;

    private final Supplier<QuorumRole> role;
    private final Submitter quorum;
    private final MetadataFeed feed;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("weirlog-internal-topics").factory());

    /// @param quorum submits a command once, through this node's own quorum member
    public InternalTopicMaintenance(Supplier<QuorumRole> role, Submitter quorum, MetadataFeed feed, Duration interval) {
        this.role = role;
        this.quorum = quorum;
        this.feed = feed;
        var _ = Scheduler.every(interval, timer, "internal-topics", this::check);
    }

    private void check() {
        if (role.get() instanceof QuorumRole.Active) {
            var image = feed.image();
            for (var topic : InternalTopicRules.topics(image)) {
                InternalTopicRules.nextChange(image, topic, Uuids.newRequestId())
                        .ifPresent(command -> propose(topic.name(), command));
            }
            InternalTopicRules.growths(image, GROWTHS_MAX, Uuids::newRequestId).forEach(this::propose);
        }
    }

    private void propose(String topic, MetadataCommand command) {
        if (command instanceof MetadataCommand.AlterTopicConfigs alter) {
            alter.set().forEach((key, value) -> LOG.info("setting {}={} for {}", key, value, topic));
        } else {
            LOG.info("adding replicas to {}", topic);
        }
        var _ = quorum.submit(CommandCodec.encode(command)).thenAccept(submission -> {
            if (submission instanceof Submission.Answered(MetadataReply.Rejected(var _, var message))) {
                LOG.warn("the change of {} was refused: {}", topic, message);
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
