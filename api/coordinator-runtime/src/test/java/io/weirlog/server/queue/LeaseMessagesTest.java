package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeaseMessagesTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final List<LeaseVerdict> VERDICTS = List.of(
            LeaseVerdict.DONE,
            LeaseVerdict.GONE,
            new LeaseVerdict.Lost("closed"),
            new LeaseVerdict.Lost(new LeaseVerdict.Retry(OptionalLong.empty(), "out of memory")),
            new LeaseVerdict.Extend(OptionalLong.of(1), OptionalLong.of(2)),
            LeaseVerdict.GIVE_BACK,
            LeaseVerdict.UNREADABLE,
            new LeaseVerdict.GiveBack(Optional.of(new LeaseVerdict.Call(0, true))),
            new LeaseVerdict.Unreadable(Optional.of(new LeaseVerdict.Call(-7, false))),
            new LeaseVerdict.Bury("why"),
            new LeaseVerdict.Retry(OptionalLong.of(0), "why"),
            new LeaseVerdict.Retry(OptionalLong.empty(), ""),
            new LeaseVerdict.Extend(OptionalLong.of(5)));

    @Test
    void settlementsSurviveTheirJoining() {
        var random = new SplittableRandom(1);
        var settlements = new ArrayList<Settlement>();
        for (int i = 0; i < 1_000; i++) {
            Claim claim = random.nextInt(20) == 0 ? new Claim.Holder("member") : new Claim.Lease(-1, i / 50);
            settlements.add(new Settlement(
                    claim,
                    new TopicPartition(TOPIC, random.nextInt(20) / 19),
                    new Offset(i + i / 33L),
                    1 + random.nextInt(20) / 19,
                    VERDICTS.get(i / 40 % VERDICTS.size())));
        }
        var take = new QueueRequest.Take(
                "mail",
                new UUID(3, 4),
                -5,
                "worker",
                settlements,
                new QueueRequest.Wish(1, 2, 3, OptionalLong.of(4), Optional.of(Set.of()), true).aheadAfter(5));
        var message = LeaseMessages.encodeTake(take);
        assertEquals(take, LeaseMessages.decodeTake(message));
        assertTrue(message.getSettlementsCount() < 500);
    }
}
