package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SelfServiceRateTest {
    private final SelfServiceRate rate = new SelfServiceRate();

    private long accepted(long nowMillis) {
        var request =
                new AccessRequest.ChangeOwnPassword(new UserCredentials("ann", Map.of()), SecretBytes.of(new byte[1]));
        return IntStream.range(0, 500)
                .filter(_ -> rate.refusal(request, nowMillis).isEmpty())
                .count();
    }

    @Test
    void refusalsCostNothingAndAPauseSavesOneBurstAtMost() {
        assertEquals(SelfServiceRate.BURST, accepted(0));
        assertEquals(0, accepted(SelfServiceRate.INTERVAL_MILLIS - 1));
        assertEquals(3, accepted(3 * SelfServiceRate.INTERVAL_MILLIS));
        assertEquals(SelfServiceRate.BURST, accepted(1_000 * SelfServiceRate.INTERVAL_MILLIS));
    }
}
