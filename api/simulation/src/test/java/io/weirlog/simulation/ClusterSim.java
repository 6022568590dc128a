package io.weirlog.simulation;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Endpoint;
import io.weirlog.metadata.FeatureRange;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.PartitionImage;
import io.weirlog.metadata.core.MetadataCommand;
import io.weirlog.metadata.core.MetadataEvent;
import io.weirlog.metadata.core.MetadataReply;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.replication.PartitionView;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/// One run: a cluster under load and faults, then at peace, with the oracle watching.
public final class ClusterSim {
    private static final long REST_MICROS = 60_000_000;
    private static final long STILL_MICROS = 5_000_000;
    private static final int CHANGES_PER_SECOND_MAX = 60;
    static final String TOPIC_NAME = "t";
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

    final SimPlan plan;
    final SimWorld world;
    final SimSwitches switches;
    final SimNetwork network;
    final SimMetadata metadata;
    final SimController controller;
    final ClusterOracle oracle;
    final SimProducers producers;
    final SimReaders readers;
    final SimLookups lookups;
    final SimConsumers consumers;
    final SimGroups groups;
    final SimTransactions transactions;
    final SimCommittedReaders committedReaders;
    final SimFaults faults;
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<TopicPartition> partitionIds = new ArrayList<>();
    private final int[] changes;
    private long changedSecond;
    private boolean calm;
    private boolean anyWiped;

    /// What a run shows.
    ///
    /// @param commandsMax to the controller within a second
    record Result(long events, long virtualMicros, long traceHash, int commandsMax, Map<String, Long> coverage) {}

    ClusterSim(long seed, SimSwitches switches, Optional<PrintStream> story) {
        this.world = new SimWorld(seed, story);
        this.plan = SimPlan.of(world.random("plan"));
        this.switches = switches;
        this.network = new SimNetwork(world, plan.nodes());
        this.metadata = new SimMetadata(world, switches, this::committed);
        this.controller = new SimController(this);
        this.oracle = new ClusterOracle(this);
        this.producers = new SimProducers(this);
        this.readers = new SimReaders(this);
        this.lookups = new SimLookups(this);
        this.consumers = new SimConsumers(this);
        this.groups = new SimGroups(this);
        this.transactions = new SimTransactions(this);
        this.committedReaders = new SimCommittedReaders(this);
        this.faults = new SimFaults(this);
        this.changes = new int[plan.partitions()];
        for (var i = 0; i < plan.partitions(); i++) {
            partitionIds.add(new TopicPartition(TOPIC, i));
        }
        for (var i = 1; i <= plan.nodes(); i++) {
            nodes.add(new SimNode(this, i));
        }
    }

    SimNode node(int number) {
        return nodes.get(number - 1);
    }

    List<SimNode> nodes() {
        return nodes;
    }

    List<TopicPartition> partitionIds() {
        return partitionIds;
    }

    PartitionImage latestPartition(TopicPartition id) {
        return metadata.latest().topics().byId(TOPIC).orElseThrow().partitions().get(id.partition());
    }

    /// Where a client goes that knows the metadata, and now and then one that does not.
    SimNode likelyLeader(TopicPartition id, Random random) {
        var image = latestPartition(id);
        if (image.leader().isPresent() && random.nextInt(20) > 0) {
            return node(image.leader().get().value());
        }
        return node(
                image.replicas().get(random.nextInt(image.replicas().size())).value());
    }

    boolean isCalm() {
        return calm;
    }

    /// From now on all that is known of a partition may be gone with the disks of one node.
    void wiped() {
        anyWiped = true;
    }

    // The controller.

    private void committed(MetadataState state, List<MetadataEvent> events) {
        for (var event : events) {
            if (event instanceof MetadataEvent.PartitionChanged change
                    && change.topicId().equals(TOPIC)) {
                var partition = change.partition();
                checkPace(partition.partition());
                change.election().ifPresent(election -> {
                    world.count("election: " + election.reason().name());
                    if (isOfEligibleReplica(partition)) {
                        world.count("election of an eligible replica outside of the in-sync set");
                    }
                    if (!election.clean()) {
                        oracle.uncleanElection(partition.partition(), partition.leaderEpoch());
                    }
                });
                if (!partition.eligibleLeaderReplicas().isEmpty()) {
                    world.count("eligible replicas outside of the in-sync set");
                }
                if (partition.leader().isEmpty()) {
                    world.count("no leader");
                }
            }
        }
        if (state.topics().byId(TOPIC).isPresent()) {
            partitionIds.forEach(oracle::checkInSync);
        }
        var position = metadata.length() - 1;
        for (var node : nodes) {
            node.life()
                    .ifPresent(life -> life.after(500 + faults.metadataDelayMicros(), () -> {
                        if (network.reachesController(node.number())) {
                            life.feed().reached(position);
                        }
                    }));
        }
    }

