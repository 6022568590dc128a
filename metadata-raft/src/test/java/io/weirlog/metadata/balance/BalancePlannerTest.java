package io.weirlog.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.balance.BalancePlan.Planned;
import io.weirlog.metadata.balance.ClusterLoad.Broker;
import io.weirlog.metadata.balance.ClusterLoad.Partition;
import io.weirlog.metadata.balance.ClusterLoad.Role;
import io.weirlog.metadata.image.RebalanceImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The model applies a plan to plain lists, and counts.
///
/// The long run is `-Dweirlog.balance.seeds=1500`.
class BalancePlannerTest {
    private static final int SEEDS = Integer.getInteger("weirlog.balance.seeds", 60);
    /// Exactly 5 % counts as even, whatever the rounding.
    private static final double TOLERANCE = 0.05 + 1e-9;
    private static final long GIB = 1L << 30;
    private static final long ROOMY = 1L << 50;
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

    @Test
    void aPlanEmptiesABrokersExcessIntoTheSlotsOfOthers() {
        var slots = List.of(-16, 2, 100);
        var brokers = IntStream.range(0, 3)
                .mapToObj(id -> broker(id, "", Role.OPEN, ROOMY))
                .map(one -> new Broker(
                        one.id(),
                        one.rack(),
                        one.role(),
                        one.disks(),
                        Map.of(),
                        slots.get(one.id().value())))
                .toList();
        var partitions = IntStream.range(0, 18)
                .mapToObj(id -> partition(id, List.of(new BrokerId(0)), GIB, 0, true))
                .toList();
        var plan = (Planned) BalancePlanner.plan(new ClusterLoad(brokers, partitions, 100));
        assertEquals(
                Map.of(new BrokerId(1), 2L, new BrokerId(2), 14L),
                plan.moves().stream()
                        .collect(Collectors.groupingBy(move -> move.to().getFirst(), Collectors.counting())));
    }

