package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import java.util.ArrayDeque;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The leader's answer to an opening waits behind the records of other partitions, for longer than a follower waits
/// before it asks again.
class SlowStreamTest {
    private static final long ANSWER_MILLIS = 18_000;
    private static final long TICK_MILLIS = 500;
    private static final long PATIENCE_MILLIS = 120_000;

    private record Answer(long atMillis, LeaderMessage message) {}

    private final PlainLog log = new PlainLog();
    private final FollowerPartition follower = new FollowerPartition(
            new FollowerPartition.Options(PlainLog.EPOCH, new BrokerEpoch(1), Durability.PAGE_CACHE, 100),
            log,
            Offset.ZERO,
            new StreamSession(0),
            0);
    private final ArrayDeque<Answer> onTheirWay = new ArrayDeque<>();

    private void step(long nowMillis, FollowerEvent event) {
        for (var effect : follower.step(event)) {
            if (effect instanceof FollowerEffect.Send(FollowerMessage.Open open)) {
                var progress = new LeaderMessage.Progress(log.end(), log.start());
                var accepted = new LeaderMessage.Accepted(open.session(), progress, Offset.ZERO, Optional.empty());
                onTheirWay.add(new Answer(nowMillis + ANSWER_MILLIS, accepted));
            }
        }
    }

    @Test
    void aLateAnswerIsStillOneInTheEnd() {
        step(0, new FollowerEvent.Connected());
        for (var now = TICK_MILLIS; now < PATIENCE_MILLIS && !follower.isFollowing(); now += TICK_MILLIS) {
            step(now, new FollowerEvent.Tick(now));
            for (var next = onTheirWay.peek(); next != null && next.atMillis() <= now; next = onTheirWay.peek()) {
                step(now, new FollowerEvent.Received(onTheirWay.remove().message()));
            }
        }
        assertTrue(follower.isFollowing());
    }
}
