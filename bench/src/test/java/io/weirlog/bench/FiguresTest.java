package io.weirlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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
    void theTableOfAllStartsCountsTheRoundsWithFullProcessors() {
        for (var start = 1; start <= 3; start++) {
            var one = Figures.comparedByRounds(List.of("ours", "peer"), "peer");
            one.add("ms", "ours", 4, false);
            one.add("ms", "peer", start, start > 1);
            figures.addAll(one);
        }
        var table = new ByteArrayOutputStream();
        figures.print(new PrintStream(table, true, StandardCharsets.UTF_8));
        assertEquals(
                "| ms | 4.00 (4.00–4.00), ×2.000 | 2.00 (1.00–3.00) [processors full in 2 of 3] |",
                table.toString(StandardCharsets.UTF_8).lines().toList().getLast());
    }

    @Test
    void aMissingFigureHasNoRatio() {
        figures.add("only ours", "ours", 1);
        figures.add("only the peer's", "peer", 1);
        assertEquals(OptionalDouble.empty(), figures.ratio("only ours", "ours"));
        assertEquals(OptionalDouble.empty(), figures.ratio("only the peer's", "ours"));
    }
}
