package io.weirlog.server.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.ReplicaState;
import io.weirlog.server.status.ReplicaReport.End;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaOutageTest {
    @ParameterizedTest
    @CsvSource({"true, DIRECTORY", "false, REPAIR"})
    void aFailedDirectoryIsKnownByItsField(boolean field, End end) {
        var report = ReplicaReports.read(ReplicaState.newBuilder()
                .setFailure("any words")
                .setDirectoryFailed(field)
                .build());
        assertEquals(end, report.outage().orElseThrow().end());
        assertEquals(report, ReplicaReports.read(ReplicaReports.message(LogRef.getDefaultInstance(), report)));
    }

    @Test
    void theJournalIsBlamedWithoutItsWords() {
        var replica = ReplicaState.newBuilder().setFailure("any words").setJournalNotReplayed(true);
        assertEquals(
                End.JOURNAL,
                ReplicaReports.read(replica.build()).outage().orElseThrow().end());
        var broker = DescribeBrokerResponse.newBuilder();
        broker.addDirectoryFailuresBuilder()
                .setDirectory("/a: b")
                .setReason("any words")
                .setJournalNotReplayed(true);
        assertEquals(
                List.of(new FailedDirectory("/a: b", "any words", true)),
                BrokerReports.failedDirectories(broker.build()));
    }
}
