package io.weirlog.server;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InternalTopicRulesTest {
    private static final Map<String, String> OF_ONE_NODE =
            Map.of("min.insync.replicas", "1", "delete.retention.ms", "1000");

    private MetadataState state = MetadataState.EMPTY;

    private void register(int id, String rack, boolean fenced) {
        state = state.evolve(new MetadataEvent.BrokerRegistered(
                brokerImage(new BrokerId(id), id, fenced, Optional.of(rack), FeatureRange.SUPPORTED)));
    }

    private static List<BrokerId> brokers(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(BrokerId::new).toList();
    }

    /// Six partitions on the first brokers, all led by broker 1.
    private static TopicImage topic(int replicas, int inSync, Map<String, String> configs) {
        var partitions = IntStream.range(0, 6)
                .mapToObj(i -> new PartitionImage(
                        i,
                        brokers(replicas),
                        brokers(inSync),
                        brokers(inSync).stream().findFirst(),
                        new LeaderEpoch(0),
                        0))
                .toList();
        return new TopicImage(InternalTopics.OFFSETS, new TopicId(new UUID(1, 1)), partitions, configs);
    }

    private Optional<MetadataCommand> change(TopicImage topic) {
        return InternalTopicRules.nextChange(MetadataImage.of(state), topic, new RequestId(new UUID(3, 3)));
    }

    private Optional<String> shortfall(TopicImage topic) {
        return InternalTopicRules.shortfall(MetadataImage.of(state), topic);
    }

    private Map<String, String> set(TopicImage topic) {
        return assertInstanceOf(
                        MetadataCommand.AlterTopicConfigs.class, change(topic).orElseThrow())
                .set();
    }

    @Test
    void replicasAreAddedInOtherRacksAndTheLeadersAreSpread() {
        register(1, "a", false);
        register(2, "b", false);
        register(3, "c", false);
        register(4, "a", false);
        var targets = assertInstanceOf(
                        MetadataCommand.AlterReassignments.class,
                        change(topic(1, 1, OF_ONE_NODE)).orElseThrow())
                .moves()
                .stream()
                .map(move -> move.target().orElseThrow())
                .toList();
        targets.forEach(target -> assertEquals(Set.copyOf(brokers(3)), Set.copyOf(target)));
        assertEquals(
                List.of(2L, 2L, 2L),
                List.copyOf(targets.stream()
                        .collect(Collectors.groupingBy(List::getFirst, Collectors.counting()))
                        .values()));
        assertEquals(Optional.empty(), change(topic(1, 0, OF_ONE_NODE)), "there is no leader to copy from");
    }

    @Test
    void topicsThatAreBeingCopiedCountAgainstTheLimitOfGrowths() {
        IntStream.rangeClosed(1, 3).forEach(id -> register(id, "a", false));
        var partitions = topic(1, 1, Map.of()).partitions();
        for (var name : List.of("a", "b", "c")) {
            var id = new TopicId(new UUID(2, name.charAt(0)));
            state = state.evolve(new MetadataEvent.TopicCreated(
                    new TopicImage(name, id, partitions, Map.of("replicas.grow", "true"))));
        }
        var first = InternalTopicRules.growths(MetadataImage.of(state), 2, Uuids::newRequestId);
        assertEquals(Set.of("a", "b"), first.keySet());

        first.values()
                .forEach(command -> state =
                        MetadataMachine.apply(state, state.index() + 1, command).state());

        var image = MetadataImage.of(state);
        assertEquals(Map.of(), InternalTopicRules.growths(image, 2, Uuids::newRequestId));
        assertEquals(
                Set.of("c"),
                InternalTopicRules.growths(image, 3, Uuids::newRequestId).keySet());
    }

    @Test
    void aGrowthLeavesOutAFullBroker() {
        IntStream.rangeClosed(1, 3).forEach(id -> register(id, "a", false));
        var partitions = topic(1, 1, Map.of()).partitions();
        state = state.evolve(new MetadataEvent.TopicCreated(
                new TopicImage("t", new TopicId(new UUID(2, 2)), partitions, Map.of("replicas.grow", "true"))));
        state = state.evolve(new MetadataEvent.RoomRegistered(new BrokerId(3), new NodeRoom(1 << 30, 1, 0)));

        var growth = InternalTopicRules.growths(MetadataImage.of(state), 1, Uuids::newRequestId)
                .get("t");

        for (var move : assertInstanceOf(MetadataCommand.AlterReassignments.class, growth)
                .moves()) {
            assertEquals(Set.copyOf(brokers(2)), Set.copyOf(move.target().orElseThrow()));
        }
    }

    @Test
    void aBrokerThatIsDownGetsNoReplicaButCountsAsMissing() {
        register(1, "a", false);
        register(2, "a", false);
        var topic = topic(2, 2, OF_ONE_NODE);
        assertEquals(Optional.empty(), shortfall(topic));
        register(3, "a", true);
        assertEquals(Optional.empty(), change(topic));
        assertEquals(Optional.of("__offsets has 2 of 3 replicas"), shortfall(topic));
    }

    @Test
    void minInSyncRisesOnceThreeReplicasAreInSync() {
        IntStream.rangeClosed(1, 3).forEach(id -> register(id, "a", false));
        assertEquals(Optional.empty(), change(topic(3, 2, OF_ONE_NODE)));
        assertEquals(Optional.of("__offsets has min.insync.replicas=1"), shortfall(topic(3, 2, OF_ONE_NODE)));
        assertEquals(Map.of("min.insync.replicas", "2"), set(topic(3, 3, OF_ONE_NODE)));
        var chosen = topic(3, 3, Map.of("min.insync.replicas", "3", "delete.retention.ms", "1"));
        assertEquals(Optional.empty(), change(chosen));
        assertEquals(Optional.empty(), shortfall(chosen));
    }

    @Test
    void aTopicOfAnOlderVersionGetsAShortRetentionOfTombstones() {
        register(1, "a", false);
        assertEquals(Map.of("delete.retention.ms", "600000"), set(topic(1, 1, Map.of("min.insync.replicas", "1"))));
        var former = topic(1, 1, Map.of("segment.bytes", "33554432"));
        var transactions =
                new TopicImage(InternalTopics.TRANSACTIONS, former.id(), former.partitions(), former.configs());
        assertEquals(Map.of("delete.retention.ms", "60000", "segment.bytes", "4194304"), set(transactions));
    }
}
