package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.LonePartition;
import io.weirlog.replication.core.PartitionMetadata;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The log of broker 1 is missing. Each digit is a broker.
class ShortLogTest {
    private static List<BrokerId> brokers(String digits) {
        return digits.chars().mapToObj(digit -> new BrokerId(digit - '0')).toList();
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            replicas, in sync, eligible, adding, unclean, saved, serves
            123,      23,      '',       '',     false,   true,  true
            123,      '',      '',       '',     false,   true,  true
            123,      12,      '',       '',     false,   true,  false
            123,      12,      '',       '',     false,   false, false
            123,      12,      '',       '',     true,    true,  false
            123,      2,       1,        '',     false,   true,  false
            123,      1,       2,        '',     false,   false, false
            123,      1,       '',       '',     false,   true,  false
            123,      1,       '',       '',     false,   false, true
            123,      1,       '',       '',     true,    true,  true
            1,        1,       '',       '',     false,   true,  true
            12,       1,       '',       2,      false,   true,  true
            123,      12,      '',       23,     false,   true,  false
            """)
    void servesOnlyWhereNoOtherReplicaLosesRecordsByIt(
            String replicas,
            String inSync,
            String eligible,
            String adding,
            boolean unclean,
            boolean saved,
            boolean serves) {
        var assignment = new PartitionAssignment(
                LonePartition.ID,
                "orders",
                Optional.empty(),
                new PartitionMetadata(new LeaderEpoch(1), 1, brokers(replicas), brokers(inSync), 1, Map.of()),
                Set.copyOf(brokers(adding)),
                new PartitionAssignment.Elections(Set.copyOf(brokers(eligible)), unclean, Optional.empty()),
                LogConfig.defaults(),
                Optional.empty());
        var missing = new ShortLog(
                Path.of("orders-0"), Optional.empty(), saved ? Optional.of(new Offset(10)) : Optional.empty());
        assertEquals(serves, missing.mayServe(assignment, new BrokerId(1)));
    }
}
