package io.weirlog.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogEndTest {
    private static final int HISTORIES = 20_000;

    /// Each log is the list of the epochs that wrote its records. Leaders append, others copy them up to somewhere.
    @Test
    void whatALogLacksIsWhatComparingThemRecordByRecordFinds() {
        int lacking = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            var random = new Random(seed);
            var logs = new ArrayList<List<Integer>>(List.of(List.of(), List.of(), List.of()));
            for (int epoch = 0; epoch < 6; epoch++) {
                int leader = random.nextInt(logs.size());
                var log = new ArrayList<>(logs.get(leader));
                for (int i = random.nextInt(4); i > 0; i--) {
                    log.add(epoch);
                }
                logs.set(leader, log);
                for (int follower = 0; follower < logs.size(); follower++) {
                    int common = common(log, logs.get(follower));
                    if (follower != leader && random.nextBoolean()) {
                        logs.set(
                                follower,
                                List.copyOf(log.subList(0, common + random.nextInt(log.size() - common + 1))));
                    }
                }
            }
            for (var one : logs) {
                for (var other : logs) {
                    int expected = other.size() - common(one, other);
                    assertEquals(expected, end(one).lacksOf(end(other)), () -> one + " and " + other);
                    lacking += expected > 0 ? 1 : 0;
                }
            }
        }
        assertTrue(lacking > HISTORIES, "too few differ: " + lacking);
    }

    @Test
    void aLaterEpochCountsMoreThanALongerLog() {
        var longer = end(List.of(1, 1, 1, 1));
        var later = end(List.of(1, 1, 2));
        var empty = end(List.of());
        assertEquals(List.of(later, longer, empty), LogEnd.ranked(List.of(empty, longer, later)));
    }

    @Test
    void anEpochWithoutRecordsCountsOnlyBetweenTwoHistories() {
        var led = new LogEnd(new BrokerId(2), 0, 2, 0, List.of(new LogEnd.EpochEnd(5, 2), new LogEnd.EpochEnd(1, 2)));
        var empty = new LogEnd(new BrokerId(3), 0, 0, 0, List.of(new LogEnd.EpochEnd(7, 0)));
        var longer = end(List.of(1, 1, 1));
        var overruled = end(List.of(1, 4, 4, 4));
        assertEquals(List.of(longer, led, overruled, empty), LogEnd.ranked(List.of(empty, overruled, led, longer)));
    }

    @Test
    void aLogThatRetentionHasEmptiedBeatsOnlyOlderRecords() {
        var emptied = new LogEnd(new BrokerId(2), 3, 3, 0, List.of());
        var stale = end(List.of(1, 1));
        var longer = end(List.of(1, 1, 1, 1));
        assertEquals(List.of(longer, emptied, stale), LogEnd.ranked(List.of(stale, emptied, longer)));
    }

    @Test
    void aLogThatRetentionHasEmptiedBeatsTheTailOfAnEarlierEpoch() {
        var emptied = new LogEnd(new BrokerId(2), 3, 3, 0, List.of(new LogEnd.EpochEnd(5, 3)));
        var overruled = end(List.of(1, 1, 1, 1));
        var longer = end(List.of(1, 5, 5, 5));
        assertEquals(List.of(emptied, overruled), LogEnd.ranked(List.of(overruled, emptied)));
        assertEquals(List.of(longer, emptied), LogEnd.ranked(List.of(emptied, longer)));
    }

    private static int common(List<Integer> one, List<Integer> other) {
        int common = 0;
        while (common < Math.min(one.size(), other.size()) && one.get(common).equals(other.get(common))) {
            common++;
        }
        return common;
    }

    private static LogEnd end(List<Integer> log) {
        var epochs = new ArrayList<LogEnd.EpochEnd>();
        for (int offset = log.size(); offset > 0; offset--) {
            if (offset == log.size() || !log.get(offset).equals(log.get(offset - 1))) {
                epochs.add(new LogEnd.EpochEnd(log.get(offset - 1), offset));
            }
        }
        return new LogEnd(new BrokerId(1), 0, log.size(), 0, epochs);
    }
}
