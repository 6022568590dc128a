package io.weirlog.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weirlog.server.request.ClientIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class UserMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final UserMeters meters = new UserMeters(registry);

    private static ClientIdentity user(String name) {
        return new ClientIdentity(new ClientIdentity.Principal.Certificate(name), "", Optional.empty(), "client");
    }

    private Map<String, Double> requests() {
        return registry.get("weirlog.user.requests").functionCounters().stream()
                .collect(Collectors.toMap(counter -> counter.getId().getTag("user"), FunctionCounter::count));
    }

    @Test
    void usersBeyondTheBoundShareOneRow() {
        for (int i = 0; i < UserMeters.USERS_MAX + 3; i++) {
            meters.of(user("u" + i)).received(1);
        }
        meters.of(user("u0")).received(1);
        assertEquals(UserMeters.USERS_MAX + 1, requests().size());
        assertEquals(3, requests().get(UserMeters.OTHERS));
        assertEquals(2, requests().get("u0"));
    }

    @Test
    void idleUsersAreForgottenAndMayReturn() {
        meters.of(user("idle")).received(1);
        meters.of(user("busy")).received(1);
        var leave = meters.connected(user("connected"));
        meters.forgetIdle();
        meters.of(user("busy")).received(1);
        meters.forgetIdle();
        assertEquals(Set.of("*", "busy", "connected"), requests().keySet());
        leave.run();
        meters.forgetIdle();
        meters.of(user("idle")).received(1);
        assertEquals(Map.of("*", 0.0, "idle", 1.0), requests());
        meters.close();
        assertEquals(List.of(), registry.getMeters());
    }

    @Test
    void aNameStaysOneLabel() {
        var prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var own = new UserMeters(prometheus)) {
            own.of(user("a\"} 1\nup{x=\"\\")).received(1);
            var text = prometheus.scrape();
            assertTrue(text.contains("weirlog_user_requests_total{user=\"a\\\"} 1\\nup{x=\\\"\\\\\"} 1.0\n"), text);
        }
    }
}
