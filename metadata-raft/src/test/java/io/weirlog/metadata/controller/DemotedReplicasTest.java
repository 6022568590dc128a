package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.core.MetadataLimits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What becomes of a demoted broker's leaderships and in-sync replicas.
class DemotedReplicasTest extends DemotionFixture {
    @Test
    void oneEndOfABrokenLinkLeavesAndIsBarredUntilTheLinkHasBeenGoodForAWhile() {
        cluster(3);
        var led = partition(2, 2, 1, 3);
        var followed = partition(2, 1, 2, 3);
        partition(2, 1, 3, 2);
        cut(1, 2);

        run(DEMOTED_MILLIS_MAX);
        assertEquals("1 leads [1, 3]", roles(led));
        assertEquals("1 leads [1, 3]", roles(followed));
        assertFalse(late.mayPreferredLead(image(), led));
        assertTrue(late.mayPreferredLead(image(), followed));

        run(60_000);
        waitingSince.clear();
        run(HOLD_MILLIS - BEAT_MILLIS);
        assertEquals(3, barred(2).size());

        run(3 * BEAT_MILLIS);
        assertEquals(Map.of(), late.barred(new BrokerId(1), nowMillis));
        assertTrue(late.mayPreferredLead(image(), led));
        assertEquals(List.of(2, 0), history);
        assertEquals(1, proposals);
    }

    @Test
    void aPartitionThatNeedsTheDemotedReplicaKeepsItAndGetsALeaderThatItCanCall() {
        cluster(3);
        controller = 1;
        var pair = partition(2, 2, 3);
        var all = partition(3, 1, 2, 3);
        var ends = partition(2, 2, 1);
        var spare = partition(1, 2, 1);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);
        var sole = partition(1, 2);

        run(10_000);

        assertEquals("3 leads [2, 3]", roles(pair));
        assertEquals("3 leads [1, 2, 3]", roles(all));
        assertFalse(late.mayPreferredLead(image(), all));
        assertEquals("2 leads [2, 1]", roles(ends), "no leader could serve it");
        assertEquals("1 leads [1]", roles(spare));
        assertEquals("2 leads [2]", roles(sole));
        assertEquals(Set.of(spare), barred(2));
        assertEquals(1, proposals);
    }

    @Test
    void aBrokerThatCannotBeCalledStillFollowsWhereItIsNeeded() {
        cluster(3);
        var ends = partition(2, 2, 1);
        cutCalls(1, 2);

        run(DEMOTED_MILLIS_MAX);

        assertEquals("1 leads [2, 1]", roles(ends));
    }

    @Test
    void newPartitionsLeaveTheDemotedBrokerAtOnceInCommandsOfBoundedSize() {
        cluster(3);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);

        var last = topic(MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX + 1, 2, 2, 3, 1);
        run(200);

        assertEquals("3 leads [3, 1]", roles(last));
        assertEquals(2, proposals);
    }

    @Test
    void theDemotedBrokerMayJoinAgainWhenAnotherFails() {
        cluster(3);
        var id = partition(2, 1, 2, 3);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(Set.of(id), barred(2));

        apply(Commands.fence(3, epoch(3)));
        run(100);

        assertEquals(Set.of(), barred(2));
    }

    @Test
    void theDemotedBrokerMayJoinAgainWhileAnotherDiskIsLate() {
        cluster(3);
        var id = partition(2, 1, 2, 3);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        waitingSince.clear();

        disks.put(3, List.of(new DiskDelay(DiskDelay.State.LATE, 5_000, List.of(id))));
        run(2 * BEAT_MILLIS);

        assertEquals(List.of(2), history);
        assertEquals(Set.of(), barred(2));
    }

    @Test
    void theMinimumIsNotLeftToADrainingBroker() {
        cluster(3);
        var id = partition(1, 3, 2);
        apply(Commands.drain(3, epoch(3)));
        assertEquals("2 leads [3, 2]", roles(id));
        cutCalls(1, 2);

        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(2), history);
        assertEquals("2 leads [3, 2]", roles(id));
        assertEquals(Set.of(), barred(2));
    }

    @Test
    void aDrainingBrokerMeetsTheMinimumIfTheLinkBetweenTheOthersIsBroken() {
        cluster(3);
        controller = 1;
        var id = partition(2, 2, 3, 1);
        apply(Commands.drain(3, epoch(3)));
        cut(1, 2);

        run(DEMOTED_MILLIS_MAX);

        assertEquals("1 leads [3, 1]", roles(id));
        assertEquals(Set.of(id), barred(2));
    }

    @Test
    void theDemotedBrokerMayJoinAgainToSucceedADrainingOne() {
        cluster(3);
        var id = partition(1, 3, 2);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(Set.of(id), barred(2));

        apply(Commands.drain(3, epoch(3)));
        run(100);

        assertEquals(Set.of(), barred(2));
    }

    @Test
    void theMinimumIsNotLeftToABrokerThatMayBeDead() {
        cluster(3);
        var id = partition(2, 1, 2, 3);
        silent.add(3);
        cutCalls(1, 2);

        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(2), history);
        assertEquals("1 leads [1, 2, 3]", roles(id));
    }
}
