package io.weirlog.simulation;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.balance.BalanceCalls;
import io.weirlog.server.balance.Rebalancer;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.controller.HistoryPort;
import io.weirlog.server.controller.InternalTopicMaintenance;
import io.weirlog.server.controller.LogElector;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.recovery.EraGate;
import io.weirlog.server.recovery.LogReviewer;
import io.weirlog.server.status.LogProbes;
import io.weirlog.server.status.LogReports;
import io.weirlog.server.tls.NodeTls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The process in which the active controller rebalances, and maintains the internal topics.
final class SimControllerTasks extends SimHost {
    private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofMillis(700);
    /// No broker has this number.
    private static final int NODE = 100;

    final SimFeed feed;
    final LiveConfig config;
    final HistoryPort histories;
    private final NodeIdentity identity = new NodeIdentity("simulated", new BrokerId(NODE), this::latest);
    private boolean over;

    private Optional<LogElector> elector = Optional.empty();

    SimControllerTasks(ClusterSim cluster, Supplier<QuorumRole> role) {
        super(cluster, "controller." + cluster.metadata.length());
        histories = new HistoryPort(identity, this::submit);
        feed = new SimFeed(this, cluster.metadata, random(), 0);
        config = new LiveConfig(SimConfigs.of(NODE, cluster.plan));
        spawn(() -> start(role));
    }

    private void start(Supplier<QuorumRole> role) {
        var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), Runnable::run);
        var brokers = new BalanceCalls(identity, new BrokerFanOut(identity, connections, this::spawn));
        var _ = config.follow(feed);
        var _ = new InternalTopicMaintenance(role, this::submit, feed, TOPIC_CHECK_INTERVAL);
        var _ = new Rebalancer(role, this::submitBalancing, feed, brokers, config);
        var probes = new LogProbes(identity, new BrokerFanOut(identity, connections, this::spawn));
        var _ = new LogReviewer(role, new EraGate(role, this::submit, this::latest, _ -> true), this::latest, probes);
        var logs = new LogReports(identity, connections, this::spawn);
        elector = Optional.of(new LogElector(
                cluster.plan.sessionMillis(),
                this::latest,
                (broker, ids, waitMax) -> logs.of(
                        broker,
                        ids.stream().filter(cluster.comparisons::isReported).toList(),
                        waitMax),
                command -> submit(CommandCodec.encode(command)),
                cluster.world::nowMillis));
    }

    private MetadataImage latest() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    void end() {
        over = true;
    }

    @Override
    public void after(long micros, Runnable task) {
        super.after(micros, () -> {
            if (!over) {
                task.run();
            }
        });
    }

    /// Empty until this process has started.
    Optional<LogElector> elector() {
        return elector;
    }

    boolean hasMaintenance() {
        var image = feed.image();
        return InternalTopicRules.topics(image).stream()
                .anyMatch(topic -> InternalTopicRules.nextChange(image, topic, cluster.metadata.newRequest())
                        .isPresent());
    }

    /// The rebalancer proposes reassignments only to replace offline replicas.
    private CompletableFuture<Submission> submitBalancing(byte[] command) {
        if (decode(command) instanceof MetadataCommand.AlterReassignments healing) {
            cluster.world.tookEffect(Operation.BALANCING);
            cluster.world.count(healing.onlySettled() ? "healing replaces replicas" : "healing redirects moves");
            for (var move : healing.moves()) {
                var partition = feed.image().partition(move.partition()).orElseThrow();
                var former = partition.reassignment().map(Reassignment::target).orElse(partition.replicas());
                var target = move.target().orElseThrow();
                ClusterOracle.check(
                        partition.leader().isPresent()
                                && target.size() == former.size()
                                && former.stream()
                                        .filter(partition.inSyncReplicas()::contains)
                                        .allMatch(target::contains),
                        "balance: healing moves %s to %s",
                        partition,
                        target);
            }
        }
        return submit(command);
    }

    private CompletableFuture<Submission> submit(byte[] command) {
        var answer = new CompletableFuture<Submission>();
        cluster.metadata.propose(decode(command), outcome -> spawn(() -> answer.complete(submission(outcome))));
        return answer;
    }

    static MetadataCommand decode(byte[] command) {
        try {
            return CommandCodec.decode(ByteBuffer.wrap(command));
        } catch (MalformedRecordException e) {
            throw new ClusterOracle.Violation("the controller cannot read its own command: " + e);
        }
    }

    private static Submission submission(SimMetadata.Outcome outcome) {
        return switch (outcome) {
            case SimMetadata.Outcome.Answered(var reply, var _) -> new Submission.Answered(reply);
            case SimMetadata.Outcome.Failed(var notApplied) ->
                notApplied ? new Submission.NotAppended("lost") : new Submission.Unknown("no answer");
        };
    }
}
