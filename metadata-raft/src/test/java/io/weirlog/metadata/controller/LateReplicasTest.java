package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.DiskDelay.State;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LateReplicasTest {
    private static final long SESSION_MILLIS = 3_000;

    private final LateReplicas late = new LateReplicas(SESSION_MILLIS);
    private final FullLeaders full = new FullLeaders(late);
    private MetadataState state = MetadataState.EMPTY;
    private List<TopicPartition> all = List.of();
    private long nowMillis;

    private void apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    private MetadataImage image() {
        return MetadataImage.of(state);
    }

    private void cluster(int replicas, int minInSync) {
        IntStream.rangeClosed(1, 3).forEach(id -> apply(Commands.register(id, new UUID(2, id), false)));
        var topic = new TopicId(new UUID(3, 1));
        var configs = Map.of("min.insync.replicas", Integer.toString(minInSync));
        apply(new MetadataCommand.CreateTopic(Commands.request(), "t", topic, 3, replicas, configs));
        all = IntStream.range(0, 3)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    private List<IsrChange> report(int broker, DiskDelay... disks) {
        var id = new BrokerId(broker);
        return late.heard(
                image(), nowMillis, id, image().broker(id).orElseThrow().epoch(), List.of(disks));
    }

    /// Returns how many replicas were asked to leave.
    private int beat(int broker, DiskDelay... disks) {
        var id = new BrokerId(broker);
        var changes = report(broker, disks);
        apply(new MetadataCommand.AlterIsr(
                Commands.request(), id, image().broker(id).orElseThrow().epoch(), changes));
        late.proposalEnded(id);
        return changes.size();
    }

    private BrokerEpoch epoch(int broker) {
        return image().broker(new BrokerId(broker)).orElseThrow().epoch();
    }

    private DiskDelay disk(State diskState, long delayMillis) {
        return new DiskDelay(diskState, delayMillis, all);
    }

    private long count(Predicate<PartitionImage> condition) {
        return all.stream()
                .flatMap(id -> image().partition(id).stream())
                .filter(condition)
                .count();
    }

    private long inSync(int broker) {
        return count(partition -> partition.inSyncReplicas().contains(new BrokerId(broker)));
    }

    private long led(int broker) {
        return count(partition -> partition.leader().equals(Optional.of(new BrokerId(broker))));
    }

    @Test
    void replicasOnALateDiskLeaveAndAreBarredUntilItHasRecovered() {
        cluster(3, 2);
        beat(2);
        beat(3);

        assertEquals(3, beat(1, disk(State.LATE, 3_000)));
        assertEquals(0, inSync(1));
        assertEquals(3, led(2) + led(3));
        assertEquals(0, beat(1, disk(State.RECOVERING, 3_000)));
        assertEquals(Map.of(new BrokerId(1), Set.copyOf(all)), late.barred(new BrokerId(2), nowMillis));
        assertEquals(
                Map.of(), late.barred(new BrokerId(2), nowMillis + SESSION_MILLIS), "a silent broker's report expires");

        beat(1);
        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));
    }

    @Test
    void replicasInOtherDirectoriesStay() {
        cluster(3, 1);
        beat(2);

        beat(1, new DiskDelay(State.LATE, 3_000, all.subList(0, 1)));

        assertEquals(2, inSync(1));
    }

    @Test
    void nothingMovesWhileAllDisksAreSlowAlike() {
        cluster(3, 1);
        beat(2, disk(State.SLOW, 800));
        beat(3, disk(State.LATE, 3_100));

        assertEquals(0, beat(1, disk(State.LATE, 3_200)));
        assertEquals(9, inSync(1) + inSync(2) + inSync(3));
        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));

        assertEquals(3, beat(1, disk(State.LATE, 4_000)), "a disk that hangs outgrows the slow ones");
    }

    @Test
    void aDiskThatKeepsItsDeadlinesOrAnswersAgainLosesNothing() {
        cluster(3, 1);
        beat(2);

        assertEquals(0, beat(1, disk(State.SLOW, 2_900)));
        assertEquals(0, beat(1, disk(State.RECOVERING, 9_000)));
    }

    @Test
    void nothingMovesToBrokersThatMayBeDead() {
        cluster(3, 1);
        assertEquals(0, beat(1, disk(State.LATE, 3_000)), "a new controller has not heard the others");

        beat(2);
        nowMillis += SESSION_MILLIS / 2;
        assertEquals(0, beat(1, disk(State.LATE, 4_500)));
    }

    @Test
    void anOnlyReplicaKeepsLeading() {
        cluster(1, 1);
        beat(2);
        beat(3);

        assertEquals(0, beat(1, disk(State.LATE, 3_000)));
        assertEquals(1, led(1));
    }

    /// A disk that is late all the time still stores records. A bar would refuse `acks=all` for as long.
    @Test
    void aReplicaThatTheMinimumNeedsOnlyStopsLeading() {
        cluster(3, 3);
        beat(2);

        assertEquals(1, beat(1, disk(State.LATE, 3_000)));
        assertEquals(0, led(1));
        assertEquals(2, inSync(1));
        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));

        assertEquals(0, beat(1, disk(State.LATE, 3_500)));
        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));
    }

    @Test
    void aBarEndsWhenAnotherReplicaFails() {
        cluster(3, 2);
        beat(2);
        assertEquals(3, beat(1, disk(State.LATE, 3_000)));

        apply(Commands.fence(3, epoch(3)));
        beat(1, disk(State.LATE, 3_500));

        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));
    }

    /// The leader needs a successor, and a recovering disk may be distrusted for minutes.
    @Test
    void aBarEndsWhenTheLastOtherReplicaIsToStop() {
        cluster(3, 1);
        beat(2);
        assertEquals(3, beat(1, disk(State.LATE, 3_000)));
        apply(Commands.fence(3, epoch(3)));
        beat(1, disk(State.RECOVERING, 3_000));
        assertEquals(Map.of(new BrokerId(1), Set.copyOf(all)), late.barred(new BrokerId(2), nowMillis));

        apply(Commands.drain(2, epoch(2)));
        beat(1, disk(State.RECOVERING, 3_000));

        assertEquals(3, led(2));
        assertEquals(Map.of(), late.barred(new BrokerId(2), nowMillis));

        beat(1, disk(State.LATE, 3_000));
        assertEquals(
                Set.of(new BrokerId(1)),
                late.barred(new BrokerId(2), nowMillis).keySet(),
                "a disk that hangs is no successor");
    }

    /// Returns how many leaderships were to move.
    private int lacksSpace(int broker, boolean isFull) {
        beat(broker);
        var id = new BrokerId(broker);
        var handover = full.heard(image(), nowMillis, id, List.of(new DiskShortage(isFull, all)));
        handover.ifPresent(due -> apply(due.command(Commands.request())));
        full.proposalEnded(id);
        return handover.map(due -> due.successors().size()).orElse(0);
    }

    private void beatingCluster(int minInSync) {
        cluster(3, minInSync);
        apply(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), FeatureRange.FLOOR));
        IntStream.rangeClosed(1, 3).forEach(this::beat);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFullLeaderHandsOverToTheReplicaWithSpaceAndStaysInSync(int scarce) {
        beatingCluster(1);
        assertEquals(0, lacksSpace(scarce, false));

        assertEquals(1, lacksSpace(1, true));

        assertEquals(List.of(0L, 1L, 3L), List.of(led(1), led(scarce), inSync(1)));
        assertEquals(
                1, all.stream().filter(id -> full.isPreferredShort(image(), id)).count());
        assertEquals(Optional.empty(), full.heard(image(), nowMillis, new BrokerId(1), List.of()));
        assertEquals(
                0, all.stream().filter(id -> full.isPreferredShort(image(), id)).count());
    }

    @Test
    void nothingMovesWhileAllDisksFillAlike() {
        beatingCluster(1);
        for (boolean isFull : List.of(false, true, true)) {
            IntStream.rangeClosed(1, 3).forEach(broker -> assertEquals(0, lacksSpace(broker, isFull)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"scarce", "late", "draining", "fenced", "silent"})
    void aFullLeaderStaysUnlessTheOthersMeetTheMinimumAlone(String third) {
        beatingCluster(2);
        switch (third) {
            case "scarce" -> lacksSpace(3, false);
            case "late" -> beat(3, disk(State.RECOVERING, 3_000));
            case "draining" -> apply(Commands.drain(3, epoch(3)));
            case "fenced" -> apply(Commands.fence(3, epoch(3)));
            default -> nowMillis += SESSION_MILLIS;
        }
        beat(2);

        assertEquals(0, lacksSpace(1, true));
    }

    @Test
    void aHandoverNeedsAnUnchangedPartition() {
        beatingCluster(1);

        var shortage = List.of(new DiskShortage(true, all));
        var delayed = full.heard(image(), nowMillis, new BrokerId(1), shortage).orElseThrow();
        assertEquals(Optional.empty(), full.heard(image(), nowMillis, new BrokerId(1), shortage));
        int other = 5 - delayed.successors().values().iterator().next().value();
        apply(Commands.fence(other, epoch(other)));
        long led = led(1);
        apply(delayed.command(Commands.request()));

        assertEquals(led, led(1));
    }

    @Test
    void eachBrokerHasOneProposalInFlight() {
        cluster(3, 1);
        beat(2);

        assertEquals(3, report(1, disk(State.LATE, 3_000)).size());
        assertEquals(List.of(), report(1, disk(State.LATE, 3_500)));
        late.proposalEnded(new BrokerId(1));
        assertEquals(3, report(1, disk(State.LATE, 4_000)).size());
    }
}
