package io.weirlog.server.scale;

import io.weirlog.common.BrokerId;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.FeedReader;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.SomeBrokers;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.partition.TopicSettings;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The case `large_cluster` of `bench/scale`: what changes cost in a cluster that no single machine can run. It
/// lives here because it needs the classes of a node, and none of Kafka's.
public final class LargeCluster {
    static final String BROKER_LOSS = "a lost broker";
    static final String ZONE_LOSS = "a lost zone";
    static final String CREATION = "a new topic";
    static final String ALL = ": ms in all";
    static final String EVENTS = ": events";
    static final String GROUPS_REFUSED = "groups that were refused";

    private static final String IMAGE_HEAP = "live MiB: the image";
    private static final String REPLICAS_HEAP = "live MiB: a broker's empty replicas";
    private static final String GROUPS_HEAP = "live MiB: the fullest broker's groups";
    private static final String HEAP = "live MiB: these three together";
    private static final Size FULL = new Size(100, 200_000, 10_000, 1);
    private static final int TENTH = 10;
    private static final int BROKER_LOSS_MILLIS_GOAL = 500;
    private static final int ZONE_LOSS_MILLIS_GOAL = 1_500;
    private static final long OPEN_MILLIS_MAX = 120_000;
    private static final String COUNTED = """
            Times are the processor time of the threads that do the work: the median of the rounds (and the highest).
            The sum counts one controller's watch over the heartbeats, its decision and encoding, gRPC's serialization
            for every broker that is left, and one broker's decoding, its new image, and handing the new roles to its
            replicas. The whole process also has the collector, the compiler and the replicas' own threads, until they
            have taken their roles. Both omit Raft, sockets, TLS and the other listeners of the metadata. The zone is
            lost after the broker, which is in another zone.
            """;

    private final Size size;
    private final Costs costs = new Costs();
    private final MetadataState first;

    /// @param brokers at least six
    /// @param disks the data directories of each broker, as far as the metadata show them
    record Size(int brokers, int partitions, int groups, int disks) {}

    /// The feed, and the one broker that follows it in full.
    private record Round(Followers followers, ReplicaManager replicas, BrokerMetadataPublisher broker) {}

    LargeCluster(Size size) {
        this.size = size;
        this.first = Commands.cluster(size.brokers(), size.partitions(), size.disks());
    }

    /// The arguments are the number of rounds, and a divisor of the partitions and groups.
    public static void main(String[] arguments) throws Exception {
        int rounds = Integer.parseInt(arguments[0]);
        int divisor = Integer.parseInt(arguments[1]);
        var full = new Size(FULL.brokers(), FULL.partitions() / divisor, FULL.groups() / divisor, 1);
        var tenth = new Size(full.brokers() / TENTH, full.partitions() / TENTH, full.groups() / TENTH, 1);
        // The groups do not depend on the disks.
        var withDisks = new Size(full.brokers(), full.partitions(), 0, 2);
        print(
                new LargeCluster(tenth).measure(rounds),
                new LargeCluster(full).measure(rounds),
                new LargeCluster(withDisks).measure(rounds),
                System.out);
    }

    static void print(Costs tenth, Costs full, Costs withDisks, PrintStream out) {
        out.println(COUNTED);
        out.println("| | a tenth | full size | with two disks each |\n|---|---|---|---|");
        for (var row : full.rows()) {
            out.printf("| %s | %s | %s | %s |%n", row, tenth.cell(row), full.cell(row), withDisks.cell(row));
        }
        out.println();
        Map.of(BROKER_LOSS, BROKER_LOSS_MILLIS_GOAL, ZONE_LOSS, ZONE_LOSS_MILLIS_GOAL).entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(goal -> out.printf(
                        "All brokers learn of %s within %d ms: %s%n",
                        goal.getKey(),
                        goal.getValue(),
                        Math.max(full.median(goal.getKey() + ALL), withDisks.median(goal.getKey() + ALL))
                                        <= goal.getValue()
                                ? "met"
                                : "MISSED"));
        long heapMebibytes = Runtime.getRuntime().maxMemory() >> 20;
        out.printf(
                Locale.ROOT,
                "The groups fit into heaps of %,d MiB: %s%n",
                heapMebibytes,
                full.median(GROUPS_REFUSED) == 0 && full.median(HEAP) < heapMebibytes ? "met" : "MISSED");
    }

