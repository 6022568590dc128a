package io.weirlog.server.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.server.status.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ClockNoticesTest {
    private static final String REMEDY = ": set the wrong clock, and check its NTP";

    /// One more node has answered too late to tell its time.
    private static List<String> notices(long... offsets) {
        var nodes = new HashMap<>(Map.of(new BrokerId(0), NodeReport.UNKNOWN));
        for (int i = 0; i < offsets.length; i++) {
            nodes.put(new BrokerId(i + 1), new NodeReport(NodeReport.UNKNOWN.facts(), OptionalLong.of(offsets[i])));
        }
        return LayoutNotices.ofClocks(nodes);
    }

    @Test
    void theNodeThatDiffersFromMostIsNamed() {
        assertEquals(List.of("the clock of node 1 is 45 s behind that of most nodes" + REMEDY), notices(-45_000, 0, 9));
        assertEquals(List.of("the clock of node 2 is 45 s ahead of that of node 1" + REMEDY), notices(0, 45_000));
    }

    @Test
    void theErrorOfAReadingIsNoSkew() {
        assertEquals(List.of(), notices(-2_000, 0, 2_000));
        assertEquals(List.of(), notices());
    }
}
