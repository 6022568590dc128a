package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs [LateReplicas] and the metadata machine in virtual time, with the default timers and the latest probes.
class DemotionTest {
    private static final long TICK_MILLIS = 50;
    private static final long BEAT_MILLIS = 500;
    /// The first probe after a cut is sent this late.
    private static final long PROBE_MILLIS = 500;

    private static final long DEMOTED_MILLIS_MAX = 3_600;
    private static final long HOLD_MILLIS = 9_000;

    private LateReplicas late = new LateReplicas(3_000);
    private MetadataState state = MetadataState.EMPTY;
    private long nowMillis;
    private int controller;
    private int proposals;
    /// The verdict that the brokers have heard.
    private Optional<Demotion> told = Optional.empty();

    private final Map<List<Integer>, Long> waitingSince = new HashMap<>();
    private final Map<List<Integer>, Long> usual = new HashMap<>();
    private final Map<Integer, List<DiskDelay>> disks = new HashMap<>();
    private final Set<Integer> silent = new HashSet<>();
    private final Set<Integer> withoutReports = new HashSet<>();
    /// Each broker that was demoted, or 0 when a demotion ended.
    private final List<Integer> history = new ArrayList<>();

    private void apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    private MetadataImage image() {
        return MetadataImage.of(state);
    }

