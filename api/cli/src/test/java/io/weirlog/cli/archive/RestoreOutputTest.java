package io.weirlog.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.RestoreReport;
import io.weirlog.v1.RestoreOverview;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreOutputTest {
    @Test
    void theJsonKeepsTheReleasedOrderOfItsKeys() {
        var report = new RestoreReport(RestoreOverview.getDefaultInstance(), List.of(), List.of(), List.of());
        assertEquals(
                "backup checkpoint_time topics groups queues users rules schemas other_entries notes problems",
                String.join(" ", RestoreOutput.json(report).keySet()));
    }
}
