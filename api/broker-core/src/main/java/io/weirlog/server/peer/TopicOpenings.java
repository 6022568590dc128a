package io.weirlog.server.peer;

import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until a new topic can be written to, wherever its leaders are: one call to each broker that leads a partition
/// of it. If a leader is replaced meanwhile, its successor is asked.
public final class TopicOpenings {
    private static final Logger LOG = LoggerFactory.getLogger(TopicOpenings.class);

    /// The longest that a response waits for new partitions to become writable.
    private static final Duration OPEN_MAX = Duration.ofSeconds(5);

    private final NodeIdentity identity;
    private final MetadataFeed feed;
    private final BrokerMetadataPublisher broker;
    private final NodeConnections connections;
    private final ExecutorService executor;

    public TopicOpenings(
            NodeIdentity identity,
            MetadataFeed feed,
            BrokerMetadataPublisher broker,
            NodeConnections connections,
            ExecutorService executor) {
        this.identity = identity;
        this.feed = feed;
        this.broker = broker;
        this.connections = connections;
        this.executor = executor;
    }

    /// Returns when all leaders are ready, or after some seconds at the latest.
    ///
    /// @param topic as this node's image shows it
    public void await(TopicImage topic) {
        try {
            long deadlineNanos = System.nanoTime() + OPEN_MAX.toNanos();
            var asked = topic;
            while (!await(asked, feed.image().index(), Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
                var now = feed.image().topic(topic.id()).orElse(asked);
                if (leaders(now).equals(leaders(asked)) || System.nanoTime() - deadlineNanos >= 0) {
                    LOG.warn("topic {} exists, but its partitions are not all open after {}", topic.name(), OPEN_MAX);
                    return;
                }
                asked = now;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Set<BrokerId> leaders(TopicImage topic) {
        var leaders = new TreeSet<BrokerId>();
        topic.partitions().forEach(partition -> partition.leader().ifPresent(leaders::add));
        return leaders;
    }

    private boolean leads(BrokerId leader, TopicImage topic) {
        return leaders(feed.image().topic(topic.id()).orElse(topic)).contains(leader);
    }

    /// Returns whether all leaders are ready.
    private boolean await(TopicImage topic, long metadataIndex, Duration wait) throws InterruptedException {
        List<Callable<Boolean>> waits = new ArrayList<>();
        for (var leader : leaders(topic)) {
            waits.add(
                    leader.equals(identity.nodeId())
                            ? () -> broker.awaitOpen(List.of(topic), metadataIndex, wait)
                            : () -> awaitElsewhere(leader, topic, metadataIndex, wait));
        }
        for (var ended : executor.invokeAll(waits, wait.toMillis(), TimeUnit.MILLISECONDS)) {
            if (ended.isCancelled() || ended.state() == Future.State.FAILED || !ended.resultNow()) {
                return false;
            }
        }
        return true;
    }

    private boolean awaitElsewhere(BrokerId leader, TopicImage topic, long metadataIndex, Duration wait) {
        var address = feed.image().broker(leader).map(image -> image.endpoints().get(ListenerNames.INTERNAL));
        if (address.isEmpty()) {
            return false;
        }
        try {
            return connections
                    .leaderService(leader, address.get(), () -> leads(leader, topic), wait)
                    .awaitTopic(AwaitTopicRequest.newBuilder()
                            .setCaller(identity.callerTo(leader))
                            .setTopicId(Uuids.bytes(topic.id()))
                            .setMetadataIndex(metadataIndex)
                            .setWaitMillisMax((int) wait.toMillis())
                            .build())
                    .getOpen();
        } catch (StatusRuntimeException e) {
            LOG.debug("broker {} did not report whether topic {} is open", leader, topic.name(), e);
            return false;
        }
    }
}