    private void cluster(int brokers) {
        IntStream.rangeClosed(1, brokers).forEach(id -> apply(Commands.register(id)));
        apply(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), 5));
        run(2_000);
    }

    private TopicPartition partition(int minInSync, int... replicas) {
        return topic(1, minInSync, replicas);
    }

    private TopicPartition topic(int partitions, int minInSync, int... replicas) {
        var id = new TopicId(new UUID(3, state.index()));
        var brokers = Arrays.stream(replicas).mapToObj(BrokerId::new).toList();
        apply(new MetadataCommand.CreateTopic(
                Commands.request(),
                new NewTopic(
                        "t" + state.index(),
                        id,
                        partitions,
                        replicas.length,
                        Collections.nCopies(partitions, brokers),
                        Map.of("min.insync.replicas", Integer.toString(minInSync)))));
        return new TopicPartition(id, partitions - 1);
    }

    private BrokerEpoch epoch(int broker) {
        return image().broker(new BrokerId(broker)).orElseThrow().epoch();
    }

    private void cutCalls(int from, int to) {
        waitingSince.put(List.of(from, to), nowMillis + PROBE_MILLIS);
    }

    private void cut(int one, int other) {
        cutCalls(one, other);
        cutCalls(other, one);
    }

    private void run(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += TICK_MILLIS;
            for (var broker : image().brokers()) {
                int id = broker.id().value();
                if (!silent.contains(id) && (nowMillis + id * 150L) % BEAT_MILLIS == 0) {
                    beat(id);
                }
            }
            late.tick(image(), nowMillis).ifPresent(relief -> {
                proposals++;
                relief.commands(Commands::request).forEach(this::apply);
                late.reliefEnded();
            });
            if (demoted() != (history.isEmpty() ? 0 : history.getLast())) {
                history.add(demoted());
            }
        }
    }

    private void beat(int from) {
        var delays = new ArrayList<LinkDelay>();
        for (var broker : image().brokers()) {
            var link = List.of(from, broker.id().value());
            long waitMillis = Math.max(0, nowMillis - waitingSince.getOrDefault(link, nowMillis));
            if (waitMillis > 0 || usual.containsKey(link)) {
                delays.add(new LinkDelay(broker.id(), broker.epoch(), waitMillis, usual.getOrDefault(link, 0L)));
            }
        }
        var id = new BrokerId(from);
        if (!withoutReports.contains(from)) {
            late.heardLinks(image(), nowMillis, id, epoch(from), from == controller, new LinkReport(delays, told));
        }
        assertEquals(List.of(), late.heard(image(), nowMillis, id, epoch(from), disks.getOrDefault(from, List.of())));
        told = late.demotion();
    }

    private int demoted() {
        return late.demotion().map(demotion -> demotion.broker().value()).orElse(0);
    }

    private String roles(TopicPartition id) {
        var partition = image().partition(id).orElseThrow();
        return partition.leader().orElseThrow() + " leads " + partition.inSyncReplicas();
    }

    private Set<TopicPartition> barred(int broker) {
        return late.barred(nowMillis).getOrDefault(new BrokerId(broker), Set.of());
    }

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
        assertEquals(Map.of(), late.barred(nowMillis));
        assertTrue(late.mayPreferredLead(image(), led));
        assertEquals(List.of(2, 0), history);
        assertEquals(1, proposals);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1", "3, 1"})
    void theCalleeOfALinkThatFailsInOneDirectionIsDemoted(int from, int to) {
        cluster(3);
        partition(2, to, from);
        cutCalls(from, to);

        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(to), history);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBrokerWithMostBadLinksIsDemotedThoughTheirReportsComeApart(boolean inbound) {
        cluster(5);
        controller = 3;
        for (int other : List.of(1, 2, 4, 5)) {
            cutCalls(inbound ? other : 3, inbound ? 3 : other);
            run(150);
        }

        run(20_000);

        assertEquals(List.of(3), history);
    }

    @Test
    void theActiveControllerIsSparedUnlessTheOtherEndHasSoleReplicas() {
        cluster(3);
        controller = 1;
        partition(2, 2, 1, 3);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);
        waitingSince.clear();
        run(20 * HOLD_MILLIS);

        partition(1, 2);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);

        assertEquals(List.of(2, 0, 1), history);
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

    /// Its connections recover one by one, so its first reports still have waits from the time of its absence.
    @ParameterizedTest
    @CsvSource({"true, 1500, 0", "false, 1500, 0", "true, 3600, 3"})
    void onlyTheWaitsAfterABrokersReturnCount(boolean fenced, long stuckMillis, int demoted) {
        cluster(3);
        silent.add(2);
        waitingSince.put(List.of(2, 3), nowMillis);
        run(2_800);
        if (fenced) {
            apply(Commands.fence(2, epoch(2)));
            silent.clear();
            run(20_000);
            apply(Commands.unfence(2, epoch(2)));
        }
        silent.clear();

        run(stuckMillis);

        assertEquals(demoted, demoted());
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

    @ParameterizedTest
    @ValueSource(longs = {2_000, 2_450, 2_900, 10_000})
    void aPausedBrokerIsNotDemotedEvenByTheReportsThatPrecedeItsAnswers(long pauseMillis) {
        cluster(3);
        for (int round = 0; round < 10; round++) {
            silent.add(2);
            waitingSince.put(List.of(1, 2), nowMillis);
            waitingSince.put(List.of(3, 2), nowMillis);
            run(pauseMillis);
            silent.clear();
            beat(2);
            run(200);
            waitingSince.clear();
            run(3_050);
        }

        assertEquals(List.of(), history);
    }

    @Test
    void nobodyIsDemotedWhileAllLinksAreBrokenOrSlow() {
        cluster(3);
        cut(1, 2);
        cut(1, 3);
        cut(2, 3);
        run(10_000);
        waitingSince.clear();

        usual.putAll(Map.of(List.of(1, 2), 900L, List.of(3, 2), 900L, List.of(2, 1), 600L, List.of(1, 3), 150L));
        run(10_000);

        assertEquals(List.of(), history);
    }

    @Test
    void aBrokerIsSlowIfMostOthersOrBothEndsOfALinkSaySo() {
        cluster(3);
        usual.put(List.of(1, 2), 850L);
        run(5_000);
        assertEquals(List.of(), history);

        usual.put(List.of(3, 2), 850L);
        run(1_000);
        usual.clear();
        run(2 * HOLD_MILLIS);
        controller = 1;
        usual.putAll(Map.of(List.of(1, 3), 600L, List.of(3, 1), 600L));
        run(1_000);

        assertEquals(List.of(2, 0, 3), history);
    }

    @Test
    void ofTwoBrokersOneIsDemotedForABrokenLinkButNotForASlowOne() {
        cluster(2);
        usual.putAll(Map.of(List.of(1, 2), 900L, List.of(2, 1), 900L));
        run(10_000);
        assertEquals(List.of(), history);

        controller = 1;
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);
        assertEquals(List.of(2), history);
    }

    @Test
    void aBrokerThatReportsNothingIsNeitherDemotedNorCausesADemotion() {
        withoutReports.add(2);
        cluster(3);
        cut(1, 2);

        run(10_000);

        assertEquals(List.of(), history);
    }

    @Test
    void aSecondFaultWaitsUntilTheFirstHasEndedButNotForItsHoldTime() {
        cluster(5);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);
        cutCalls(3, 4);
        run(10_000);
        assertEquals(List.of(2), history);

        waitingSince.remove(List.of(1, 2));
        run(BEAT_MILLIS + 100);
        assertEquals(List.of(2, 4), history);
    }

    @Test
    void aFlappingLinkIsHeldLongerEachTime() {
        cluster(3);
        for (int round = 0; round < 20; round++) {
            cut(1, 2);
            run(5_000);
            waitingSince.clear();
            run(25_000);
        }

        assertEquals(List.of(1, 0, 1, 0, 1), history);
        assertEquals(4 * HOLD_MILLIS, late.demotion().orElseThrow().holdMillis());
    }

    @Test
    void aNewControllerContinuesTheDemotionFromItsFirstAnswerOn() {
        cluster(3);
        controller = 1;
        var id = partition(2, 2, 1, 3);
        var ends = partition(2, 2, 1);
        cut(1, 2);
        run(DEMOTED_MILLIS_MAX);

        late.deactivate();
        controller = 2;
        beat(3);
        assertEquals(Set.of(id), barred(2));

        run(30_000);
        assertEquals(List.of(2), history);
        assertEquals("2 leads [2, 1]", roles(ends));
    }

    @Test
    void aNewControllerJudgesAFaultThatBeganBeforeItsTerm() {
        cluster(3);
        cutCalls(1, 2);
        run(2_500);

        late.deactivate();
        run(3 * BEAT_MILLIS);

        assertEquals(List.of(2), history);
    }

    @Test
    void aDemotionEndsWithTheBrokersService() {
        cluster(3);
        cutCalls(1, 2);
        run(DEMOTED_MILLIS_MAX);

        apply(Commands.fence(2, epoch(2)));
        run(100);

        assertEquals(List.of(2, 0), history);
    }

    @Test
    void aLongerSessionToleratesLongerWaits() {
        late = new LateReplicas(60_000);
        cluster(3);
        cutCalls(1, 2);

        run(50_000);
        assertEquals(List.of(), history);
        run(1_100);
        assertEquals(List.of(2), history);
    }
}
