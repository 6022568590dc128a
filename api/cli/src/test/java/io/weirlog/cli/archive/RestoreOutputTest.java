package io.weirlog.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.RestoreReport;
import io.weirlog.v1.RestoreOverview;
import io.weirlog.v1.RestoredPartition;
import io.weirlog.v1.RestoredTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreOutputTest {
    @Test
    void onlyABackupHasAColumnForTheLatestRecord() {
        for (var backup : List.of("", "shop")) {
            var topic = RestoredTopic.newBuilder().addPartitions(RestoredPartition.getDefaultInstance());
            var report = new RestoreReport(
                    RestoreOverview.newBuilder().setBackup(backup).build(),
                    List.of(topic.build()),
                    List.of(),
                    List.of());
            assertEquals(!backup.isEmpty(), RestoreOutput.topics(report, "").contains("LATEST RECORD"));
            assertEquals(!backup.isEmpty(), RestoreOutput.result(report, report).contains("LATEST RECORD"));
        }
    }

    @Test
    void theJsonKeepsTheReleasedOrderOfItsKeys() {
        var report = new RestoreReport(RestoreOverview.getDefaultInstance(), List.of(), List.of(), List.of());
        assertEquals(
                "backup checkpoint_time topics groups queues users rules schemas other_entries notes problems",
                String.join(" ", RestoreOutput.json(report).keySet()));
    }
}
