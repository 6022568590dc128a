package io.weirlog.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.RebalanceImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The real metadata machine and a [BalanceMachine], with brokers that only pretend to copy.
final class ModelCluster {
    static final int PARTITIONS = 30;
    static final long REPLICA_BYTES = 1L << 30;
    static final long RATE = 64L << 20;
    static final int DEAD_SECONDS = 20;

    final List<String> warnings = new ArrayList<>();
    /// Of each broker's disk, in replicas; 1,000 by default.
    final Map<Integer, Integer> capacities = new HashMap<>();

    /// The brokers that answer no survey.
    final List<Integer> silent = new ArrayList<>();

    /// The replicas whose logs are closed, as on a full or failed disk.
    final Set<ReplicaId> closed = new HashSet<>();
    /// The replicas that are online, but never catch up.
    final Set<ReplicaId> lagging = new HashSet<>();
    /// The brokers whose disk hangs.
    final Set<Integer> late = new HashSet<>();
    /// The brokers whose replicas all wait for a repair.
    final Set<Integer> damaged = new HashSet<>();

    final List<ReplicaMove> healed = new ArrayList<>();

    long roundMillis = 1_000;
    boolean auto;
    int copyPercent = 100;
    int lossPercent;
    Survey.Traffic trafficPerReplica = Survey.Traffic.NONE;
    OptionalLong latencyMicros = OptionalLong.empty();

    private final Random random;
    private MetadataState state = MetadataState.EMPTY;
    private BalanceMachine machine = new BalanceMachine();
    private long nowMillis;

