package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.execution.ReplicationClock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A write of the leader blocks for longer than `replica.lag.time.max.ms`, and then succeeds.
class StalledLeaderTest extends ThreeBrokers {
    private final SteppedClock leaderClock = new SteppedClock();

    @Override
    ReplicationClock clock(BrokerId broker) {
        return broker.equals(ONE) ? leaderClock : ReplicationClock.SYSTEM;
    }

    StalledLeaderTest() {
        lagMax = Duration.ofSeconds(10);
    }

    @Test
    void followersThatWereNotOfferedTheRecordStayInSync() throws Exception {
        start(LogConfig.defaults(), 1);
        appended(ONE);
        awaitSameLogs(ALL, 2);
        disk.silence(folder.resolve(ONE.toString()).resolve("orders-0"));
        var stalled = append(ONE, Acks.ALL);
        disk.awaitAsked();
        // The next tick comes before any acknowledgement, as the ticks do that have waited for the disk.
        reachable.remove(ONE);
        transport(TWO).cut(ONE);
        transport(THREE).cut(ONE);
        leaderClock.step(lagMax.plusSeconds(1));
        disk.answer();
        await(() ->
                broker(ONE).status(ID).orElseThrow().lags().values().stream().anyMatch(lag -> lag.records() > 0));
        assertEquals(ALL, controller().current().metadata().inSync());
        reachable.put(ONE, broker(ONE).followers());
        var appended = assertInstanceOf(AppendResult.Appended.class, stalled.get(20, TimeUnit.SECONDS));
        assertEquals(3, appended.acknowledgedBy());
    }
}
