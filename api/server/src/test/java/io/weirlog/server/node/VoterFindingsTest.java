package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.controller.VoterAnswer;
import io.weirlog.v1.DescribeQuorumResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// A report of committed entries makes a voter refuse candidates, so a wrong one must not last.
class VoterFindingsTest {
    private static final long TERM = 7;

    private final AtomicLong nanos = new AtomicLong();
    private final VoterFindings findings = new VoterFindings(nanos::get);

    @Test
    void aReportLapsesUnlessItIsRepeated() {
        report(2, 100);
        nanos.addAndGet(VoterFindings.REPORT_AGE_MAX.toNanos());
        report(3, 50);
        assertEquals(100, findings.commitEnd());
        nanos.incrementAndGet();
        assertEquals(50, findings.commitEnd());
    }

    @Test
    void aVoterThatHasGivenUpItsHistoryReportsAnew() {
        report(2, 100);
        report(2, 60);
        assertEquals(60, findings.commitEnd());
    }

    @Test
    void anotherHistoryAndARemovedVoterDoNotCount() {
        report(2, 100);
        findings.apart().add(new BrokerId(2));
        report(4, 100);
        assertEquals(0, findings.commitEnd());
    }

    @Test
    void aMissingViewKeepsTheReport() {
        report(2, 100);
        findings.committed(history(1), new VoterAnswer(history(2), DescribeQuorumResponse.getDefaultInstance()));
        assertEquals(100, findings.commitEnd());
    }

    private void report(int id, long commitEnd) {
        var view =
                DescribeQuorumResponse.newBuilder().setNodeId(id).setTerm(TERM).setCommitEnd(commitEnd);
        findings.committed(history(1), new VoterAnswer(history(id), view.build()));
    }

    private static VoterHistory history(int id) {
        var voters = List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
        return new VoterHistory(new BrokerId(id), TERM, voters, MetadataState.EMPTY.history(), 0, false);
    }
}
