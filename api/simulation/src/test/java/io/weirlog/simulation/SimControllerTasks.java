package io.weirlog.simulation;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.balance.Rebalancer;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.controller.InternalTopicMaintenance;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The process in which the active controller rebalances, and maintains the internal topics.
final class SimControllerTasks extends SimHost {
    private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofMillis(700);
    /// No broker has this number.
    private static final int NODE = 100;

    final SimFeed feed;
    final LiveConfig config;

    SimControllerTasks(ClusterSim cluster, Supplier<QuorumRole> role) {
        super(cluster, "controller");
        feed = new SimFeed(this, cluster.metadata, random(), 0);
        config = new LiveConfig(SimConfigs.of(NODE, cluster.plan));
        spawn(() -> start(role));
    }

    private void start(Supplier<QuorumRole> role) {
        var identity = new NodeIdentity("simulated", new BrokerId(NODE));
        var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run);
        var brokers = new BalanceCalls(identity, new BrokerFanOut(identity, connections, this::spawn));
        var _ = config.follow(feed);
        var _ = new InternalTopicMaintenance(role, this::submit, feed, TOPIC_CHECK_INTERVAL);
        var _ = new Rebalancer(role, this::submit, feed, brokers, config);
    }

    boolean hasMaintenance() {
        var image = feed.image();
        return InternalTopicRules.topics(image).stream()
                .anyMatch(topic -> InternalTopicRules.nextChange(image, topic, cluster.metadata.newRequest())
                        .isPresent());
    }

    private CompletableFuture<Submission> submit(byte[] command) {
        var answer = new CompletableFuture<Submission>();
        try {
            cluster.metadata.propose(
                    CommandCodec.decode(ByteBuffer.wrap(command)),
                    outcome -> spawn(() -> answer.complete(submission(outcome))));
        } catch (MalformedRecordException e) {
            throw new ClusterOracle.Violation("the controller cannot read its own command: " + e);
        }
        return answer;
    }

    private static Submission submission(SimMetadata.Outcome outcome) {
        return switch (outcome) {
            case SimMetadata.Outcome.Answered(var reply, var _) -> new Submission.Answered(reply);
            case SimMetadata.Outcome.Failed(var notApplied) ->
                notApplied ? new Submission.NotAppended("lost") : new Submission.Unknown("no answer");
        };
    }
}
