package io.weirlog.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class GoalTableTest {
    @Test
    void eachGoalIsJudgedBesideItsOwnPeer() {
        var figures = Figures.comparedByRounds(List.of("new", "old", "slow", "fast"), "fast");
        figures.add("rate", "new", 6);
        figures.add("rate", "old", 3);
        figures.add("rate", "slow", 2);
        figures.add("rate", "fast", 12);
        var sides = new GoalTable.Sides("new", "old");
        var bytes = new ByteArrayOutputStream();
        new GoalTable()
                .atLeast(3, "rate", sides.beside("slow"))
                .atLeast(1, "rate", sides.beside("fast"))
                .atLeast(1, "rate", sides.beside("absent"))
                .atMost(5, "rate", sides)
                .atLeast(1, "another figure", sides)
                .print(figures, new PrintStream(bytes, true, UTF_8));
        assertEquals(
                List.of(
                        "| rate | new | slow: 2.00 | 6.00, ×3.000 | 3.00, ×1.500 | ≥ ×3.0 | met |",
                        "| rate | new | fast: 12.00 | 6.00, ×0.500 | 3.00, ×0.250 | ≥ ×1.0 | **missed** |",
                        "| rate | new | absent: – | 6.00 | 3.00 | ≥ ×1.0 | not measured |",
                        "| rate | new |  | 6.00 | 3.00 | ≤ 5.0 | **missed** |",
                        ""),
                bytes.toString(UTF_8).lines().skip(2).toList());
    }
}
