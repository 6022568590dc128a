package io.weirlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class FiguresTest {
    private final Figures figures = Figures.comparedByRounds(List.of("ours", "peer"), "peer");

    @Test
    void theMedianOfAnEvenNumberOfRoundsLiesBetweenTheMiddleOnes() {
        List.of(9.0, 1.0, 2.0).forEach(value -> figures.add("ms", "ours", value));
        assertEquals(OptionalDouble.of(2), figures.median("ms", "ours"));
        figures.add("ms", "ours", 4);
        assertEquals(OptionalDouble.of(3), figures.median("ms", "ours"));
    }

    @Test
    void aMissingFigureHasNoRatio() {
        figures.add("only ours", "ours", 1);
        figures.add("only the peer's", "peer", 1);
        assertEquals(OptionalDouble.empty(), figures.ratio("only ours", "ours"));
        assertEquals(OptionalDouble.empty(), figures.ratio("only the peer's", "ours"));
    }
}
