package io.weirlog.server.status;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.server.replication.RepairMessages;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaDownloadsTest {
    @Test
    void anOldBrokerIsAskedForMoreLogsThanOneRequestHolds() {
        var heads = new LinkedHashMap<LogRef, ArchiveHead>();
        for (int partition = 0; partition <= BrokerReports.LOGS_MAX; partition++) {
            heads.put(RepairMessages.log(new TopicPartition(new TopicId(new UUID(0, 1)), partition)), headAt(5));
        }
        assertTrue(ReplicaDownloads.coverHeads(heads, ReplicaDownloadsTest::logsEndingAtFive));

        heads.put(heads.lastEntry().getKey(), headAt(6));
        assertFalse(ReplicaDownloads.coverHeads(heads, ReplicaDownloadsTest::logsEndingAtFive));
    }

    private static ArchiveHead headAt(long end) {
        return ArchiveHead.emptyAt(new Offset(end), Optional.empty(), 1);
    }

    private static DescribeBrokerResponse logsEndingAtFive(List<LogRef> logs) {
        var answer = DescribeBrokerResponse.newBuilder();
        BrokerApi.partitions(logs)
                .forEach(id ->
                        answer.addLogsBuilder().setLog(RepairMessages.log(id)).setEndOffset(5));
        return answer.build();
    }
}