    Costs measure(int rounds) throws Exception {
        costs.add("brokers", size.brokers());
        costs.add("partitions", first.topics().partitionCount());
        // The heap is measured before the rounds, whose ending threads may still hold their state.
        heap();
        if (size.groups() > 0) {
            groups(rounds);
        }
        for (int round = 0; round < rounds; round++) {
            changes();
        }
        return costs;
    }

    private void changes() throws Exception {
        try (var followers = new Followers();
                var replicas = replicas()) {
            var start = followers.start(first);
            costs.add("all brokers start: MB of the snapshot", start.bytes() / 1e6);
            costs.add("all brokers start: ms to encode it, and to send it to each", start.serverMillis());
            costs.add("all brokers start: ms for one to decode it", start.readMillis());
            var round = new Round(
                    followers, replicas, open(replicas, start.received().state()));
            var created = change(CREATION, first, _ -> Commands.creation("new"), round);
            var withoutBroker = change(BROKER_LOSS, created, LargeCluster::brokerLoss, round);
            var _ = change(ZONE_LOSS, withoutBroker, LargeCluster::zoneLoss, round);
        }
    }

    private static MetadataCommand brokerLoss(MetadataState state) {
        return Heartbeats.afterLoss(state, broker -> broker.id().equals(new BrokerId(2)));
    }

    private static MetadataCommand zoneLoss(MetadataState state) {
        return Heartbeats.afterLoss(state, broker -> broker.rack().equals(Commands.zoneOf(3)));
    }

    private static ReplicaManager replicas() throws Exception {
        var disk = new FaultyStorage(0);
        var folder = Path.of("/partitions");
        disk.createDirectories(folder);
        return SomeBrokers.partitionsOn(disk, folder);
    }

    private static BrokerMetadataPublisher open(ReplicaManager replicas, MetadataState state)
            throws InterruptedException {
        var broker = new BrokerMetadataPublisher(Followers.OBSERVER, replicas, new TopicSettings(Duration.ofDays(1)));
        // A broker that starts with these topics would miss their logs, and keep its replicas offline.
        broker.onSnapshot(MetadataImage.EMPTY);
        broker.onSnapshot(MetadataImage.of(state));
        awaitRoles(replicas);
        if (!replicas.hosted().ids().stream()
                .allMatch(id -> replicas.hosted().soundLog(id).isPresent())) {
            throw new IllegalStateException("a replica has no log");
        }
        return broker;
    }

    private static void awaitRoles(ReplicaManager replicas) throws InterruptedException {
        if (!replicas.assignments().awaitOpen(replicas.hosted().ids(), OPEN_MILLIS_MAX)) {
            throw new IllegalStateException("the replicas do not take their roles");
        }
    }

    private MetadataState change(
            String name, MetadataState state, Function<MetadataState, MetadataCommand> command, Round round)
            throws Exception {
        var followers = round.followers();
        double processBefore = Costs.processMillis();
        double begin = Costs.ownMillis();
        var applied = Commands.apply(state, command.apply(state));
        double deciding = Costs.ownMillis() - begin;

        followers.lose(applied.state());
        double serverBefore = followers.serverMillis();
        begin = Costs.ownMillis();
        followers.publish(applied);
        double encoding = Costs.ownMillis() - begin;

        var delivery = followers.delivery(serverBefore);
        if (!(delivery.received() instanceof FeedReader.Received.Change change)) {
            throw new IllegalStateException(name + " has arrived as a snapshot");
        }
        begin = Costs.ownMillis();
        round.broker().onEvents(MetadataImage.of(change.state()), change.events());
        double handing = Costs.ownMillis() - begin;
        awaitRoles(round.replicas());
        double process = Costs.processMillis() - processBefore;

        costs.add(name + EVENTS, change.events().size());
        costs.add(name + ": ms to decide", deciding);
        costs.add(name + ": ms to encode", encoding);
        costs.add(name + ": ms to send to all", delivery.serverMillis());
        costs.add(name + ": ms for one to decode and apply", delivery.readMillis());
        costs.add(name + ": ms for it to hand out the roles", handing);
        costs.add(name + ALL, deciding + encoding + delivery.serverMillis() + delivery.readMillis() + handing);
        costs.add(name + ": ms of the whole process", process);
        return applied.state();
    }

