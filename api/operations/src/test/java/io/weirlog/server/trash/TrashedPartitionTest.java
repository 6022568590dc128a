package io.weirlog.server.trash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.Holding;
import io.weirlog.internal.v1.ReadTrashResponse;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrashedPartitionTest {
    private static final List<BrokerId> BROKERS =
            IntStream.rangeClosed(1, 4).mapToObj(BrokerId::new).toList();
    private static final BrokerId LEADER = BROKERS.getFirst();

    /// The model writes each log out as the epochs of its records. Broker 1 leads in epoch 2, and the others may have
    /// tails of epoch 1 that it lacks.
    @Test
    void aDeletedTopicGetsAllAcknowledgedRecordsOfOneHistory() {
        for (int seed = 0; seed < 5_000; seed++) {
            var random = new Random(seed);
            int fork = random.nextInt(10);
            int leaderEnd = fork + random.nextInt(10);
            int acknowledged = random.nextInt(leaderEnd + 1);
            var inSync = BROKERS.stream()
                    .filter(one -> one.equals(LEADER) || random.nextBoolean())
                    .toList();
            var logs = new HashMap<BrokerId, List<Integer>>();
            var held = new HashMap<BrokerId, Holding>();
            var absent = new HashSet<BrokerId>();
            var readable = new HashSet<Long>();
            for (var broker : BROKERS) {
                int shared = broker.equals(LEADER)
                        ? leaderEnd
                        : random.nextInt(inSync.contains(broker) ? acknowledged : 0, leaderEnd + 1);
                int end = shared == fork && !broker.equals(LEADER) ? fork + random.nextInt(20) : shared;
                var log = IntStream.range(0, end)
                        .mapToObj(offset -> offset < fork || offset >= shared ? 1 : 2)
                        .toList();
                logs.put(broker, log);
                boolean isFinal = broker.equals(LEADER) && random.nextBoolean();
                int watermark = isFinal ? acknowledged : random.nextInt(Math.min(shared, acknowledged) + 1);
                int evicted = random.nextInt(4) == 0 ? random.nextInt(end + 1) : 0;
                var holding = ranges(evicted, end).toBuilder();
                holding.getLogBuilder()
                        .setLogEndOffset(end)
                        .setHighWatermark(watermark)
                        .setHighWatermarkIsFinal(isFinal);
                if (end > 0) {
                    holding.getLogBuilder().setLastLeaderEpoch(log.getLast());
                }
                switch (random.nextInt(6)) {
                    case 0, 1 -> absent.add(broker);
                    case 2 -> {} // The broker has lost its copy.
                    default -> {
                        held.put(broker, holding.build());
                        LongStream.range(evicted, watermark).forEach(readable::add);
                    }
                }
            }

            var plan = TrashedPartition.of(image(inSync), true, 0, held, absent);

            var why = "seed " + seed;
            var witnesses = inSync.stream().filter(held::containsKey).toList();
            assertEquals(witnesses.isEmpty(), plan.isEndUnknown(), why);
            if (witnesses.isEmpty()
                    || held.getOrDefault(LEADER, ranges()).getLog().getHighWatermarkIsFinal()) {
                assertTrue(plan.end() <= acknowledged, why);
            }
            witnesses.forEach(one -> assertTrue(
                    plan.end() <= Objects.requireNonNull(logs.get(one)).size(), why));
            var copy = copy(plan, logs, held, why);
            assertTrue(copy.keySet().containsAll(readable), why);
            var histories = witnesses.isEmpty() ? List.of(LEADER) : witnesses;
            assertTrue(
                    histories.stream()
                            .map(one -> Objects.requireNonNull(logs.get(one)))
                            .anyMatch(log -> copy.entrySet().stream()
                                    .allMatch(record ->
                                            log.get(record.getKey().intValue()).equals(record.getValue()))),
                    why);
            if (!plan.losesFrom(0)) {
                assertTrue(LongStream.range(0, acknowledged).allMatch(copy::containsKey), why);
            } else if (!witnesses.isEmpty()) {
                assertTrue(copy.size() < plan.end(), why);
            }
        }
    }

    /// Returns the records of the pieces, on which all their holders must agree.
    private static Map<Long, Integer> copy(
            TrashedPartition plan, Map<BrokerId, List<Integer>> logs, Map<BrokerId, Holding> held, String why) {
        var copy = new HashMap<Long, Integer>();
        for (var piece : plan.pieces()) {
            for (var holder : piece.holders()) {
                assertTrue(
                        Objects.requireNonNull(held.get(holder)).getRanges(0).getStartOffset() <= piece.start(), why);
                for (long offset = piece.start(); offset < piece.end(); offset++) {
                    var record = Objects.requireNonNull(logs.get(holder)).get((int) offset);
                    assertEquals(copy.computeIfAbsent(offset, _ -> record), record, why);
                }
            }
        }
        return copy;
    }

    @Test
    void aGapInALiveTopicIsALossOnlyIfAnAbsentReplicaMayHaveIt() {
        var held = Map.of(LEADER, ranges(0, 10, 20, 30), BROKERS.get(1), ranges(5, 12));
        var all = TrashedPartition.of(image(BROKERS), false, 3, held, Set.of());
        assertEquals(List.of(new TrashedPartition.Gap(12, 20, false)), all.gaps());
        assertEquals(List.of(3L, 30L, 19L), List.of(all.start(), all.end(), all.offsets()));
        assertFalse(all.losesFrom(0) || all.mayHaveMore());

        var away = TrashedPartition.of(image(BROKERS), false, 0, held, Set.of(BROKERS.getLast()));
        assertTrue(away.losesFrom(19));
        assertFalse(away.losesFrom(20));
    }

    @Test
    void evictedOffsetsAreLostUnlessAnotherBrokerOrADeletedCopyHasThem() {
        var evicting = ranges(8, 10, 20, 25).toBuilder();
        evicting.addEvictedBuilder().setStartOffset(0).setEndOffset(8);
        evicting.addEvictedBuilder().setStartOffset(15).setEndOffset(20);
        evicting.addEvictedBuilder().setStartOffset(25).setEndOffset(30);
        var held = Map.of(LEADER, evicting.build(), BROKERS.get(1), ranges(5, 10));
        var plan = TrashedPartition.of(image(BROKERS), false, 2, held, Set.of());
        var later = List.of(
                new TrashedPartition.Gap(10, 15, false),
                new TrashedPartition.Gap(15, 20, true),
                new TrashedPartition.Gap(25, 30, true));
        assertEquals(new TrashedPartition.Gap(2, 5, true), plan.gaps().getFirst());
        assertEquals(later, plan.gapsFrom(5).toList());

        var copy = TrashedPartition.of(image(BROKERS), true, 0, Map.of(LEADER, deleted(12, 12)), Set.of());
        var completed = plan.completedBy(new TopicId(new UUID(1, 1)), copy);
        assertEquals(later, completed.gaps());
        assertEquals(plan.offsets() + 3, completed.offsets());
    }

    @Test
    void anAbsentReplicaMayHaveEarlierRecords() {
        var absent = Set.of(BROKERS.getLast());
        var held = Map.of(LEADER, ranges(5, 10));
        assertTrue(TrashedPartition.of(image(BROKERS), false, 0, held, absent).mayHaveMore());
        assertFalse(TrashedPartition.of(image(BROKERS), false, 5, held, absent).mayHaveMore());
    }

    @Test
    void anAbsentBrokerMayHaveTheRecordsOfAReplicaThatHasMovedAway() {
        var former = Set.of(new BrokerId(9));
        for (var held : List.of(ranges(5, 10), ranges(0, 3, 5, 10))) {
            var plan = TrashedPartition.of(image(BROKERS), false, 0, Map.of(LEADER, held), former);
            assertTrue(plan.mayHaveMore() && !plan.losesFrom(0), plan::toString);
        }
        assertFalse(TrashedPartition.of(image(BROKERS), false, 0, Map.of(LEADER, ranges(0, 10)), former)
                .mayHaveMore());
    }

    @Test
    void aCopyLosesTheRecordsThatWereEvictedAfterItBegan() {
        var plan = TrashedPartition.of(image(BROKERS), false, 0, Map.of(LEADER, ranges(5, 10)), Set.of());
        assertEquals(
                List.of(new TrashedPartition.Gap(3, 5, true)), plan.gapsFrom(3).toList());
        assertEquals(List.of(false, true, false), List.of(plan.losesFrom(0), plan.losesFrom(3), plan.losesFrom(5)));
    }

    @Test
    void aReplicaThatHasLostItsTailDoesNotShortenTheCopy() {
        var follower = BROKERS.get(1);
        var shortLeader = Map.of(LEADER, deleted(8, 5), follower, deleted(10, 7));
        assertEquals(
                10,
                TrashedPartition.of(image(BROKERS), true, 0, shortLeader, Set.of())
                        .end());
        var shortFollower = Map.of(BROKERS.get(2), deleted(4, 4), follower, deleted(10, 7));
        assertEquals(
                10,
                TrashedPartition.of(image(BROKERS), true, 0, shortFollower, Set.of(LEADER))
                        .end());
    }

    private static Holding deleted(long end, long highWatermark) {
        var holding = ranges(0, end).toBuilder();
        holding.getLogBuilder()
                .setLogEndOffset(end)
                .setHighWatermark(highWatermark)
                .setLastLeaderEpoch(2);
        return holding.build();
    }

    @Test
    void aCopyEndsAtTheLeadersStartAlthoughAFollowerHasDeletedMore() {
        var follower = BROKERS.get(1);
        var ahead = ranges(0, 12, 13, 14).toBuilder();
        ahead.addEvictedBuilder().setStartOffset(12).setEndOffset(13);
        var held = Map.of(LEADER, ranges(0, 8), follower, ahead.build());
        var whole = TrashedPartition.of(image(BROKERS), false, 0, held, Set.of());
        assertTrue(whole.losesFrom(0));

        var pieces = List.of(
                new TrashedPartition.Piece(0, 8, 0, List.of(LEADER, follower)),
                new TrashedPartition.Piece(8, 10, 0, List.of(follower)));
        assertEquals(new TrashedPartition(0, 10, pieces, List.of(), false, false), whole.before(10));
        assertEquals(whole, whole.before(14));

        var rest = TrashedPartition.of(image(BROKERS), false, 10, held, Set.of());
        assertEquals(new TrashedPartition(10, 10, List.of(), List.of(), false, false), rest.before(10));
    }

    @Test
    void aReaderFallsBackAndFindsTheEndOfDamage() {
        var asked = new ArrayList<BrokerId>();
        var piece = new TrashedPartition.Piece(0, 1_000, 0, BROKERS.subList(0, 2));
        var reader = new PieceReader(piece, (broker, from) -> {
            asked.add(broker);
            if (broker.equals(LEADER) && from == 900) {
                throw Status.UNAVAILABLE.asRuntimeException();
            }
            if (broker.equals(LEADER) || (from >= 100 && from < 177) || from >= 900) {
                throw Status.DATA_LOSS.asRuntimeException();
            }
            return ReadTrashResponse.getDefaultInstance();
        });
        assertTrue(reader.read(0).isPresent() && reader.read(1).isPresent());
        assertEquals(List.of(LEADER, BROKERS.get(1), BROKERS.get(1)), asked);
        assertEquals(Optional.empty(), reader.read(100));
        assertEquals(177, reader.endOfLoss(100));
        assertEquals(1_000, reader.endOfLoss(901));
        assertThrows(StatusRuntimeException.class, () -> reader.read(900));
    }

    private static Holding ranges(long... borders) {
        var holding = Holding.newBuilder();
        for (int i = 0; i < borders.length; i += 2) {
            if (borders[i] < borders[i + 1]) {
                holding.addRangesBuilder().setStartOffset(borders[i]).setEndOffset(borders[i + 1]);
            }
        }
        return holding.build();
    }

    private static PartitionImage image(List<BrokerId> inSync) {
        return new PartitionImage(0, BROKERS, inSync, Optional.of(LEADER), new LeaderEpoch(2), 0);
    }
}