    /// Whoever fails leaves the in-sync set once.
    private void checkPace(int partition) {
        var now = world.nowMicros() / 1_000_000;
        if (now != changedSecond) {
            Arrays.fill(changes, 0);
            changedSecond = now;
        }
        changes[partition]++;
        ClusterOracle.check(
                changes[partition] <= CHANGES_PER_SECOND_MAX,
                "liveness: p%s has changed %s times within a second",
                partition,
                changes[partition]);
    }

    private boolean isOfEligibleReplica(PartitionImage after) {
        var before = metadata.before()
                .topics()
                .byId(TOPIC)
                .orElseThrow()
                .partitions()
                .get(after.partition());
        return after.leader().filter(before.eligibleLeaderReplicas()::contains).isPresent();
    }

    void nodeEnded(SimNode node) {
        world.after(calm ? 100_000 : faults.downMicros(), () -> {
            if (!node.isRunning() && !node.isAway()) {
                node.start();
            }
        });
    }

    // The run.

    Result run() {
        LoggedErrors.during(world);
        try {
            return play();
        } finally {
            LoggedErrors.during(null);
        }
    }

    private Result play() {
        setUp();
        nodes.forEach(SimNode::start);
        controller.start();
        producers.start();
        readers.start();
        lookups.start();
        consumers.start();
        groups.start();
        transactions.start();
        committedReaders.start();
        world.after(2_000_000, faults::next);
        while (world.runNext(plan.calmMicros())) {}
        calm = true;
        world.say(() -> "calm");
        faults.end();
        restartWhereDisksFailed();
        while (world.runNext(plan.calmMicros() + 2_000_000)) {}
        if (plan.lastFault() != SimPlan.LastFault.NONE) {
            endAllAndMissSome(plan.lastFault());
        }
        producers.stop();
        readers.stop();
        lookups.stop();
        consumers.stop();
        groups.stop();
        transactions.stop();
        awaitRest(world.nowMicros() + REST_MICROS);
        checkThatNothingGoesOn();
        for (var id : partitionIds) {
            if (!isLeftWithoutReplicas(id)) {
                oracle.checkEnd(id);
            }
        }
        transactions.checkEnd();
        return new Result(
                world.events(),
                world.nowMicros(),
                world.traceHash(),
                metadata.proposalsInSecondMax(),
                world.coverage());
    }

    /// All end at the same moment, and some do not come back for a while. The others have what was acknowledged, as
    /// long as one of them was in sync.
    private void endAllAndMissSome(SimPlan.LastFault fault) {
        var random = world.random("last fault");
        var missing = new ArrayList<>(nodes);
        Collections.shuffle(missing, random);
        missing.subList(random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(nodes.size() - 1), nodes.size())
                .clear();
        var inSync = new HashMap<TopicPartition, List<BrokerId>>();
        partitionIds.forEach(id -> inSync.put(id, latestPartition(id).inSyncReplicas()));
        world.say(() -> "all end: " + fault + ", without " + missing + " for a while; in sync are " + inSync);
        world.count("all end: " + fault);
        // Without a leader, these are not taken for complete: a partition waits for the others.
        var doubtful = nodes.stream()
                .filter(node -> plan.durability() == Durability.PAGE_CACHE && node.hasFailedSync())
                .map(SimNode::id)
                .toList();
        var underWay = metadata.underWay();
        var position = metadata.length();
        missing.forEach(node -> node.stayAway(true));
        nodes.forEach(fault == SimPlan.LastFault.KILL ? SimNode::kill : SimNode::crash);
        runFor(10_000_000);
        lateElections(underWay, position)
                .forEach(image -> inSync.computeIfPresent(
                        new TopicPartition(TOPIC, image.partition()), (_, members) -> stillComplete(members, image)));
        var lost = missing.stream().map(SimNode::id).toList();
        // What only the page cache had is there as long as the machine goes on.
        if (fault == SimPlan.LastFault.KILL || plan.durability() == Durability.FSYNC) {
            inSync.forEach((id, members) -> ClusterOracle.check(
                    latestPartition(id).leader().isPresent()
                            || members.stream().allMatch(it -> lost.contains(it) || doubtful.contains(it)),
                    "liveness: without %s nobody leads p%s, of which %s had everything, %s perhaps not: %s",
                    missing,
                    id.partition(),
                    members,
                    doubtful,
                    latestPartition(id)));
        }
        if (fault == SimPlan.LastFault.CRASH_AND_WIPE) {
            wiped();
            missing.getFirst().wipe();
        }
        missing.forEach(node -> {
            node.stayAway(false);
            node.start();
        });
        runFor(2_000_000);
    }

