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
    /// The test spells out the messages, because released brokers send these words without the field.
    @ParameterizedTest
    @CsvSource({
        "any words, true, DIRECTORY",
        "any words, false, REPAIR",
        "its data directory /b is offline: its journal cannot be replayed: full, false, JOURNAL",
        "its data directory has failed, false, DIRECTORY",
        "the log failed and takes no more writes until the node restarts, false, DIRECTORY"
    })
    void aFailedDirectoryIsKnownFromNewAndOlderBrokers(String failure, boolean field, End end) {
        var report = ReplicaReports.read(ReplicaState.newBuilder()
                .setFailure(failure)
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
        var broker = DescribeBrokerResponse.newBuilder().addFailedDirectories("/a: b: any words");
        broker.addDirectoryFailuresBuilder()
                .setDirectory("/a: b")
                .setReason("any words")
                .setJournalNotReplayed(true);
        assertEquals(
                List.of(new FailedDirectory("/a: b", "any words", true)),
                BrokerReports.failedDirectories(broker.build()));
    }
}
