package io.weirlog.common;

import static io.weirlog.common.OffsetGaps.UNIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OffsetGapsTest {
    /// An offset at which a record begins, and how many records precede it.
    private record Place(long offset, long records) {}

    @Test
    void countsTheRecordsBetweenAnyTwoOfThemAfterManyFailovers() {
        var random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++) {
            var gaps = OffsetGaps.NONE;
            var partitions = new ArrayList<ArrayDeque<Place>>();
            for (int failover = 0; failover < 4; failover++) {
                partitions.add(new ArrayDeque<>(List.of(new Place(0, 0))));
                for (var places : partitions) {
                    long written = random.nextLong(1L << random.nextInt(1, 34));
                    places.add(new Place(
                            places.getLast().offset() + written,
                            places.getLast().records() + written));
                }
                long lag = random.nextLong(3L * UNIT);
                var gap = OffsetGaps.Gap.after(
                        partitions.stream()
                                .map(places -> places.getLast().offset())
                                .toList(),
                        lag);
                assertTrue(gap.size() > lag + UNIT / 2);
                partitions.forEach(places -> places.add(new Place(
                        places.getLast().offset() + gap.size(), places.getLast().records())));
                gaps = OffsetGaps.parse(gaps.with(gap).text()).orElseThrow();
            }
            for (int number = 0; number < partitions.size(); number++) {
                for (var from : partitions.get(number)) {
                    for (var to : partitions.get(number)) {
                        assertEquals(
                                Math.max(0, to.records() - from.records()),
                                gaps.of(number).between(from.offset(), to.offset()));
                    }
                }
            }
        }
    }

    @Test
    void aLogThatWasRestoredToATimeBeforeItsGapCountsItsRecords() {
        var gaps = OffsetGaps.NONE.with(OffsetGaps.Gap.after(List.of(100L), 0));
        assertEquals(500, gaps.between(50, 550));
        assertEquals(500, gaps.between(UNIT, UNIT + 500L));
        assertEquals(OffsetGaps.NONE, gaps.before(550));
    }

    @Test
    void refusesOtherTexts() {
        for (var text :
                List.of(",", "1/2", "1/2/3,", "1/-2/3", "1/2/" + "9".repeat(19), "1/2/3,".repeat(40) + "1/2/3")) {
            assertEquals(Optional.empty(), OffsetGaps.parse(text), text);
        }
    }
}
