package io.weirlog.bench;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.balance.BalancePlan;
import io.weirlog.metadata.balance.BalancePlan.Outcome;
import io.weirlog.metadata.balance.BalancePlan.Share;
import io.weirlog.metadata.balance.BalancePlanner;
import io.weirlog.metadata.balance.ClusterLoad;
import io.weirlog.metadata.balance.ClusterLoad.Role;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.image.RebalanceImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/// Measures the planner of rebalances: 200 brokers in three racks, and 200,000 partitions with three replicas.
public final class BalanceBench {
    private static final int BROKERS = 200;
    private static final int RACKS = 3;
    private static final int TOPICS = 2_000;
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final double TOLERANCE = 0.05;

    /// @param filled the number of brokers that initially have replicas
    /// @param staying the number of brokers that remain
    /// @param tilt above 1, brokers with low ids have more replicas
    private record Case(String name, int filled, int staying, double tilt) {}

    private BalanceBench() {}

    public static void main(String[] arguments) {
        System.out.println(
                "case        seconds    moves   spread of: bytes  replicas  leaders  traffic   TiB copied  of the least");
        for (var one : List.of(
                new Case("50 added", 150, BROKERS, 1),
                new Case("3 added", 197, BROKERS, 1),
                new Case("20 removed", BROKERS, 180, 1),
                new Case("lopsided", BROKERS, BROKERS, 1.5),
                new Case("random", BROKERS, BROKERS, 1))) {
            measure(one);
        }
    }

    private static void measure(Case one) {
        var load = cluster(one);
        long begunNanos = System.nanoTime();
        var plan = (BalancePlan.Planned) BalancePlanner.plan(load);
        double seconds = (System.nanoTime() - begunNanos) / 1e9;
        double copiedBytes = (double) RebalanceImage.Work.of(plan.moves()).bytes();
        System.out.printf(
                Locale.ROOT,
                "%-11s %7.1f %8d %9.1f%% -> %3.1f%% %8.1f%% %7.1f%% %7.1f%% %12.2f %13.2f%n",
                one.name(),
                seconds,
                plan.moves().size(),
                100 * plan.spread(Outcome::before, Share::sizeBytes),
                100 * plan.spread(Outcome::after, Share::sizeBytes),
                100 * plan.spread(Outcome::after, Share::replicas),
                100 * plan.spread(Outcome::after, Share::leaders),
                100 * plan.spread(Outcome::after, Share::trafficBytesPerSecond),
                copiedBytes / (1L << 40),
                copiedBytes / leastBytes(plan.brokers(), one.staying()));
    }

    /// Returns a lower bound for any plan that brings the bytes within the tolerance: what must leave the brokers above
    /// it, or what must reach those below it. It ignores racks, counts and traffic, and lets replicas be split.
    private static double leastBytes(List<Outcome> brokers, int staying) {
        double mean = (double) brokers.stream()
                        .mapToLong(broker -> broker.before().sizeBytes())
                        .sum()
                / staying;
        double surplus = 0;
        double deficit = 0;
        for (var broker : brokers) {
            double share = broker.role() == Role.LEAVING ? 0 : mean;
            surplus += Math.max(0, broker.before().sizeBytes() - share * (1 + TOLERANCE));
            deficit += Math.max(0, share * (1 - TOLERANCE) - broker.before().sizeBytes());
        }
        return Math.max(surplus, deficit);
    }

    /// Sizes are log-normal, between topics and within each. Traffic is the size divided by a topic's random retention.
    private static ClusterLoad cluster(Case one) {
        var random = new Random(1);
        var disks = List.of(new Survey.Disk("/data", 64L << 40, 48L << 40, false, false, false));
        var brokers = IntStream.range(0, BROKERS)
                .mapToObj(id -> new ClusterLoad.Broker(
                        new BrokerId(id),
                        Optional.of("rack-" + id % RACKS),
                        id < one.staying() ? Role.OPEN : Role.LEAVING,
                        disks,
                        Map.of()))
                .toList();
        var partitions = new ArrayList<ClusterLoad.Partition>();
        for (int topic = 0; topic < TOPICS; topic++) {
            var id = new TopicId(new UUID(1, topic));
            var name = "topic-" + topic;
            double medianBytes = 100e6 * Math.exp(1.8 * random.nextGaussian());
            double retentionSeconds = 86_400 * Math.exp(random.nextGaussian());
            int readers = random.nextInt(4);
            for (int partition = 0; partition < PARTITIONS_PER_TOPIC; partition++) {
                var replicas = new ArrayList<BrokerId>();
                for (int rack = 0; rack < RACKS; rack++) {
                    int inRack = (int)
                            (Math.pow(random.nextDouble(), one.tilt()) * Math.ceilDiv(one.filled() - rack, RACKS));
                    replicas.add(brokers.get(rack + RACKS * inRack).id());
                }
                Collections.shuffle(replicas, random);
                long bytes = (long) (medianBytes * Math.exp(0.7 * random.nextGaussian()));
                long written = (long) (bytes / retentionSeconds);
                partitions.add(new ClusterLoad.Partition(
                        new TopicPartition(id, partition),
                        name,
                        List.copyOf(replicas),
                        replicas.getFirst(),
                        bytes,
                        new Survey.Traffic(written, readers * written),
                        true));
            }
        }
        return new ClusterLoad(brokers, partitions, 80);
    }
}
