package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.grpc.MethodDescriptor;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A cluster after a [SimDisaster], with an operator who uses its public services.
final class SimSite {
    private static final long PATIENCE_MICROS = 60_000_000;
    private static final long CALL_MICROS = 10_000_000;

    final ClusterSim cluster;
    final SimCaller caller;
    final SimStore store;
    private final SimArchive archive;
    private final Random random;
    private Object lastProblem = "no call has failed";
    private boolean hasEnded;

    /// The metadata and all disks of a cluster at one moment.
    record Copy(String history, MetadataState state, List<SimNode.Copy> nodes) {
        static Copy of(ClusterSim cluster) {
            return new Copy(
                    cluster.isFirst() ? "first/" : cluster.name,
                    cluster.metadata.latest(),
                    cluster.nodes().stream().map(SimNode::copy).toList());
        }

        String backup() {
            return MetadataImage.of(state).archivePrefix().orElseThrow();
        }
    }

    SimSite(ClusterSim cluster) {
        this.cluster = cluster;
        this.archive = cluster.archive.orElseThrow();
        this.store = archive.store;
        this.random = cluster.world.random(cluster.name);
        this.caller = new SimCaller(cluster, random, CALL_MICROS);
    }

    void startEmpty() {
        new SimSetUp(cluster).registerBrokers();
        start();
        await("claim a folder", () -> image().archivePrefix().isPresent() && isInService());
        // The default number of partitions would double the cost of a run.
        new SimInternalTopic(cluster, InternalTopics.OFFSETS, SimGroups.TOPIC)
                .create(1, cluster.plan.nodes(), Map.of(TopicConfigs.MIN_INSYNC_REPLICAS, "1"));
    }

    void startFrom(Copy copy) {
        cluster.metadata.beginWith(copy.state());
        cluster.nodes().forEach(node -> node.beginWith(copy.nodes().get(node.number() - 1)));
        start();
    }

    private void start() {
        cluster.metadata.setUp(
                new MetadataCommand.AlterHistory(cluster.metadata.newRequest(), new HistoryRequest.BeginEra()));
        store.living.add(cluster.name, cluster.metadata.latest());
        cluster.setCalm(true);
        cluster.nodes().forEach(SimNode::start);
        cluster.controller.start();
    }

    private boolean isInService() {
        return cluster.nodes().stream()
                .allMatch(node ->
                        node.life().filter(new SimRest(cluster)::isInService).isPresent());
    }

    /// Lets the faults of the run strike the brokers and the store for up to a second.
    void disturb() {
        if (cluster.isCalm()) {
            cluster.setCalm(false);
            cluster.world.after(random.nextInt(100_000), cluster.faults::next);
            archive.troubleStore();
            cluster.world.after(random.nextInt(1_000_000), this::calm);
        }
    }

    /// Ends the faults, and waits for all brokers.
    void settle() {
        calm();
        await("come into service", this::isInService);
    }

    private void calm() {
        if (!hasEnded) {
            cluster.setCalm(true);
            cluster.faults.calm();
            store.calm();
        }
    }

    /// All machines lose power.
    Copy end() {
        calm();
        hasEnded = true;
        cluster.controller.tasks.end();
        cluster.nodes().forEach(node -> node.stayAway(true));
        cluster.nodes().forEach(SimNode::crash);
        return Copy.of(cluster);
    }

    MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    String folder() {
        return image().archivePrefix().orElseThrow();
    }

    /// Returns whether each replica of a topic is in service, with a log that meets the condition.
    boolean allLogs(String topic, BiPredicate<SimReplica, PartitionLog> condition) {
        return SimReplica.of(cluster, List.of(topic(topic))).stream()
                .allMatch(replica -> replica.log()
                        .filter(log -> condition.test(replica, log))
                        .isPresent());
    }

    void alter(String topic, String key, Object value) {
        insist(
                AdminServiceGrpc.getAlterTopicMethod(),
                AlterTopicRequest.newBuilder()
                        .setName(topic)
                        .putSetConfigs(key, value.toString())
                        .build());
    }

    TopicImage topic(String name) {
        return image().topic(name).orElseThrow();
    }

    /// Keeps a problem for the message of a run that fails.
    void note(Object problem) {
        lastProblem = problem;
    }

    <Q, R> Optional<R> call(MethodDescriptor<Q, R> method, Q request) {
        return caller.call(method, request, problem -> note(problem.getMessage()));
    }

    /// Repeats a call until it succeeds.
    <Q, R> R insist(MethodDescriptor<Q, R> method, Q request) {
        return repeat("answer " + method.getBareMethodName(), () -> call(method, request));
    }

    void await(String goal, BooleanSupplier isReached) {
        repeat(goal, () -> Optional.of(goal).filter(_ -> isReached.getAsBoolean()));
    }

    /// Repeats an attempt until it has a result. The run fails if that takes a minute.
    <T> T repeat(String goal, Supplier<Optional<T>> attempt) {
        var world = cluster.world;
        world.say(() -> "operator: " + cluster.name + " is to " + goal);
        var untilMicros = world.nowMicros() + PATIENCE_MICROS;
        var result = attempt.get();
        while (result.isEmpty()) {
            check(world.nowMicros() < untilMicros, "liveness: %s does not %s: %s", cluster.name, goal, lastProblem);
            caller.pause(150_000);
            result = attempt.get();
        }
        return result.get();
    }
}
