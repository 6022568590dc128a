package io.weirlog.server.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.internal.v1.ThrottledClient;
import io.weirlog.server.request.ClientIdentity;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentThrottlesTest {
    @Test
    void theLatestClientsAreKeptUntilMinutesAfterTheirWait() {
        var recent = new RecentThrottles();
        var client = ClientIdentity.at("client", Optional.empty());
        for (int i = 0; i < 1_000; i++) {
            recent.delayed(client.named("once-" + i), "requests_per_second", 0, i);
            recent.delayed(client.named("steady"), "requests_per_second", 6_000 - i, i);
        }
        assertEquals(RecentThrottles.CLIENTS_MAX, recent.list(1_000).size());
        var left = recent.list(6_000 + RecentThrottles.KEPT_MILLIS);
        assertEquals(
                List.of("steady"),
                left.stream().map(ThrottledClient::getClientId).toList());
        assertEquals(6_000, left.getFirst().getLongestWaitMillis());
        assertEquals(List.of(), recent.list(6_001 + RecentThrottles.KEPT_MILLIS));
    }
}
