package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitProducerResponse;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Clients that know only the gRPC contract and call any broker: idempotent writers, and the members of a group.
///
/// Each partition has one writer, which numbers its records from 0 and repeats a batch until it is acknowledged. So
/// every
/// record is stored once exactly if its number is its offset.
final class SimServiceClients implements Activity {
    static final String TOPIC_NAME = "served";

    private static final TopicId TOPIC = new TopicId(new UUID(7, 1));
    private static final int MEMBERS = 2;
    private static final Set<ErrorReason> SEQUENCE_REFUSALS = EnumSet.of(
            ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
            ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER,
            ErrorReason.ERROR_REASON_PRODUCER_FENCED);

    private final ClusterSim cluster;
    private final SimCaller caller;
    private final SimInternalTopic offsets;
    private final List<Progress> partitions = List.of(new Progress(), new Progress());
    private boolean stopped;

    /// Counts the records of a partition that have reached each stage.
    static final class Progress {
        int sent;
        int acknowledged;
        long handled;
        long committed;

        @Override
        public String toString() {
            return "%s sent, %s acknowledged, %s handled, %s committed"
                    .formatted(sent, acknowledged, handled, committed);
        }
    }

    SimServiceClients(ClusterSim cluster) {
        this.cluster = cluster;
        this.caller = new SimCaller(cluster, cluster.world.random("service clients"));
        this.offsets = new SimInternalTopic(cluster, InternalTopics.OFFSETS, SimGroups.TOPIC);
    }

    @Override
    public void setUp() {
        if (image().topic(offsets.name()).isEmpty()) {
            offsets.create();
        }
        var plan = cluster.plan;
        var configs = new HashMap<>(plan.storageConfigs(plan.inSyncMin()));
        configs.put(TopicConfigs.SEGMENT_INDEX_BYTES, "400");
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        cluster.metadata.setUp(new MetadataCommand.CreateTopic(
                cluster.metadata.newRequest(), TOPIC_NAME, TOPIC, partitions.size(), plan.replicas(), configs));
    }

    @Override
    public void start() {
        IntStream.range(0, partitions.size()).forEach(partition -> cluster.clients.spawn(() -> write(partition)));
        for (var i = 0; i < MEMBERS; i++) {
            cluster.clients.spawn(() -> new SimGroupMember(caller, partitions).readUntil(this::isDone));
        }
    }

    private void write(int partition) {
        var progress = partitions.get(partition);
        var producer = Optional.<InitProducerResponse>empty();
        for (; !isDone(); caller.pause(300_000)) {
            if (progress.acknowledged == progress.sent) {
                if (stopped) {
                    return;
                }
                progress.sent += 1 + caller.random().nextInt(3);
            }
            producer = producer.or(() ->
                    caller.call(ProducerServiceGrpc.getInitProducerMethod(), InitProducerRequest.getDefaultInstance()));
            producer.ifPresent(known -> append(known.getProducerId(), partition, progress));
        }
    }

    private void append(long producer, int partition, Progress progress) {
        var request = AppendRequest.newBuilder().setTopic(TOPIC_NAME).setPartition(partition);
        request.getProducerBuilder().setProducerId(producer).setBaseSequence(progress.acknowledged);
        for (var number = progress.acknowledged; number < progress.sent; number++) {
            request.getRecordsBuilder().addRecordsBuilder().setValue(value(partition, number));
        }
        caller.call(ProducerServiceGrpc.getAppendMethod(), request.build(), SimServiceClients::refused)
                .ifPresent(response -> answered(response.getResults(0), progress));
    }

    static ByteString value(int partition, long number) {
        return ByteString.copyFromUtf8(partition + "/" + number);
    }

    private void answered(AppendResult result, Progress progress) {
        if (result.hasFailure()) {
            refused(result.getFailure().getProblem());
            return;
        }
        var appended = result.getAppended();
        ClusterOracle.check(
                appended.getBaseOffset() == progress.acknowledged, "P1: after %s the answer is %s", progress, result);
        cluster.world.count(appended.getRepeated() ? "Append repeated" : "Append acknowledged");
        progress.acknowledged = progress.sent;
    }

    private static void refused(Problem problem) {
        ClusterOracle.check(
                !SEQUENCE_REFUSALS.contains(problem.getReason()), "P1: a right sequence is refused: %s", problem);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    private MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    private boolean isLost() {
        return Stream.of(TOPIC_NAME, offsets.name())
                .flatMap(name -> image().topic(name).orElseThrow().partitions().stream())
                .anyMatch(cluster::isLeftWithoutReplicas);
    }

    private boolean isDone() {
        return stopped
                && (isLost()
                        || partitions.stream()
                                .allMatch(each -> each.acknowledged == each.sent && each.committed == each.sent));
    }

    @Override
    public Optional<String> unrest() {
        return isDone()
                ? offsets.unrest().or(new SimInternalTopic(cluster, TOPIC_NAME, TOPIC)::unrest)
                : Optional.of("the clients of " + TOPIC_NAME + " are at " + partitions);
    }

    @Override
    public void check() {
        for (var replica : SimReplica.all(cluster)) {
            if (replica.id().topicId().equals(TOPIC) && !isLost()) {
                var end = replica.log().orElseThrow().logEndOffset();
                var progress = partitions.get(replica.id().partition());
                ClusterOracle.check(end.value() == progress.sent, "P1: %s ends at %s after %s", replica, end, progress);
            }
        }
    }
}
