package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Execution(ExecutionMode.CONCURRENT)
class ReplicatedPartitionsTest extends ThreeBrokers {
    @ParameterizedTest
    @EnumSource
    void whatIsAcknowledgedByAllIsOnAllReplicas(Durability durability) throws Exception {
        lagMax = Duration.ofSeconds(30);
        start(LogConfig.builder().durability(durability).build(), 2);
        for (var i = 0; i < 50; i++) {
            var appended = appended(ONE);
            assertEquals(2L * i, appended.baseOffset().value());
            assertEquals(3, appended.acknowledgedBy());
        }
        awaitSameLogs(ALL, 100);
    }

    @Test
    void manyAppendsInFlightReachAllReplicasInOrder() throws Exception {
        lagMax = Duration.ofSeconds(30);
        start(LogConfig.defaults(), 2);
        var results = new ArrayList<CompletableFuture<AppendResult>>();
        for (var i = 0; i < 800; i++) {
            results.add(append(ONE, Acks.ALL));
        }
        for (var i = 0; i < results.size(); i++) {
            var appended =
                    assertInstanceOf(AppendResult.Appended.class, results.get(i).get(20, TimeUnit.SECONDS));
            assertEquals(2L * i, appended.baseOffset().value());
        }
        awaitSameLogs(ALL, 1600);
    }

    /// They are sent what was written while it is at hand.
    @Test
    void nobodyReadsTheLogForFollowersThatKeepUp() throws Exception {
        lagMax = Duration.ofSeconds(30);
        start(LogConfig.defaults(), 3);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        var before = disk.reads();
        for (var i = 0; i < 50; i++) {
            appended(ONE);
        }
        assertEquals(before, disk.reads());
        awaitSameLogs(ALL, 102);
    }