    @Test
    void noPlanBreaksARule() {
        int moves = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            int racks = random.nextInt(4);
            var brokers = IntStream.range(0, 3 + random.nextInt(6))
                    .mapToObj(id -> broker(
                            id,
                            racks == 0 ? "" : "rack-" + random.nextInt(racks),
                            random.nextInt(3) > 0
                                    ? Role.OPEN
                                    : List.of(Role.values()).get(random.nextInt(4)),
                            random.nextInt(4) > 0 ? ROOMY : random.nextInt(10) * GIB))
                    .toList();
            var partitions = IntStream.range(0, random.nextInt(40))
                    .mapToObj(id -> partition(
                            id,
                            some(random, brokers.size(), 1 + random.nextInt(3)),
                            skewed(random),
                            skewed(random) >> 10,
                            random.nextInt(10) > 0))
                    .toList();
            var load = new ClusterLoad(brokers, partitions, 100);
            var result = BalancePlanner.plan(load);
            assertEquals(result, BalancePlanner.plan(load), "seed " + seed);
            boolean possible = partitions.stream().allMatch(one -> canLeave(load, one));
            if (result instanceof Planned plan) {
                assertTrue(possible, "seed " + seed);
                checkRules(load, plan, "seed " + seed);
                moves += plan.moves().size();
            } else if (brokers.stream()
                    .allMatch(broker -> broker.disks().getFirst().freeBytes() == ROOMY)) {
                assertFalse(possible, "seed " + seed + ": " + result);
            }
        }
        assertTrue(moves > SEEDS);
    }

    /// Tries every set of brokers.
    private static boolean canLeave(ClusterLoad load, Partition partition) {
        var staying = partition.replicas().stream()
                .filter(id -> role(load, id) != Role.LEAVING)
                .toList();
        return !partition.movable()
                || IntStream.range(0, 1 << load.brokers().size())
                        .filter(set ->
                                Integer.bitCount(set) == partition.replicas().size())
                        .mapToObj(set -> BitSet.valueOf(new long[] {set}).stream()
                                .mapToObj(BrokerId::new)
                                .toList())
                        .filter(set ->
                                set.containsAll(staying) && racks(load, set) >= racks(load, partition.replicas()))
                        .anyMatch(set ->
                                set.stream().allMatch(id -> staying.contains(id) || role(load, id) == Role.OPEN));
    }

    private static void checkRules(ClusterLoad load, Planned plan, String seed) {
        var after = applied(load, plan);
        for (var move : plan.moves()) {
            assertTrue(load.partitions().get(move.partition().partition()).movable(), seed);
            assertEquals(move.from().size(), new HashSet<>(move.to()).size(), seed);
            assertTrue(racks(load, move.to()) >= racks(load, move.from()), seed);
            assertTrue(move.adding().stream().allMatch(id -> role(load, id) == Role.OPEN), seed);
        }
        for (var broker : load.brokers()) {
            var id = broker.id();
            long arriving = plan.moves().stream()
                    .filter(move -> move.adding().contains(id))
                    .mapToLong(move -> move.sizeBytes())
                    .sum();
            assertTrue(arriving <= broker.disks().getFirst().freeBytes(), seed);
            assertEquals(
                    held(after, id, Partition::sizeBytes),
                    plan.brokers().get(id.value()).after().sizeBytes(),
                    seed);
            switch (broker.role()) {
                case LEAVING -> assertEquals(0, held(after, id, one -> one.movable() ? 1 : 0), seed);
                case CLOSED, AWAY -> assertEquals(held(load, id, _ -> 1), held(after, id, _ -> 1), seed);
                case OPEN -> {}
            }
        }
    }

    @Test
    void addedBrokersGetTheirShareWithFewBytesAndTheNextPlanIsEmpty() {
        for (int seed = 0; seed < SEEDS / 6; seed++) {
            var random = new Random(seed);
            int filled = 3 + random.nextInt(3);
            var partitions = IntStream.range(0, 200)
                    .mapToObj(id -> partition(id, some(random, filled, 3), skewed(random), 0, true))
                    .toList();
            var load = new ClusterLoad(open(filled + 1 + random.nextInt(3)), partitions, 100);
            var plan = planned(load);
            var after = applied(load, plan);
            int count = load.brokers().size();
            double mean =
                    3.0 * partitions.stream().mapToLong(Partition::sizeBytes).sum() / count;
            double missing = 0;
            for (var broker : load.brokers()) {
                var id = broker.id();
                assertEquals(1, held(after, id, Partition::sizeBytes) / mean, TOLERANCE, "seed " + seed);
                assertEquals(1, held(after, id, _ -> 1) * count / 600.0, TOLERANCE, "seed " + seed);
                assertEquals(
                        1,
                        held(after, id, one -> one.leader().equals(id) ? 1 : 0) * count / 200.0,
                        TOLERANCE,
                        "seed " + seed);
                missing += Math.max(0, mean - held(load, id, Partition::sizeBytes));
            }
            assertTrue(RebalanceImage.Work.of(plan.moves()).bytes() <= 1.2 * missing, "seed " + seed);
            assertEquals(List.of(), planned(after).moves(), "seed " + seed);
        }
    }

    @Test
    void busyPartitionsChangePlacesWithIdleOnesOfTheSameSize() {
        var partitions = IntStream.range(0, 8)
                .mapToObj(id -> partition(id, ids(id / 4), GIB, id < 4 ? GIB : 0, true))
                .toList();
        var load = new ClusterLoad(open(2), partitions, 100);
        var after = applied(load, planned(load));
        assertEquals(2 * GIB, held(after, new BrokerId(0), one -> one.traffic().written()));
        assertEquals(4 * GIB, held(after, new BrokerId(0), Partition::sizeBytes));
    }

    @Test
    void aGiantPartitionIsNotPassedAround() {
        assertTrue(planned(new ClusterLoad(open(3), List.of(partition(0, ids(0), GIB, GIB, true)), 100))
                .moves()
                .isEmpty());
    }

    @Test
    void anImpossibleRemovalIsRefusedWithItsReason() {
        Map.of(
                        "too few brokers", broker(2, "a", Role.CLOSED, ROOMY),
                        "too few racks", broker(2, "b", Role.OPEN, ROOMY),
                        "the disks cannot hold", broker(2, "a", Role.OPEN, GIB - 1))
                .forEach((reason, third) -> {
                    var brokers = List.of(broker(0, "a", Role.LEAVING, ROOMY), broker(1, "b", Role.OPEN, ROOMY), third);
                    var plan = BalancePlanner.plan(
                            new ClusterLoad(brokers, List.of(partition(0, ids(0, 1), GIB, 0, true)), 100));
                    var message =
                            assertInstanceOf(BalancePlan.Refused.class, plan).message();
                    assertTrue(message.startsWith(reason) && message.contains("t-0"), message);
                });
    }

    @Test
    void anOverfullBrokerGivesAwayItsExcess() {
        var full = new Broker(
                new BrokerId(0),
                Optional.empty(),
                Role.OPEN,
                List.of(disk("a", 100, 10, false)),
                Map.of(),
                Integer.MAX_VALUE);
        var partitions = IntStream.range(0, 60)
                .mapToObj(id -> partition(id, ids(id % 2), 3 * GIB, 0, true))
                .toList();
        var load = new ClusterLoad(List.of(full, broker(1, "", Role.OPEN, ROOMY)), partitions, 80);
        assertEquals(78 * GIB, held(applied(load, planned(load)), full.id(), Partition::sizeBytes));
    }

    @Test
    void disksFillInProportionToTheirSizeUnlessCordoned() {
        var partitions = IntStream.range(0, 12)
                .mapToObj(id -> partition(id, ids(0), GIB, 0, true))
                .toList();
        var replicas = partitions.stream().collect(Collectors.toMap(Partition::id, _ -> new Survey.Replica(GIB, "a")));
        var disks = List.of(disk("a", 100, 88, false), disk("b", 200, 200, false), disk("c", 900, 900, true));
        var broker = new Broker(new BrokerId(0), Optional.empty(), Role.OPEN, disks, replicas, Integer.MAX_VALUE);
        var moves = planned(new ClusterLoad(List.of(broker), partitions, 80)).diskMoves();
        assertEquals(
                Collections.nCopies(8, "b"),
                moves.stream().map(BalancePlan.DiskMove::to).toList());
    }

    private static Planned planned(ClusterLoad load) {
        return assertInstanceOf(Planned.class, BalancePlanner.plan(load));
    }

    private static ClusterLoad applied(ClusterLoad load, Planned plan) {
        var partitions = new ArrayList<>(load.partitions());
        for (var move : plan.moves()) {
            int id = move.partition().partition();
            var old = partitions.get(id);
            assertEquals(old.replicas(), move.from());
            partitions.set(
                    id, partition(id, move.to(), old.sizeBytes(), old.traffic().written(), true));
        }
        return new ClusterLoad(load.brokers(), partitions, load.diskPercent());
    }

    private static long held(ClusterLoad load, BrokerId broker, ToLongFunction<Partition> value) {
        return load.partitions().stream()
                .filter(one -> one.replicas().contains(broker))
                .mapToLong(value)
                .sum();
    }

    private static long racks(ClusterLoad load, List<BrokerId> brokers) {
        return brokers.stream()
                .map(id -> load.brokers().get(id.value()).rack().orElse("of " + id))
                .distinct()
                .count();
    }

    private static Role role(ClusterLoad load, BrokerId id) {
        return load.brokers().get(id.value()).role();
    }

    private static long skewed(Random random) {
        return (long) (GIB * Math.exp(random.nextGaussian()));
    }

    private static List<BrokerId> some(Random random, int brokers, int count) {
        return ids(random.ints(0, brokers).distinct().limit(count).toArray());
    }

    private static List<BrokerId> ids(int... ids) {
        return IntStream.of(ids).mapToObj(BrokerId::new).toList();
    }

    private static List<Broker> open(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> broker(id, "", Role.OPEN, ROOMY))
                .toList();
    }

    private static Survey.Disk disk(String path, int totalGib, int freeGib, boolean cordoned) {
        return new Survey.Disk(path, totalGib * GIB, freeGib * GIB, cordoned, false, false);
    }

    private static Broker broker(int id, String rack, Role role, long freeBytes) {
        var disks = List.of(new Survey.Disk("a", ROOMY, freeBytes, false, false, false));
        return new Broker(
                new BrokerId(id),
                Optional.of(rack).filter(name -> !name.isEmpty()),
                role,
                disks,
                Map.of(),
                Integer.MAX_VALUE);
    }

    private static Partition partition(int id, List<BrokerId> replicas, long bytes, long written, boolean movable) {
        return new Partition(
                new TopicPartition(TOPIC, id),
                "t",
                replicas,
                replicas.getFirst(),
                bytes,
                new Survey.Traffic(written, 0),
                movable);
    }
}