    /// Fills the coordinating brokers one after the other, and reports the one with the most groups.
    private void groups(int rounds) {
        var image = MetadataImage.of(first);
        var offsets = OffsetsTopic.in(image).orElseThrow();
        var byBroker = new TreeMap<BrokerId, List<Integer>>();
        for (int group = 0; group < size.groups(); group++) {
            var partition = image.partition(OffsetsTopic.partitionOf(groupId(group), offsets));
            byBroker.computeIfAbsent(partition.orElseThrow().leader().orElseThrow(), _ -> new ArrayList<>())
                    .add(group);
        }
        var fullest = byBroker.entrySet().stream()
                .max(Map.Entry.comparingByValue(Comparator.comparingInt(List::size)))
                .orElseThrow();
        costs.add("groups", size.groups());
        costs.add("brokers that coordinate groups", byBroker.size());
        costs.add("groups of the fullest broker", fullest.getValue().size());
        long refused = 0;
        for (var other : byBroker.entrySet()) {
            if (!other.getKey().equals(fullest.getKey())) {
                refused += fill(new BrokerGroups(other.getKey(), image), other.getValue());
            }
        }
        double filled = fillFullest(fullest.getKey(), fullest.getValue(), refused, rounds);
        double used = filled - Costs.liveMebibytes();
        costs.add(GROUPS_HEAP, used);
        costs.add(HEAP, costs.median(IMAGE_HEAP) + costs.median(REPLICAS_HEAP) + used);
    }

    /// Returns the live heap while the broker has its groups.
    private double fillFullest(BrokerId broker, List<Integer> numbers, long refusedElsewhere, int rounds) {
        var groups = new BrokerGroups(broker, MetadataImage.of(first));
        costs.add(GROUPS_REFUSED, (double) refusedElsewhere + fill(groups, numbers));
        var state = first;
        for (int round = 0; round < rounds; round++) {
            // The cluster may have room for only one more topic.
            state = Commands.apply(state, Commands.creation("new")).state();
            double begin = Costs.ownMillis();
            groups.topicsChanged(MetadataImage.of(state));
            costs.add(CREATION + ": further ms for the fullest broker's groups", Costs.ownMillis() - begin);
            state = Commands.apply(state, Commands.deletion("new")).state();
            groups.topicsChanged(MetadataImage.of(state));
        }
        try {
            return Costs.liveMebibytes();
        } finally {
            Reference.reachabilityFence(groups);
        }
    }

    /// Returns the number of groups that were refused.
    private long fill(BrokerGroups groups, List<Integer> numbers) {
        var offsets = OffsetsTopic.in(MetadataImage.of(first)).orElseThrow();
        int topics = first.topics().byNames().size() - 1;
        return numbers.stream()
                .filter(number -> !groups.add(
                        OffsetsTopic.partitionOf(groupId(number), offsets),
                        groupId(number),
                        Commands.topicName(number % topics)))
                .count();
    }

    private static GroupId groupId(int number) {
        return new GroupId("billing-service-" + number);
    }

    private void heap() throws Exception {
        costs.add("MiB that a node charges for its image", (double) first.heapBytes() / (1 << 20));
        costs.add(IMAGE_HEAP, imageMebibytes(first));
        costs.add(
                IMAGE_HEAP + " after the loss of a zone",
                imageMebibytes(Commands.apply(first, zoneLoss(first)).state()));
        double empty = Costs.liveMebibytes();
        try (var replicas = replicas()) {
            var _ = open(replicas, first);
            costs.add(REPLICAS_HEAP, Costs.liveMebibytes() - empty);
        }
    }

    /// A follower's image shares fewer objects than the state that a controller has built.
    private static double imageMebibytes(MetadataState state) throws Exception {
        byte[] snapshot = SnapshotCodec.encode(state.withoutRequests());
        double empty = Costs.liveMebibytes();
        var image = SnapshotCodec.decode(snapshot);
        try {
            return Costs.liveMebibytes() - empty;
        } finally {
            Reference.reachabilityFence(List.of(image, snapshot, state));
        }
    }
}