    /// Brokers count from 1.
    ModelCluster(long seed, int filled, int empty) {
        random = new Random(seed);
        IntStream.rangeClosed(1, filled).forEach(id -> apply(Commands.register(id)));
        apply(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), FeatureRange.FLOOR));
        apply(Commands.create("t", PARTITIONS, 3, Map.of("min.insync.replicas", "2")));
        IntStream.rangeClosed(filled + 1, filled + empty).forEach(id -> apply(Commands.register(id)));
    }

    MetadataReply apply(MetadataCommand command) {
        var applied = MetadataMachine.apply(state, state.index() + 1, command);
        state = applied.state();
        return applied.reply();
    }

    MetadataReply request(RebalanceRequest request) {
        try {
            var command = new MetadataCommand.AlterRebalance(Commands.request(), request);
            assertEquals(command, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
            return applyKeepingInSync(command);
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    private MetadataReply applyKeepingInSync(MetadataCommand command) {
        var before = partitions();
        var reply = apply(command);
        for (var old : before) {
            var now = partitions().get(old.partition());
            int inSync = Math.min(3, old.inSyncReplicas().size());
            assertTrue(
                    now.inSyncReplicas().size() >= inSync
                            && now.settledReplicas().size() == 3,
                    () -> old + " became " + now);
        }
        return reply;
    }

    MetadataReply start(int... removed) {
        return request(new RebalanceRequest.Start(new RebalanceImage.Goal(
                IntStream.of(removed).mapToObj(BrokerId::new).toList(), "", 0, latencyMicros)));
    }

    void setAlive(int id, boolean alive) {
        var epoch = broker(new BrokerId(id)).epoch();
        apply(alive ? Commands.unfence(id, epoch) : Commands.fence(id, epoch));
    }

    void restartController() throws MalformedRecordException {
        var before = state.rebalance();
        state = SnapshotCodec.decode(SnapshotCodec.encode(state));
        assertEquals(before, state.rebalance());
        machine = new BalanceMachine();
    }

    void run(int rounds) {
        var settings = new BalanceSettings(auto, DEAD_SECONDS * 1_000L, 80);
        for (int round = 0; round < rounds; round++) {
            nowMillis += roundMillis;
            partitions().forEach(this::catchUp);
            var survey = machine.needsSurvey(image(), settings, nowMillis)
                    ? survey(id -> machine.needsDetails(image(), id))
                    : Survey.NONE;
            for (var effect : machine.step(new BalanceMachine.Input(image(), survey, settings, nowMillis, 0))) {
                if (effect instanceof BalanceMachine.Effect.Propose(var request)
                        && random.nextInt(100) >= lossPercent) {
                    assertInstanceOf(MetadataReply.Done.class, request(request));
                } else if (effect instanceof BalanceMachine.Effect.Heal(var replacements)
                        && random.nextInt(100) >= lossPercent) {
                    replacements.command(image(), Commands.request()).ifPresent(this::heal);
                } else if (effect instanceof BalanceMachine.Effect.Warn(var message)) {
                    warnings.add(message);
                }
            }
        }
    }

    /// The metadata must accept each replacement, and drop no complete replica before three others are in sync.
    private void heal(MetadataCommand.AlterReassignments command) {
        var before = image();
        applyKeepingInSync(command);
        healed.addAll(command.moves());
        for (var move : command.moves()) {
            var old = before.partition(move.partition()).orElseThrow();
            var now = image().partition(move.partition()).orElseThrow();
            assertEquals(
                    move.target().orElseThrow(),
                    now.reassignment().map(Reassignment::target).orElse(now.replicas()));
            assertTrue(old.leader().isPresent());
            assertTrue(
                    now.inSyncReplicas().size() >= 3
                            || (now.replicas().containsAll(old.inSyncReplicas())
                                    && now.replicas().containsAll(old.eligibleLeaderReplicas())),
                    () -> old + " became " + now);
        }
    }

    /// Takes the broker's replicas out of the in-sync sets, while the broker stays in service.
    List<ReplicaId> dropOut(int id) {
        setAlive(id, false);
        setAlive(id, true);
        return ReplicaId.outOfSync(image())
                .filter(replica -> replica.broker().value() == id)
                .toList();
    }

    HealPlan healPlan() {
        return HealPlan.of(
                image(), survey(_ -> true), ReplicaId.outOfSync(image()).toList(), 80);
    }

    RebalanceImage finish() {
        for (int second = 0; state.rebalance().isEmpty() || rebalance().isActive(); second++) {
            assertTrue(second < 500, () -> "no end: " + state.rebalance());
            run(1);
        }
        return rebalance();
    }

    private void catchUp(PartitionImage partition) {
        var live = partition.replicas().stream()
                .filter(id -> !broker(id).fenced())
                .filter(id -> partition.inSyncReplicas().contains(id)
                        || (copies(new ReplicaId(id(partition), id)) && random.nextInt(100) < copyPercent))
                .map(id -> new IsrChange.Member(id, broker(id).epoch()))
                .toList();
        if (partition.leader().isPresent()
                && live.size() > partition.inSyncReplicas().size()) {
            var leader = broker(partition.leader().get());
            var change = new IsrChange(id(partition), partition.leaderEpoch(), partition.partitionEpoch(), live);
            applyKeepingInSync(
                    new MetadataCommand.AlterIsr(Commands.request(), leader.id(), leader.epoch(), List.of(change)));
        }
    }

    private boolean copies(ReplicaId replica) {
        return !closed.contains(replica) && !lagging.contains(replica);
    }

    private Survey survey(Predicate<BrokerId> detailed) {
        var reports = new HashMap<BrokerId, Survey.Report>();
        for (var broker : image().brokers()) {
            var replicas = partitions().stream()
                    .filter(partition -> partition.replicas().contains(broker.id()))
                    .filter(partition -> !closed.contains(new ReplicaId(id(partition), broker.id())))
                    .collect(Collectors.toMap(
                            this::id,
                            partition -> new Survey.Replica(
                                    partition.inSyncReplicas().contains(broker.id()) ? REPLICA_BYTES : 0, "a")));
            long used = replicas.values().stream()
                    .mapToLong(Survey.Replica::sizeBytes)
                    .sum();
            long total = capacities.getOrDefault(broker.id().value(), 1_000) * REPLICA_BYTES;
            if (!broker.fenced() && !silent.contains(broker.id().value())) {
                reports.put(
                        broker.id(),
                        new Survey.Report(
                                List.of(new Survey.Disk(
                                        "a",
                                        total,
                                        total - used,
                                        false,
                                        false,
                                        late.contains(broker.id().value()))),
                                detailed.test(broker.id()) ? replicas : Map.of(),
                                replicas.keySet().stream().collect(Collectors.toMap(id -> id, _ -> trafficPerReplica)),
                                latencyMicros,
                                latencyMicros,
                                OptionalLong.of(RATE),
                                damaged.contains(broker.id().value()) ? replicas.keySet() : Set.of()));
            }
        }
        return new Survey(reports);
    }

    MetadataImage image() {
        return MetadataImage.of(state);
    }

    RebalanceImage rebalance() {
        return state.rebalance().orElseThrow();
    }

    List<Integer> replicas() {
        return state.brokers().keySet().stream().map(state::replicaCount).toList();
    }

    List<Integer> leaders() {
        return perBroker(partitions().stream()
                .flatMap(partition -> partition.leader().stream())
                .toList());
    }

    List<Integer> inSync() {
        return perBroker(partitions().stream()
                .flatMap(partition -> partition.inSyncReplicas().stream())
                .toList());
    }

    private List<Integer> perBroker(List<BrokerId> ids) {
        return state.brokers().keySet().stream()
                .map(id -> Collections.frequency(ids, id))
                .toList();
    }

    List<PartitionImage> partitions() {
        return image().topic("t").orElseThrow().partitions();
    }

    TopicPartition id(PartitionImage partition) {
        return new TopicPartition(image().topic("t").orElseThrow().id(), partition.partition());
    }

    private BrokerImage broker(BrokerId id) {
        return image().broker(id).orElseThrow();
    }
}
