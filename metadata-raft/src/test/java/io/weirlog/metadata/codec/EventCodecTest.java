package io.weirlog.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.Election;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.RandomCommands;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.Cordon;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.storage.v1.EventRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EventCodecTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final BrokerImage BROKER = new BrokerImage(
            new BrokerId(3),
            new BrokerEpoch(4),
            Optional.of("rack"),
            Map.of("client", new Endpoint("host", 5)),
            true,
            true,
            new UUID(6, 7),
            List.of(new UUID(8, 9)),
            new FeatureRange(1, 2),
            Optional.empty(),
            Cordon.NONE);
    private static final PartitionImage PARTITION = new PartitionImage(
            0,
            List.of(new BrokerId(3), new BrokerId(4)),
            List.of(new BrokerId(4)),
            Optional.of(new BrokerId(4)),
            new LeaderEpoch(8),
            9,
            List.of(new BrokerId(3)),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            new PartitionReview(
                    PartitionReview.Stage.CONFLICT,
                    List.of(new BrokerId(1)),
                    List.of(new BrokerId(2)),
                    List.of(new BrokerId(4)),
                    1,
                    List.of(new BrokerId(3))));

    private static List<MetadataEvent> examples() {
        var examples = new ArrayList<MetadataEvent>(List.of(
                new MetadataEvent.TopicCreated(
                        new TopicImage("topic", TOPIC, List.of(PARTITION), Map.of("retention.ms", "1"))),
                new MetadataEvent.TopicDeleted(TOPIC, "topic"),
                new MetadataEvent.TopicRenamed(TOPIC, "other"),
                new MetadataEvent.BrokerRegistered(BROKER),
                new MetadataEvent.BrokerChanged(BROKER.with(false, false)),
                new MetadataEvent.BrokerUnregistered(new BrokerId(3)),
                new MetadataEvent.HistoryChanged(MetadataLineage.NONE.with(new MetadataLineage.Era(-5, 7), 9)),
                new MetadataEvent.DirectoriesAssigned(
                        new BrokerId(3),
                        7,
                        Map.of(
                                new TopicPartition(new TopicId(new UUID(1, 2)), 3),
                                Optional.of(new UUID(8, 9)),
                                new TopicPartition(new TopicId(new UUID(1, 2)), 4),
                                Optional.empty())),
                new MetadataEvent.GenerationsChanged(new BrokerId(3), Map.of(new UUID(8, 9), 10L)),
                new MetadataEvent.PartitionsCreated(TOPIC, "topic", List.of(PARTITION)),
                new MetadataEvent.TopicConfigsChanged(TOPIC, "topic", Map.of("retention.ms", "2")),
                new MetadataEvent.ControllerRegistered(new ControllerImage(
                        new BrokerId(3), new UUID(6, 7), Map.of("raft", new Endpoint("host", 5)), FeatureRange.FIRST)),
                new MetadataEvent.SettingsChanged(
                        List.of(new SettingImage(Optional.empty(), "a", "", OptionalLong.empty())),
                        List.of(new SettingImage(Optional.of(new BrokerId(0)), "b", "1", OptionalLong.of(9)))),
                new MetadataEvent.ControllerUnregistered(new BrokerId(3)),
                new MetadataEvent.FeatureLevelFinalized(2),
                new MetadataEvent.ProducerIdsAllocated(1_000),
                new MetadataEvent.SchemaIdsReserved(101),
                new MetadataEvent.SchemaIdsLeaped(-7, 2),
                new MetadataEvent.SiteChanged(new SiteImage(SiteImage.Role.STANDBY, 2, "pair", "h:1", 5)),
                new MetadataEvent.ArchiveHeadChanged(new TopicPartition(TOPIC, 2), GoldenMessages.head("a/b")),
                new MetadataEvent.ArchivePrefixesChanged("new", List.of("old")),
                new MetadataEvent.ArchivesForgotten(0),
                new MetadataEvent.RestoreAdvanced(new RestoreStep.Begun("old", new CheckpointId(4, 5, -6))),
                new MetadataEvent.RestoreAdvanced(new RestoreStep.Entries("old", List.of(-1L, 2L), true)),
                new MetadataEvent.RestoreAdvanced(new RestoreStep.TopicFinished(TOPIC)),
                new MetadataEvent.TrashChanged(
                        new TrashRequest.FinishRestore(new TrashRequest.Erasure(TOPIC, Map.of(2, 3L)), TOPIC, 4)),
                new MetadataEvent.TrashChanged(
                        new TrashRequest.Erase(List.of(new TrashRequest.Erasure(TOPIC, Map.of(2, 3L))), 4)),
                new MetadataEvent.RoomRegistered(new BrokerId(3), new NodeRoom(5, 6, 7, 4)),
                new MetadataEvent.RebalanceChanged(GoldenMessages.REBALANCE),
                new MetadataEvent.PartitionChanged(TOPIC, "topic", PARTITION, Optional.empty())));
        AccessExamples.events().forEach(event -> examples.add(new MetadataEvent.AccessChanged(event)));
        for (var reason : ElectionReason.values()) {
            for (boolean clean : new boolean[] {true, false}) {
                examples.add(new MetadataEvent.PartitionChanged(
                        TOPIC, "topic", PARTITION, Optional.of(new Election(reason, clean))));
            }
        }
        return examples;
    }

    @Test
    void everyKindOfEventComesBack() throws Exception {
        Set<Class<?>> kinds = new HashSet<>();
        for (var event : examples()) {
            kinds.add(event.getClass());
            assertEquals(event, roundTrip(event));
        }
        assertEquals(new HashSet<Class<?>>(Arrays.asList(MetadataEvent.class.getPermittedSubclasses())), kinds);
    }

    /// Whoever follows the events has the state, but for the answers that are kept for retries.
    @Test
    void followersHaveTheState() throws Exception {
        for (long seed = 0; seed < 200; seed++) {
            var commands = new RandomCommands(seed);
            var state = MetadataState.EMPTY;
            var followed = MetadataState.EMPTY;
            for (int index = 1; index <= 60; index++) {
                var applied = MetadataMachine.apply(state, index, commands.next());
                state = applied.state();
                var events = new ArrayList<MetadataEvent>();
                for (var event : applied.events()) {
                    events.add(roundTrip(event));
                }
                followed = followed.followed(index, events);
            }
            assertEquals(SnapshotCodec.hash(state.withoutRequests()), SnapshotCodec.hash(followed), "seed " + seed);
        }
    }

    @Test
    void anUnknownEventIsRefused() {
        assertThrows(MalformedRecordException.class, () -> EventCodec.event(EventRecord.getDefaultInstance()));
    }

    private static MetadataEvent roundTrip(MetadataEvent event) throws Exception {
        return EventCodec.event(EventRecord.parseFrom(EventCodec.record(event).toByteArray()));
    }
}
