package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a sample of the swarm. `./check sim` runs more.
class SimTest {
    @Test
    @Tag("slow")
    void nothingIsLostAndTheClusterComesToRest() throws InterruptedException {
        assertEquals(0, Sweeps.run(System.out, "--from", "0", "--seeds", "5"), "the output names the failed seeds");
    }
}
