package io.weirlog.bench.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private final Waits waits = new Waits(List.of("reader"));

    @Test
    void aReaderIsBehindUntilItHasALaterRecordOfEachKey() {
        assertEquals(Set.of(Waits.WRITER, Waits.TRANSACTION), waits.behind(1_000));
        waits.succeeded(Waits.TRANSACTION, "-", 1_000, 1_010);
        for (int i = 0; i < Clients.KEYS.size(); i++) {
            waits.succeeded(Waits.WRITER, Clients.KEYS.get(i), 1_000 + i, 1_010);
        }
        waits.succeeded("reader", "-", 1_000, 1_010);
        waits.succeeded("reader", "-", 1_002, 1_010);
        assertEquals(Set.of("reader"), waits.behind(1_000));

        waits.succeeded("reader", "-", 1_001, 1_010);
        assertEquals(Set.of(), waits.behind(1_000));
    }

    @Test
    void aWaitBelongsToTheTimeInWhichItBegan() {
        waits.succeeded("reader", "-", 2_500, 9_500);
        waits.succeeded("reader", "-", 1_500, 4_500);
        waits.failed();

        assertEquals(Map.of("reader", 3.0, Waits.ERRORS, 1.0), waits.take(2_000));
        assertEquals(Map.of("reader", 7.0), waits.take(Long.MAX_VALUE));
    }

    @Test
    void onlyAClientThatStillWaitsHasWaitedForTheWholeFault() {
        waits.succeeded(Waits.TRANSACTION, "-", 1_000, 4_000);
        waits.giveUpOn(1_000);
        waits.succeeded(Waits.WRITER, "a", 900, 2_000);

        assertEquals(4_000, waits.troubledMillis());
        assertEquals(Map.of(Waits.TRANSACTION, 3.0, Waits.WRITER, Waits.WHOLE_FAULT), waits.take(5_000));
    }

    @Test
    void aRepeatedRecordIsNoWait() {
        waits.succeeded("reader", "-", 1_000, 1_500);
        waits.succeeded("reader", "-", 1_000, 31_000);

        assertEquals(Map.of("reader", 0.5), waits.take(Long.MAX_VALUE));
    }
}
