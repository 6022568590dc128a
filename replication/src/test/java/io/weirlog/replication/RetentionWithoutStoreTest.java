package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LocalRetention;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.partition.IsrController;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nothing is ever uploaded. Segments begin at 0, 6 and 12.
class RetentionWithoutStoreTest extends ThreeBrokers {
    @Override
    IsrController controllerOf(BrokerId id) {
        return new IsrController() {
            @Override
            public CompletableFuture<List<Result>> alter(List<Change> changes) {
                return controller().alter(changes);
            }

            @Override
            public CompletableFuture<Boolean> advanceStart(
                    TopicPartition partition, LeaderEpoch epoch, Offset start, Optional<LeaderEpoch> epochBefore) {
                controller()
                        .archive(
                                start.value(),
                                start.value(),
                                epochBefore.orElseThrow().value());
                return CompletableFuture.completedFuture(true);
            }
        };
    }

    /// KAFKA-19952.
    @ParameterizedTest
    @CsvSource({"1, 100000, 16", "100000, 1000, 6"})
    void expiredRecordsLeaveAllDisks(long millis, long bytes, long start) throws Exception {
        retentionInterval = Duration.ofMillis(20);
        start(
                LogConfig.builder()
                        .segmentBytes(900)
                        .retentionMillis(OptionalLong.of(millis))
                        .retentionBytes(OptionalLong.of(bytes))
                        .localRetention(
                                Optional.of(new LocalRetention(OptionalLong.of(millis), OptionalLong.of(bytes), false)))
                        .build(),
                1);
        for (var i = 0; i < 8; i++) {
            appended(ONE);
        }

        await(() -> ALL.stream()
                .allMatch(one -> broker(one)
                                .hosted()
                                .soundLog(ID)
                                .orElseThrow()
                                .logStartOffset()
                                .value()
                        == start));
        assertEquals(
                new Offset(start),
                controller().current().archive().orElseThrow().start());
    }
}
