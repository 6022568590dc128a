package io.weirlog.replication.append;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SearchQueueTest {
    private static final long SECOND = 1_000_000_000;

    private final List<AppendResult> abandoned = new ArrayList<>();
    private long nowNanos;
    private int searches;
    private final SearchQueue queue = new SearchQueue(() -> nowNanos, _ -> {
        searches++;
        nowNanos += SECOND;
    });

    private void add(long deadlineNanos) {
        add(deadlineNanos, ByteBuffer.allocate(100));
    }

    private void add(long deadlineNanos, ByteBuffer batch) {
        var command =
                new AppendCommand(Payload.of(batch), 1, Acks.ALL, Optional.empty(), deadlineNanos, abandoned::add);
        queue.add(new AppendPlan.Repeated(command, Optional.empty(), Offset.ZERO));
    }

    @Test
    void searchesTakeAFifthOfTheTime() {
        for (var i = 0; i < 100; i++) {
            add(1000 * SECOND);
        }
        for (; nowNanos < 100 * SECOND; nowNanos += SECOND) {
            queue.tick(nowNanos);
        }
        assertEquals(20, searches);
        assertEquals(List.of(), abandoned);
    }

    @Test
    void largeBatchesReachTheBoundSoonerAndGiveTheirBytesBack() {
        var batch = ByteBuffer.allocate(1 << 20);
        add(SECOND);
        for (var round = 0; round < 2; round++) {
            for (var i = 0; i < 10; i++) {
                add(SECOND, batch);
            }
            assertEquals(2, abandoned.size());
            queue.tick(nowNanos);
            abandoned.clear();
        }
    }

    @Test
    void waitingEndsAtTheBoundTheDeadlineOrTheEndOfTheRole() {
        for (var i = 0; i < SearchQueue.WAITING_MAX + 2; i++) {
            add(i == 7 ? SECOND : 1000 * SECOND);
        }
        assertEquals(1, abandoned.size());
        queue.tick(nowNanos);
        assertEquals(2, abandoned.size());
        queue.drain(new AppendResult.Unknown(AppendResult.UnknownCause.LEADERSHIP_LOST, ""));
        assertEquals(SearchQueue.WAITING_MAX + 1, abandoned.size());
        assertTrue(queue.isEmpty());
    }
}
