package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.SkippedEpochs;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.LonePartition;
import io.weirlog.replication.core.CutEvidence;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.core.PlainLog;
import io.weirlog.replication.directory.KeptTails.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 cuts the offsets 90 to 99 of epoch 3 for broker 2, which leads alone in epoch 5. Each digit is a broker.
class RiskyCutTest {
    private static List<BrokerId> brokers(String digits) {
        return digits.chars().mapToObj(digit -> new BrokerId(digit - '0')).toList();
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            eligible, watermark, compacted, answered, risk
            13,       90,        false,     false,    UNSURE
            1,        90,        false,     false,    UNSURE
            13,       90,        false,     true,     LOST
            1,        90,        true,      true,     LOST
            3,        90,        false,     true,     UNSURE
            3,        91,        false,     false,    LOST
            13,       91,        true,      false,    LOST
            3,        91,        true,      false,    UNSURE
            """)
    void recordsCountAsLostOnlyWithEvidenceOfAnAcknowledgement(
            String eligible, long watermark, boolean compacted, boolean answered, Risk risk) {
        var log = new PlainLog();
        log.isAnswered = answered;
        var assignment = assignment(eligible, compacted);
        var cut =
                RiskyCut.of(assignment, new BrokerId(1), log, new Offset(watermark), new Offset(90), CutEvidence.NONE);
        assertEquals(Optional.of(risk), cut.map(RiskyCut::risk));
    }

    /// The last rows restart a compacted log at 10. An empty `from` means that nothing is kept.
    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            eligible, wasEligible, overwritten, cut, commonEnd, from, risk
            3,        true,        true,        90,  0,         90,   LOST
            3,        true,        false,       90,  0,         90,   UNSURE
            3,        false,       true,        90,  0,         90,   UNSURE
            3,        false,       false,       10,  100,       ,
            3,        false,       false,       10,  90,        90,   UNSURE
            3,        false,       false,       10,  0,         10,   UNSURE
            1,        false,       false,       10,  100,       10,   LOST
            """)
    void theLeadersDetailsChangeWhatIsKept(
            String eligible,
            boolean wasEligible,
            boolean overwritten,
            long cut,
            long commonEnd,
            @Nullable Long from,
            Risk risk) {
        var evidence = new CutEvidence(new Offset(commonEnd), wasEligible, overwritten);
        assertEquals(
                Optional.ofNullable(from).map(first -> new RiskyCut(new Offset(first), risk)),
                RiskyCut.of(
                        assignment(eligible, true),
                        new BrokerId(1),
                        new PlainLog(),
                        new Offset(90),
                        new Offset(cut),
                        evidence));
    }

    /// The leader's epoch follows directly on the records' epoch only if the leap has passed all epochs between.
    @ParameterizedTest
    @CsvSource({"900000,", "900001, LOST"})
    void aLeapCountsAsOneElection(int epoch, @Nullable Risk risk) {
        var log = new PlainLog();
        log.isAnswered = true;
        var skipped = new SkippedEpochs(3, 899_996);
        var metadata =
                new PartitionMetadata(new LeaderEpoch(epoch), 9, brokers("123"), brokers("2"), 2, Map.of(), skipped);
        var end = new Offset(90);
        var cut = RiskyCut.of(assignment(metadata, "1", false), new BrokerId(1), log, end, end, CutEvidence.NONE);
        assertEquals(Optional.ofNullable(risk), cut.map(RiskyCut::risk));
    }

    @ParameterizedTest
    @CsvSource({"3, UNSURE", "4,"})
    void aReplicaThatHasLedSinceAnUncleanElectionKeepsNoDeletedRecords(int latestEpoch, @Nullable Risk risk) {
        var log = new PlainLog();
        log.latestEpoch = new LeaderEpoch(latestEpoch);
        var plain = assignment("3", false);
        var elections = new PartitionAssignment.Elections(Set.of(), false, Optional.of(new LeaderEpoch(4)));
        var assignment = new PartitionAssignment(
                plain.id(),
                plain.topic(),
                plain.leader(),
                plain.metadata(),
                Set.of(),
                elections,
                plain.logConfig(),
                Optional.empty());
        var cut = RiskyCut.of(assignment, new BrokerId(1), log, log.end(), new Offset(200), CutEvidence.NONE);
        assertEquals(Optional.ofNullable(risk), cut.map(RiskyCut::risk));
    }

    private static PartitionAssignment assignment(String eligible, boolean compacted) {
        var metadata = new PartitionMetadata(new LeaderEpoch(5), 9, brokers("123"), brokers("2"), 2, Map.of());
        return assignment(metadata, eligible, compacted);
    }

    private static PartitionAssignment assignment(PartitionMetadata metadata, String eligible, boolean compacted) {
        return new PartitionAssignment(
                LonePartition.ID,
                "orders",
                Optional.of(new BrokerId(2)),
                metadata,
                Set.of(),
                new PartitionAssignment.Elections(Set.copyOf(brokers(eligible)), false, Optional.empty()),
                LogConfig.builder().compacted(compacted).wasCompacted(compacted).build(),
                Optional.empty());
    }
}
