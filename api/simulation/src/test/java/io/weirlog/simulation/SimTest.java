package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a sample of the swarm. `./check sim` runs more.
class SimTest {
    @Test
    @Tag("slow")
    void nothingIsLostAndTheClusterComesToRest() throws InterruptedException {
        assertEquals(0, Sweeps.run(System.out, "--from", "0", "--seeds", "5"), "the output names the failed seeds");
    }

    @Test
    @Tag("long")
    void brokenLinksLeadToADemotionThatEnds() {
        assertTrue(LongStream.iterate(0, seed -> seed + 1)
                .filter(seed -> Subject.ingredientsOf(seed).contains(Variation.BROKEN_LINKS))
                .limit(3)
                .mapToObj(SimRun::of)
                .anyMatch(run -> run.counts().containsKey("demotion ended")));
    }
}
