package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.ReplicationStream.Effect;
import io.weirlog.replication.core.ReplicationStream.Event;
import io.weirlog.replication.core.ReplicationStream.Replica;
import java.util.ArrayDeque;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs a stream over a modelled link with a delay and a rate. Every record is one batch.
class StreamWindowTest {
    private static final int MIB = 1 << 20;
    private static final long MILLI = 1_000_000;
    private static final StreamSession SESSION = new StreamSession(1);
    private static final Offset ENDLESS = new Offset(1L << 40);

    private final ReplicationStream stream =
            new ReplicationStream(new ReplicationStream.Limits(4 * MIB, MIB / 4, false));
    /// When the leader can learn that each batch in flight was appended.
    private final ArrayDeque<Long> arrivals = new ArrayDeque<>();

    private int batchBytes = MIB / 4;
    private long roundTripMillis;
    private long mibPerSecond = 50;
    private long windowBytesMax = 32 * MIB;
    private long nowNanos;
    private long busyUntilNanos;
    private long owedBytes;
    private long liveBytes;
    private long coldBytes;
    private long inFlightBytesMax;
    private int partitions;

    private TopicPartition start(Offset end, Replica replica) {
        var partition = new TopicPartition(new TopicId(new UUID(1, 1)), partitions++);
        step(new Event.Start(partition, SESSION, Offset.ZERO, end, replica));
        return partition;
    }

    private TopicPartition startLive(Offset end) {
        var partition = start(Offset.ZERO, Replica.IN_SYNC);
        step(new Event.Offer(partition, end));
        return partition;
    }

    private void step(Event event) {
        var effects = new ArrayDeque<>(stream.step(event));
        while (!effects.isEmpty()) {
            var send = (Effect.Send) effects.remove();
            coldBytes += send.isCold() ? batchBytes : 0;
            liveBytes += send.isCold() ? 0 : batchBytes;
            busyUntilNanos = Math.max(busyUntilNanos, nowNanos) + 1000 * MILLI * batchBytes / (mibPerSecond * MIB);
            arrivals.add(busyUntilNanos + roundTripMillis * MILLI);
            inFlightBytesMax = Math.max(inFlightBytesMax, (long) arrivals.size() * batchBytes);
            effects.addAll(stream.step(
                    new Event.Sent(send.partition(), SESSION, send.from().plus(1), batchBytes)));
        }
    }

    /// Resets the counters, and lets the time pass.
    private void run(int seconds) {
        liveBytes = 0;
        coldBytes = 0;
        inFlightBytesMax = 0;
        var endNanos = nowNanos + seconds * 1000L * MILLI;
        while (!arrivals.isEmpty() && arrivals.element() <= endNanos) {
            nowNanos = arrivals.remove();
            owedBytes += batchBytes;
            if (owedBytes >= MIB / 2) {
                step(new Event.Time(nowNanos));
                step(new Event.Credit(owedBytes, windowBytesMax));
                owedBytes = 0;
            }
        }
        nowNanos = endNanos;
        step(new Event.Time(nowNanos));
    }

    @ParameterizedTest
    @CsvSource({"IN_SYNC", "OUT_OF_SYNC", "ADDING"})
    void aLiveRecordWaitsBehindOneMebibyteOfBacklog(Replica replica) {
        for (var i = 0; i < 400; i++) {
            start(ENDLESS, replica);
        }
        run(30);
        assertEquals(MIB, inFlightBytesMax);
        assertEquals(50, coldBytes / 30.0 / MIB, 1);
        startLive(new Offset(1));
        assertEquals(batchBytes, liveBytes);
    }

    @Test
    void aLargeBatchOfABacklogLeavesTheReservedCredit() {
        batchBytes = 8 * MIB;
        start(ENDLESS, Replica.OUT_OF_SYNC);
        startLive(new Offset(1));
        assertEquals(batchBytes, liveBytes);
    }

    @Test
    void aReplicaInSyncResumesAheadOfThoseThatLag() {
        for (var i = 0; i < 400; i++) {
            start(ENDLESS, Replica.OUT_OF_SYNC);
        }
        var resumed = start(new Offset(1), Replica.IN_SYNC);
        var next = (Effect.Send) stream.step(new Event.Credit(batchBytes, 0)).getFirst();
        assertEquals(resumed, next.partition());
    }

    @ParameterizedTest
    @CsvSource({"0", "200"})
    void aReplicaThatLeftTheInSyncSetKeepsAQuarterOfAFullLink(long millis) {
        roundTripMillis = millis;
        startLive(ENDLESS);
        step(new Event.Changed(startLive(ENDLESS), Replica.OUT_OF_SYNC));
        run(20);
        assertEquals(0.25, (double) coldBytes / (coldBytes + liveBytes), 0.03);
    }

    /// A follower before version 0.4.0 names no limit.
    @ParameterizedTest
    @CsvSource({"true, 32, 32", "false, 32, 31", "true, 10, 10", "true, 0, 4", "false, 0, 3"})
    void aLongLinkIsFilledUpToTheAgreedLimit(boolean isLive, long limitMib, long expectedMib) {
        roundTripMillis = 200;
        mibPerSecond = 1000;
        windowBytesMax = limitMib * MIB;
        var _ = isLive ? startLive(ENDLESS) : start(ENDLESS, Replica.OUT_OF_SYNC);
        run(2);
        run(10);
        assertEquals(expectedMib * MIB, inFlightBytesMax);
        assertEquals((double) expectedMib, (liveBytes + coldBytes) / 50.0 / MIB, 1);
    }

    @Test
    void theWindowFollowsTheRouteAndTheRate() {
        startLive(new Offset(2));
        run(11);
        roundTripMillis = 200;
        startLive(ENDLESS);
        run(2);
        run(10);
        assertEquals(50, liveBytes / 10.0 / MIB, 1);
        mibPerSecond = 5;
        run(30);
        run(30);
        assertTrue(inFlightBytesMax <= 6 * MIB, inFlightBytesMax + " bytes");
    }
}
