package io.weirlog.server.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LargeClusterTest {
    @Test
    @Tag("slow")
    void aTinyClusterHasAllItsFigures() throws Exception {
        var costs = new LargeCluster(new LargeCluster.Size(6, 100, 20, 2)).measure(1);

        // The zone has two brokers, and a replica of each partition: those of three topics and of `__offsets`.
        assertEquals(2 + 3 * 50 + 16, costs.median(LargeCluster.ZONE_LOSS + LargeCluster.EVENTS));
        assertEquals(0, costs.median(LargeCluster.GROUPS_REFUSED));
        var printed = new ByteArrayOutputStream();
        LargeCluster.print(costs, costs, costs, new PrintStream(printed, true, StandardCharsets.UTF_8));
        assertTrue(printed.toString(StandardCharsets.UTF_8).endsWith("MiB: met\n"), printed::toString);
    }
}
