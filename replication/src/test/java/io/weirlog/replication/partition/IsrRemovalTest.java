package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.IsrProposal;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.IsrController.Result;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IsrRemovalTest {
    private static final BrokerId SELF = new BrokerId(1);

    private final IsrRemoval selfRemoval = new IsrRemoval(SELF);

    private static PartitionAssignment assignment(int leader, long partitionEpoch, int... inSync) {
        var replicas = Stream.of(1, 2, 3).map(BrokerId::new).toList();
        var standings = replicas.stream()
                .collect(Collectors.toMap(
                        Function.identity(), _ -> new PartitionMetadata.Standing(new BrokerEpoch(7), true)));
        var metadata = new PartitionMetadata(
                new LeaderEpoch(4),
                partitionEpoch,
                replicas,
                Arrays.stream(inSync).mapToObj(BrokerId::new).toList(),
                1,
                standings);
        return new PartitionAssignment(
                new TopicPartition(new TopicId(new UUID(1, 1)), 0),
                "t",
                Optional.of(new BrokerId(leader)),
                metadata,
                LogConfig.defaults());
    }

    private static PartitionAssignment withEligible(PartitionAssignment base, int eligible, boolean unclean) {
        return new PartitionAssignment(
                base.id(),
                base.topic(),
                base.leader(),
                base.metadata(),
                Set.of(),
                new PartitionAssignment.Elections(Set.of(new BrokerId(eligible)), unclean, Optional.empty()),
                base.logConfig(),
                Optional.empty());
    }

    private static void assertAsksEvery(long millis, PartitionAssignment assignment) {
        var removal = new IsrRemoval(SELF);
        for (var now = 0L; now < 10 * millis; now += millis) {
            assertTrue(removal.ask(assignment, now).isPresent(), "at " + now);
            removal.answered(new Result.Refused(false));
            assertTrue(removal.ask(assignment, now + millis - 1).isEmpty(), "after " + now);
        }
    }

    private static List<BrokerId> ids(IsrProposal proposal) {
        return proposal.inSync().stream().map(IsrProposal.Member::id).toList();
    }

    @Test
    void asksOnceForTheSetWithoutItself() {
        var asked = selfRemoval.ask(assignment(2, 5, 1, 2, 3), 0).orElseThrow();
        assertEquals(List.of(new BrokerId(2), new BrokerId(3)), ids(asked));
        assertEquals(5, asked.partitionEpoch());
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 60_000).isEmpty(), "no answer yet");
    }

    @Test
    void isThroughOnceTheMetadataKnow() {
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 0).isPresent());
        selfRemoval.answered(new Result.Altered(new LeaderEpoch(4), 6));
        assertFalse(selfRemoval.isThrough(assignment(2, 5, 1, 2, 3)));
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 60_000).isEmpty(), "the metadata are about to say so");
        assertTrue(selfRemoval.isThrough(assignment(2, 6, 2, 3)));
        assertTrue(selfRemoval.ask(assignment(2, 6, 2, 3), 60_000).isEmpty());
    }

    @Test
    void aLeaderIsThroughOnlyWhenSomebodyElseLeads() {
        assertTrue(selfRemoval.ask(assignment(1, 5, 1, 2), 0).isPresent());
        selfRemoval.answered(new Result.Altered(new LeaderEpoch(5), 6));
        assertFalse(selfRemoval.isThrough(assignment(1, 6, 2)));
        assertTrue(selfRemoval.isThrough(assignment(2, 6, 2)));
    }

    @Test
    void asksAgainAfterAWhileOrWhenTheMetadataChange() {
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 0).isPresent());
        selfRemoval.answered(new Result.Unknown());
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 499).isEmpty());
        assertEquals(
                5, selfRemoval.ask(assignment(2, 5, 1, 2, 3), 500).orElseThrow().partitionEpoch());
        selfRemoval.answered(new Result.Refused(true));
        assertEquals(
                6, selfRemoval.ask(assignment(2, 6, 1, 2), 501).orElseThrow().partitionEpoch());
    }

    @Test
    void repeatsALostRequestSoonHoweverLongTheControllerIsAway() {
        assertAsksEvery(500, assignment(1, 5, 1, 2));
        assertAsksEvery(500, assignment(2, 5, 2));
        assertAsksEvery(500, withEligible(assignment(2, 5, 2), 1, false));
        assertAsksEvery(500, withEligible(assignment(2, 5, 2), 1, true));
        assertAsksEvery(500, withEligible(assignment(1, 5, 1), 2, false));
    }

    @Test
    void asksRarelyWhereTheControllerMayKeepRefusing() {
        assertAsksEvery(5_000, assignment(1, 5, 1));
        assertAsksEvery(5_000, withEligible(assignment(1, 5, 1), 2, true));
    }

    @Test
    void leavesAgainIfItIsCountedAgain() {
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 0).isPresent());
        selfRemoval.answered(new Result.Altered(new LeaderEpoch(4), 6));
        assertEquals(
                7,
                selfRemoval.ask(assignment(2, 7, 1, 2, 3), 60_000).orElseThrow().partitionEpoch());
    }

    @Test
    void leavesAgainIfItHasBecomeEligibleSince() {
        assertTrue(selfRemoval.ask(assignment(2, 5, 1, 2, 3), 0).isPresent());
        selfRemoval.answered(new Result.Altered(new LeaderEpoch(4), 6));
        var eligible = withEligible(assignment(2, 8, 2), 1, false);
        assertFalse(selfRemoval.isThrough(eligible));
        assertTrue(selfRemoval.ask(eligible, 60_000).isPresent());
    }

    @Test
    void anOnlyReplicaStays() {
        var alone = PartitionAssignment.alone(
                new TopicPartition(new TopicId(new UUID(1, 1)), 0), "t", SELF, LogConfig.defaults());
        assertTrue(selfRemoval.ask(alone, 0).isEmpty());
    }
}
