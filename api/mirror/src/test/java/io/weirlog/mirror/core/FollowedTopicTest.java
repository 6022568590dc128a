package io.weirlog.mirror.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FollowedTopicTest implements FollowedTopic.Context {
    private static final UUID ID = new UUID(1, 2);
    private static final Extent EXTENT = new Extent(List.of(0L), List.of(10L));

    private final FollowedTopic topic = new FollowedTopic("orders", MirrorState.EMPTY, this);
    private final List<Effect> effects = new ArrayList<>();
    private long survey;

    @Test
    void aRefusedKeyCheckStopsItsTopicUntilOnePasses() {
        for (int round = 0; round < 10; round++) {
            var lane = openAt(10);
            topic.on(new LaneEvent.Copied(lane, at(10), false), now(), effects);
            topic.on(new LaneEvent.KeysRefused(lane, ServerProblems.invalidRequest("no folder")), now(), effects);
        }
        assertEquals(MirroredTopicState.MIRRORED_TOPIC_STATE_STOPPED, topic.state());

        var lane = openAt(10);
        assertEquals(new Effect.CompareKeys(lane, 10), effects.getLast());
        topic.on(new LaneEvent.KeysEqual(lane), now(), effects);
        takeSurvey();
        assertEquals(MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING, topic.state());
    }

    @Test
    void recordsThatTheTargetLosesBeforeACountedGapAreCountedBeforeTheGapIsFilled() {
        var lane = openAt(4);
        topic.on(new LaneEvent.Missed(lane, 4, 8), now(), effects);
        var stored = topic.entry();
        topic.on(new LaneEvent.Broken(lane, ServerProblems.shuttingDown()), now(), effects);

        lane = openAt(1);
        topic.on(new LaneEvent.Missed(lane, 1, 8), now(), effects);
        effects.clear();

        assertTrue(topic.entry().getMissedOffsets() >= 7, topic.entry()::toString);
        assertTrue(topic.fillGaps(stored, effects));
        assertEquals(List.of(), effects);
        assertFalse(topic.fillGaps(topic.entry(), effects));
        assertEquals(List.of(new Effect.Fill(lane, 8)), effects);
    }

    @Test
    void aNewLeaderVoidsAReadingThatTheCopyHasNotReached() {
        var lane = openAt(9);
        var reading =
                new Reading(survey, surveyIn(1), new Positions(List.of(), MirrorDelays.getDefaultInstance()), Set.of());
        var topics = Map.of("orders", topic);

        assertFalse(reading.isVoidAfter(surveyIn(1), topics));
        assertTrue(reading.isVoidAfter(surveyIn(2), topics));
        topic.on(new LaneEvent.Copied(lane, at(10), false), now(), effects);
        assertFalse(reading.isVoidAfter(surveyIn(2), topics));
    }

    @Test
    void aCheckpointNamesATopicThatStopsOrBeginsAgainWhileItIsStored() {
        var copy = surveyIn(1).source().topic("orders").orElseThrow();
        var checkpoint = new Checkpoint(
                MirrorCheckpoint.getDefaultInstance(),
                new Positions(List.of(), MirrorDelays.getDefaultInstance()),
                MirrorState.EMPTY,
                List.of(new CopiedTopic(copy.id(), 0, copy, EXTENT)),
                List.of(),
                Removals.NONE,
                true);

        assertEquals(Set.of("orders"), checkpoint.stoppedBetween(state(1, ""), state(1, "diverged")));
        assertEquals(Set.of("orders"), checkpoint.stoppedBetween(state(1, ""), state(2, "")));
        assertEquals(Set.of(), checkpoint.stoppedBetween(state(1, ""), state(1, "")));
        assertEquals(Set.of(), checkpoint.stoppedBetween(state(1, "refused"), state(1, "refused")));
        assertEquals(Set.of(), checkpoint.stoppedBetween(state(1, "refused"), state(1, "")));
    }

    @Test
    void aCheckpointNamesATopicThatIsBeingFilledButNoOrphanOfTheSource() {
        assertEquals(List.of("orders"), leftOut(Map.of("importing", "true")));
        assertEquals(List.of(), leftOut(Map.of("importing", "true", "mirror", "copy/0/west/" + ID)));
    }

    private List<String> leftOut(Map<String, String> configs) {
        var sites = new Survey.Sites(cluster("east", 1, configs), surveyIn(1).target());
        var positions = new Positions(List.of(), MirrorDelays.getDefaultInstance());
        return new Reading(
                        1, new Survey(0, 0, Optional.empty(), Optional.empty(), "", sites), positions, Set.of("orders"))
                .reached(Map.of(), now(), effects)
                .orElseThrow()
                .summary()
                .getStoppedTopicsList();
    }

    private static MirrorState state(long sinceMillis, String reason) {
        var entry = MirroredTopic.newBuilder().setSinceMillis(sinceMillis).setReason(reason);
        return MirrorState.EMPTY.with(new Changes().put(Kind.TOPIC, "orders", entry.build()));
    }

    private Lane openAt(long end) {
        takeSurvey();
        var lane = ((Effect.Compare) effects.getLast()).lane();
        topic.on(new LaneEvent.Equal(lane, at(end)), now(), effects);
        return lane;
    }

    private void takeSurvey() {
        survey++;
        var sites = surveyIn(1);
        var configs = new FollowedConfigs(Map.of(), false, FeatureRange.SUPPORTED.max());
        topic.surveyed(new TopicRules(sites.source(), sites.target(), configs, OptionalInt.empty()), now(), effects);
    }

    private static Survey surveyIn(int epoch) {
        var copy = cluster("west", 1, Map.of("importing", "true", "mirror", "copy/0/east/" + ID));
        var sites = new Survey.Sites(cluster("east", epoch, Map.of()), copy);
        return new Survey(0, 0, Optional.empty(), Optional.empty(), "", sites);
    }

    private static ClusterView cluster(String name, int epoch, Map<String, String> configs) {
        var leader = Leader.newBuilder().setLeaderEpoch(epoch).build();
        var view = new TopicView("orders", Uuids.bytes(ID), configs, configs.keySet(), List.of(leader));
        return new ClusterView(
                new ClusterView.Traits(name, 6, false, false, SiteImage.NONE),
                MirrorState.EMPTY,
                new TreeMap<>(Map.of("orders", view)),
                Map.of("orders", EXTENT),
                Map.of());
    }

    @Test
    void aSourceOfAnEarlierReleaseBelowTheFloorIsRefused() {
        var old = new ClusterView(
                new ClusterView.Traits("east", 5, false, false, SiteImage.NONE),
                MirrorState.EMPTY,
                new TreeMap<>(),
                Map.of(),
                Map.of());
        assertEquals(
                new Admission.Refuse(
                        "the source has feature level 5, and a mirror needs 6: run weirlog cluster upgrade there"),
                Admission.of(old, cluster("west", 1, Map.of())));
    }

    private static MirroredPartition at(long end) {
        return MirroredPartition.newBuilder().setCheckedOffset(end).build();
    }

    private Time now() {
        return new Time(survey * 10_000, 0);
    }

    @Override
    public long intervalMillis() {
        return 1_000;
    }

    @Override
    public long survey() {
        return survey;
    }

    @Override
    public long newLaneId() {
        return survey;
    }
}