    @Test
    void aFollowerThatIsGoneLeavesTheInSyncSetAndComesBack() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        reachable.remove(ONE);
        transport(THREE).cut(ONE);
        var waits = append(ONE, Acks.ALL);
        await(() -> controller().current().metadata().inSync().equals(List.of(ONE, TWO)));
        assertInstanceOf(AppendResult.Appended.class, waits.get(20, TimeUnit.SECONDS));
        reachable.put(ONE, broker(ONE).followers());
        await(() -> controller().current().metadata().inSync().size() == 3);
        assertEquals(3, appended(ONE).acknowledgedBy());
        awaitSameLogs(ALL, 6);
    }

    @Test
    void withTooFewInSyncNothingIsAcknowledgedToThoseWhoWaitForAll() throws Exception {
        start(LogConfig.defaults(), 3);
        appended(ONE);
        reachable.remove(ONE);
        transport(TWO).cut(ONE);
        await(() -> broker(ONE).isUnderMinInSync(ID));
        var refused = assertInstanceOf(
                AppendResult.NotAppended.class, append(ONE, Acks.ALL).get(20, TimeUnit.SECONDS));
        assertEquals(new AppendRefusal.NotEnoughReplicas(2, 3), refused.refusal());
        assertInstanceOf(AppendResult.Appended.class, append(ONE, Acks.LEADER).get(20, TimeUnit.SECONDS));
    }

    @Test
    void aNewLeaderGoesOnAndTheOldOneCutsWhatNobodyElseHas() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        isolateTheFirst();
        var lost = append(ONE, Acks.ALL);
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading leading
                && leading.log().logEndOffset().equals(new Offset(4)));
        replaceTheFirst();
        var unknown = assertInstanceOf(AppendResult.Unknown.class, lost.get(20, TimeUnit.SECONDS));
        assertEquals(AppendResult.UnknownCause.LEADERSHIP_LOST, unknown.cause());
        await(() -> broker(TWO).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(2, appended(TWO).baseOffset().value());
        reachable.put(ONE, broker(ONE).followers());
        controller().unfence();
        await(() -> controller().current().metadata().inSync().size() == 3);
        assertEquals(3, appended(TWO).acknowledgedBy());
        awaitSameLogs(ALL, 6);
    }

    /// Nobody hears the leader any more; what it appends stays its own. It cannot take the others out of the
    /// in-sync set, however slow the machine is: else it would append nothing.
    private void isolateTheFirst() {
        await(() -> controller().current().metadata().inSync().size() == 3);
        withoutController.add(ONE);
        reachable.remove(ONE);
        transport(TWO).cut(ONE);
        transport(THREE).cut(ONE);
    }

    private void replaceTheFirst() {
        controller().elect(TWO);
        withoutController.remove(ONE);
        controller().publish();
    }

    /// P1: nobody is told that something is safe because it was sent twice.
    @Test
    void aRepeatedBatchIsAnsweredOnceTheFirstCounts() throws Exception {
        start(LogConfig.defaults(), 2);
        appended(ONE);
        reachable.remove(ONE);
        transport(TWO).cut(ONE);
        transport(THREE).cut(ONE);
        var first = append(ONE, 0);
        var again = append(ONE, 0);
        await(() -> broker(ONE).isUnderMinInSync(ID));
        var refused = append(ONE, 2);
        assertInstanceOf(AppendResult.NotAppended.class, refused.get(20, TimeUnit.SECONDS), "too few in sync");
        var late = append(ONE, 0);
        // The owner takes them in order.
        assertInstanceOf(AppendResult.Appended.class, append(ONE, Acks.LEADER).get(20, TimeUnit.SECONDS));
        assertTrue(Stream.of(first, again, late).noneMatch(CompletableFuture::isDone));
        reachable.put(ONE, broker(ONE).followers());
        var appended = assertInstanceOf(AppendResult.Appended.class, first.get(20, TimeUnit.SECONDS));
        assertEquals(new Offset(2), appended.baseOffset());
        assertEquals(Optional.of(new Offset(2)), firstOffset(again));
        assertEquals(Optional.of(new Offset(2)), firstOffset(late));
    }

    private static Optional<Offset> firstOffset(CompletableFuture<AppendResult> repeated) throws Exception {
        return assertInstanceOf(AppendResult.Repeated.class, repeated.get(20, TimeUnit.SECONDS))
                .first()
                .map(AppendResult.First::baseOffset);
    }

    /// P2: what a log says of its producers is the same for whoever has it, and is cut with it.
    @Test
    void aNewLeaderTellsRepeatedBatchesAsTheOldOneDid() throws Exception {
        start(LogConfig.defaults(), 2);
        for (var i = 0; i < 7; i++) {
            assertInstanceOf(AppendResult.Appended.class, append(ONE, 2 * i).get(20, TimeUnit.SECONDS));
        }
        awaitSameLogs(ALL, 14);
        isolateTheFirst();
        var lost = append(ONE, 14);
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading leading
                && leading.log().logEndOffset().equals(new Offset(16)));
        replaceTheFirst();
        assertInstanceOf(AppendResult.Unknown.class, lost.get(20, TimeUnit.SECONDS));
        await(() -> broker(TWO).view(ID).orElseThrow() instanceof PartitionView.Leading);
        for (var i = 2; i < 7; i++) {
            assertEquals(Optional.of(new Offset(2L * i)), firstOffset(append(TWO, 2 * i)));
        }
        assertEquals(Optional.empty(), firstOffset(append(TWO, 0)));
        var other = append(TWO, Acks.ALL).get(20, TimeUnit.SECONDS);
        assertEquals(
                new Offset(14),
                assertInstanceOf(AppendResult.Appended.class, other).baseOffset());
        var again = append(TWO, 14).get(20, TimeUnit.SECONDS);
        assertEquals(
                new Offset(16),
                assertInstanceOf(AppendResult.Appended.class, again).baseOffset());
        reachable.put(ONE, broker(ONE).followers());
        controller().unfence();
        await(() -> controller().current().metadata().inSync().size() == 3);
        awaitSameLogs(ALL, 18);
        // The former leader had the batch elsewhere, and cut it away.
        controller().elect(ONE);
        await(() -> broker(ONE).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(Optional.of(new Offset(16)), firstOffset(append(ONE, 14)));
        assertEquals(Optional.of(new Offset(12)), firstOffset(append(ONE, 12)));
    }

    @ParameterizedTest
    @EnumSource
    void whatIsDeletedByRequestIsGoneOnAllReplicasAndStaysSo(Durability durability) throws Exception {
        start(LogConfig.builder().durability(durability).build(), 2);
        for (var i = 0; i < 10; i++) {
            appended(ONE);
        }
        assertEquals(new DeletionResult.NotLeader(), delete(TWO, 7));
        // One that is away hears of it when it is back.
        transport(THREE).cut(ONE);
        assertEquals(new DeletionResult.Begins(new Offset(7)), delete(ONE, 7));
        await(() -> ALL.stream().allMatch(replica -> logStart(replica) == 7));
        awaitSameLogs(ALL, 20);
        controller().elect(TWO);
        await(() -> broker(TWO).view(ID).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(20, appended(TWO).baseOffset().value());
        brokers.values().forEach(ReplicaManager::close);
        brokers.clear();
        reachable.clear();
        for (var id : ALL) {
            start(id);
        }
        controller().publish();
        for (var broker : brokers.values()) {
            assertTrue(broker.assignments().awaitOpen(List.of(ID), 20_000));
        }
        ALL.forEach(replica -> assertEquals(7, logStart(replica)));
        assertEquals(22, appended(TWO).baseOffset().value());
    }

    private DeletionResult delete(BrokerId broker, long before) throws Exception {
        return broker(broker).deleteRecords(ID, Optional.of(new Offset(before))).get(20, TimeUnit.SECONDS);
    }

    private long logStart(BrokerId broker) {
        return broker(broker).view(ID).orElseThrow() instanceof PartitionView.Open open
                ? open.log().logStartOffset().value()
                : -1;
    }

    /// It is not alone in the in-sync set, and nobody has acknowledged anything yet in its new life.
    @ParameterizedTest
    @EnumSource
    void aLeaderThatComesBackServesReadersAtOnce(Durability durability) throws Exception {
        start(LogConfig.builder().durability(durability).build(), 2);
        for (var i = 0; i < 10; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, 20);
        brokers.values().forEach(ReplicaManager::close);
        brokers.clear();
        reachable.clear();
        start(ONE);
        controller().publish();
        assertTrue(broker(ONE).assignments().awaitOpen(List.of(ID), 20_000));
        var leading = assertInstanceOf(
                PartitionView.Leading.class, broker(ONE).view(ID).orElseThrow());
        assertEquals(new Offset(20), leading.highWatermark());
        assertTrue(leading.knowsItsEnd());
    }
}