    /// A command that puts a broker into service may reach the log after the broker's death, and elect it. No
    /// controller can tell then that it has acknowledged nothing alone (R2).
    ///
    /// @param underWay when the brokers died: a command that was proposed later is no excuse
    /// @param from the first position of the log after that
    private List<PartitionImage> lateElections(List<MetadataCommand> underWay, int from) {
        var elected = new ArrayList<PartitionImage>();
        for (var position = from; position < metadata.length(); position++) {
            if (metadata.commandOf(position) instanceof MetadataCommand.UnfenceBroker late && underWay.contains(late)) {
                for (var event : metadata.eventsOf(position)) {
                    if (event instanceof MetadataEvent.PartitionChanged change
                            && change.topicId().equals(TOPIC)
                            && change.partition().leader().equals(Optional.of(late.brokerId()))) {
                        elected.add(change.partition());
                    }
                }
            }
        }
        return elected;
    }

    private static List<BrokerId> stillComplete(List<BrokerId> members, PartitionImage image) {
        return members.stream()
                .filter(member -> image.inSyncReplicas().contains(member)
                        || image.eligibleLeaderReplicas().contains(member))
                .toList();
    }

    private void runFor(long micros) {
        var until = world.nowMicros() + micros;
        while (world.runNext(until)) {}
    }

    /// What an operator does. Whoever waits for room comes back without help.
    private void restartWhereDisksFailed() {
        nodes.stream().filter(this::hasFailedDisk).forEach(node -> {
            world.count("node restarted by its operator");
            node.kill();
        });
        world.after(5_000_000, this::restartWhereDisksFailed);
    }

