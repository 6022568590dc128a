package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Replicas of a partition whose head the test moves. Segments begin at 0, 6 and 12.
abstract class TieredBrokers extends ThreeBrokers {
    static final int END = 16;
    static final OptionalLong ALL_BYTES = OptionalLong.empty();

    void start(OptionalLong localBytes) throws Exception {
        lagMax = Duration.ofSeconds(30);
        var local = new LocalRetention(OptionalLong.empty(), localBytes, false);
        start(
                LogConfig.builder()
                        .segmentBytes(900)
                        .localRetention(Optional.of(local))
                        .build(),
                1);
    }

    /// Only the first batch is of a producer.
    void write(OptionalLong localBytes) throws Exception {
        start(localBytes);
        assertInstanceOf(AppendResult.Appended.class, append(ONE, 0).get());
        for (var i = 1; i < END / 2; i++) {
            appended(ONE);
        }
        awaitSameLogs(ALL, END);
    }

    PartitionView view(BrokerId broker) {
        return broker(broker).view(ID).orElseThrow();
    }

    PartitionView.Leading leading(BrokerId broker) {
        await(() -> view(broker) instanceof PartitionView.Leading leading
                && leading.epoch().equals(controller().current().leaderEpoch()));
        return (PartitionView.Leading) view(broker);
    }

    long localStart(BrokerId broker) {
        return view(broker) instanceof PartitionView.Open open
                ? open.log().logStartOffset().value()
                : -1;
    }

    void awaitLogs(List<BrokerId> replicas, long start, long end) {
        await(() -> replicas.stream().allMatch(one -> localStart(one) == start && highWatermark(one) == end));
    }

    void leadAlone(BrokerId broker, int batches) throws Exception {
        controller().restartWith(List.of(broker));
        leading(broker);
        for (var i = 0; i < batches; i++) {
            appended(broker);
        }
    }
}
