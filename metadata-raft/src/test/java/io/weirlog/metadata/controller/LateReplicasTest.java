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
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LateReplicasTest {
    private static final long SESSION_MILLIS = 3_000;

    private final LateReplicas late = new LateReplicas(SESSION_MILLIS);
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
        assertEquals(Map.of(new BrokerId(1), Set.copyOf(all)), late.barred(nowMillis));
        assertEquals(Map.of(), late.barred(nowMillis + SESSION_MILLIS), "a silent broker's report expires");

        beat(1);
        assertEquals(Map.of(), late.barred(nowMillis));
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
        assertEquals(Map.of(), late.barred(nowMillis));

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
        assertEquals(Map.of(), late.barred(nowMillis));

        assertEquals(0, beat(1, disk(State.LATE, 3_500)));
        assertEquals(Map.of(), late.barred(nowMillis));
    }

    @Test
    void aBarEndsWhenAnotherReplicaFails() {
        cluster(3, 2);
        beat(2);
        assertEquals(3, beat(1, disk(State.LATE, 3_000)));

        apply(Commands.fence(3, epoch(3)));
        beat(1, disk(State.LATE, 3_500));

        assertEquals(Map.of(), late.barred(nowMillis));
    }

    /// The leader needs a successor, and a recovering disk may be distrusted for minutes.
    @Test
    void aBarEndsWhenTheLastOtherReplicaIsToStop() {
        cluster(3, 1);
        beat(2);
        assertEquals(3, beat(1, disk(State.LATE, 3_000)));
        apply(Commands.fence(3, epoch(3)));
        beat(1, disk(State.RECOVERING, 3_000));
        assertEquals(Map.of(new BrokerId(1), Set.copyOf(all)), late.barred(nowMillis));

        apply(Commands.drain(2, epoch(2)));
        beat(1, disk(State.RECOVERING, 3_000));

        assertEquals(3, led(2));
        assertEquals(Map.of(), late.barred(nowMillis));

        beat(1, disk(State.LATE, 3_000));
        assertEquals(Set.of(new BrokerId(1)), late.barred(nowMillis).keySet(), "a disk that hangs is no successor");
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