    private boolean hasFailedDisk(SimNode node) {
        return node.life().stream()
                .flatMap(life -> MetadataImage.of(metadata.latest()).topics().stream()
                        .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                                .mapToObj(number -> life.view(new TopicPartition(topic.id(), number)))))
                .anyMatch(view ->
                        view.orElse(null) instanceof PartitionView.Failed(var message) && !message.contains("room"));
    }

    /// Where nobody wants anything and nothing fails, nobody proposes, connects or tries again.
    private void checkThatNothingGoesOn() {
        // A replica that knew of a new leader before the leader did was refused. If it comes again too late, it
        // leaves the in-sync set for a moment.
        runFor(plan.lagMillis() * 1000 + 500_000);
        awaitRest(world.nowMicros() + REST_MICROS);
        var commands = metadata.proposals();
        var connections = network.opened();
        runFor(STILL_MICROS);
        ClusterOracle.check(
                metadata.proposals() == commands,
                "liveness: %s commands to the controller while nothing happens",
                metadata.proposals() - commands);
        ClusterOracle.check(
                network.opened() == connections,
                "liveness: %s new connections while nothing happens",
                network.opened() - connections);
    }

    private void setUp() {
        for (var node : nodes) {
            var register = new MetadataCommand.RegisterBroker(
                    metadata.newRequest(),
                    node.id(),
                    new UUID(node.number(), 0),
                    Optional.empty(),
                    Map.of("client", new Endpoint("n" + node.number(), 7171)),
                    false,
                    Optional.empty(),
                    node.directories(),
                    FeatureRange.SUPPORTED,
                    Optional.of(node.bootId()));
            if (metadata.setUp(register) instanceof MetadataReply.BrokerRegistered(BrokerEpoch epoch, var index)) {
                node.knownAs(epoch);
            }
        }
        metadata.setUp(new MetadataCommand.FinalizeFeatureLevel(metadata.newRequest(), FeatureRange.SUPPORTED.max()));
        ClusterOracle.check(
                metadata.latest().featureLevel() == FeatureRange.SUPPORTED.max(),
                "the cluster stays at feature level %s",
                metadata.latest().featureLevel());
        var configs = new HashMap<String, String>();
        configs.put(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(plan.inSyncMin()));
        configs.put(TopicConfigs.DURABILITY, plan.durability().configValue());
        configs.put(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, Boolean.toString(plan.unclean()));
        configs.put(TopicConfigs.SEGMENT_BYTES, "4096");
        configs.put(TopicConfigs.SEGMENT_INDEX_BYTES, "400");
        configs.put(TopicConfigs.INDEX_INTERVAL_BYTES, "200");
        configs.put(TopicConfigs.FILE_DELETE_DELAY_MS, "0");
        // The times of records are their numbers.
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        if (plan.compacted()) {
            configs.put(TopicConfigs.CLEANUP_POLICY, "compact");
            configs.put(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "0.1");
            configs.put(TopicConfigs.DELETE_RETENTION_MS, "300");
        }
        metadata.setUp(new MetadataCommand.CreateTopic(
                metadata.newRequest(), TOPIC_NAME, TOPIC, plan.partitions(), plan.replicas(), configs));
        groups.setUp();
        transactions.setUp();
    }

    private void awaitRest(long untilMicros) {
        var unrest = unrest();
        while (unrest.isPresent()) {
            var step = Math.min(untilMicros, world.nowMicros() + 200_000);
            while (world.runNext(step)) {}
            unrest = unrest();
            if (unrest.isPresent() && world.nowMicros() >= untilMicros) {
                throw new ClusterOracle.Violation("liveness: no rest after 60 s of peace: " + unrest.get());
            }
        }
    }

    private Optional<String> unrest() {
        if (world.nowMicros() < plan.calmMicros() + 3_000_000) {
            return Optional.of("it has just begun");
        }
        if (!metadata.isSettled()) {
            return Optional.of("commands are on their way to the metadata");
        }
        // A command of the time of faults may have come a moment ago, and have taken a broker out of service.
        var out = nodes.stream()
                .filter(node -> node.life().filter(this::isInService).isEmpty())
                .findFirst();
        if (out.isPresent()) {
            return Optional.of(out.get() + " is not in service");
        }
        if (nodes.stream().anyMatch(this::hasFailedDisk)) {
            return Optional.of("a node has to be restarted by its operator");
        }
        if (!producers.areIdle() && !anyLeftWithoutReplicas()) {
            return Optional.of("clients wait");
        }
        for (var id : partitionIds) {
            var unrest = isLeftWithoutReplicas(id)
                    ? Optional.<String>empty()
                    : oracle.unrest(id).or(() -> consumers.unrest(id));
            if (unrest.isPresent()) {
                return unrest;
            }
        }
        return groups.unrest()
                .or(transactions::unrestOfTopic)
                .or(transactions::unrest)
                .or(committedReaders::unrest);
    }

    private boolean isInService(SimLife life) {
        var registered = Optional.ofNullable(metadata.latest().brokers().get(life.id()));
        return registered
                        .filter(broker -> !broker.fenced())
                        .map(broker -> broker.epoch())
                        .equals(life.epoch())
                && life.epoch().isPresent();
    }

    private boolean anyLeftWithoutReplicas() {
        return partitionIds.stream().anyMatch(this::isLeftWithoutReplicas);
    }

    /// All complete replicas have lost records, by a crash, which only the page cache allows, or with their disks:
    /// nobody leads then (R11).
    boolean isLeftWithoutReplicas(TopicPartition id) {
        return isLeftWithoutReplicas(latestPartition(id)) && !plan.unclean();
    }

    boolean isLeftWithoutReplicas(PartitionImage image) {
        return image.inSyncReplicas().isEmpty()
                && image.eligibleLeaderReplicas().isEmpty()
                && (anyWiped || plan.durability() == Durability.PAGE_CACHE);
    }
}
