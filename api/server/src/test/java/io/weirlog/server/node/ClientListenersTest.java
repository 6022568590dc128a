package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.listener.ClientListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientListenersTest {
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final List<String> done = new ArrayList<>();
    private final List<Duration> left = new ArrayList<>();
    private final ClientListeners listeners = new ClientListeners();

    private ClientListener listener(String name, boolean fails) {
        return new ClientListener() {
            @Override
            public int port() {
                return 1;
            }

            @Override
            public void serve() {
                done.add("serve " + name);
            }

            @Override
            public void drain(Duration grace) {
                assertEquals(GRACE, grace);
                told("drain ");
            }

            @Override
            public void close(Duration grace) {
                left.add(grace);
                told("close ");
            }

            private void told(String what) {
                done.add(what + name);
                if (fails) {
                    throw new IllegalStateException("a failure that the test wants");
                }
            }
        };
    }

    @Test
    void theyFollowTheirOrderAndShareTheTime() {
        var first = new Endpoint("a", 1);
        var second = new Endpoint("b", 2);
        listeners.opened("client", first, listener("1", false));
        listeners.opened("kafka", second, listener("2", true));
        assertEquals(Map.of("client", first, "kafka", second), listeners.endpoints());
        listeners.serve();
        listeners.drain(GRACE);
        listeners.close();
        assertEquals(List.of("serve 1", "serve 2", "drain 1", "drain 2", "close 2", "close 1"), done);
        assertTrue(left.get(1).compareTo(left.get(0)) < 0 && left.get(0).compareTo(GRACE) < 0, left::toString);
    }

    /// Nobody was let in.
    @Test
    void withoutADrainNothingIsWaitedFor() {
        listeners.opened("client", new Endpoint("a", 1), listener("1", false));
        listeners.close();
        assertEquals(List.of(Duration.ZERO), left);
    }
}
